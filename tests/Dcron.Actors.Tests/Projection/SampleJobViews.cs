using System.Collections.Immutable;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Actors.Tests.Projection;

internal static class SampleJobViews
{
    public static readonly DateTimeOffset Noon = new(2026, 12, 17, 12, 0, 0, TimeSpan.Zero);

    public static JobView Job(
        string name,
        string? command = null,
        string description = "",
        params (string, string)[] labels
    ) =>
        new(
            new JobDefinition
            {
                Name = JobId.Parse(name),
                Description = description,
                Labels = labels.ToImmutableSortedDictionary(l => l.Item1, l => l.Item2),
                Schedule = ScheduleParser.Parse("@manually", null, JobId.Parse(name)),
                Work = command is null ? new NoopWork() : new ShellWork { Command = command },
            },
            1,
            Noon,
            Noon,
            null,
            Noon,
            [],
            [],
            []
        );

    public static JobView WithNextDueIn(this JobView job, int minutes) =>
        job with
        {
            NextDueTimes = [Noon.AddMinutes(minutes)],
        };

    public static JobView WithLastOutcome(this JobView job, Outcome outcome, int minutesAgo) =>
        job with
        {
            LastOutcomes =
            [
                new LastOutcome(
                    ExecutionId.Scheduled(job.Definition.Name, Noon),
                    outcome,
                    "",
                    Noon.AddMinutes(-minutesAgo)
                ),
            ],
        };

    public static JobView Paused(this JobView job) => job with { Pause = new Pause(Noon, "") };

    public static JobView WithAttemptOn(this JobView job, string node, AttemptState state)
    {
        var id = ExecutionId.Scheduled(job.Definition.Name, Noon);
        return job with
        {
            OpenExecutions =
            [
                new ExecutionView(
                    id,
                    Trigger.Schedule,
                    1,
                    [new AttemptView(new AttemptId(id, node, 1), state, Noon, null, null)]
                ),
            ],
        };
    }

    public static string Names(IEnumerable<JobView> jobs) => string.Join(' ', jobs.Select(j => j.Definition.Name));
}
