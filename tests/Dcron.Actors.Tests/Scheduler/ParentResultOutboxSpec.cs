using System.Collections.Immutable;
using Akka.Event;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Actors.Settings;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Actors.Tests.Scheduler;

public sealed class ParentResultOutboxSpec
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);
    private static readonly JobId Parent = JobId.Parse("parent");
    private static readonly JobId UnresponsiveJob = JobId.Parse("deaf");
    private static readonly JobId ResponsiveJob = JobId.Parse("eager");

    private readonly ParentResultOutbox ends = new();
    private readonly JobTable jobs = new();

    // The parent finishes every second and one dependent job confirms each result, so there is always a new result to
    // send.
    [Fact]
    public void Resends_to_an_unresponsive_dependent_while_others_receive_new_results()
    {
        var told = new List<int>();
        for (var second = 0; second < 12; second++)
        {
            AddParentResult(second, second == 0 ? [UnresponsiveJob, ResponsiveJob] : [ResponsiveJob]);
            var due = ends.TakeMessagesToSend(jobs, Noon.AddSeconds(second));
            if (due.Exists(e => e.Dependent == UnresponsiveJob))
                told.Add(second);
            ends.Acknowledge(new ParentResultsAcknowledged(Parent, ResponsiveJob, 1, second));
        }

        Assert.Equal([0, 2, 6], told);
    }

    // An upstream result stands for one due time of the dependent job. If the result is evicted from the outbox, no
    // other component could record an outcome for that due time.
    [Fact]
    public void Records_a_skip_for_a_result_evicted_before_delivery()
    {
        for (var number = 1; number <= ParentOutbox.MaxUndeliveredResults; number++)
            AddParentResult(number, [UnresponsiveJob]);
        var partition = new Partition(DcronSettings.FromConfig(DcronSettings.ReferenceConfig), NoLogger.Instance);
        var end = new JobEvent.ExecutionEnded(
            Parent,
            Noon.AddHours(1),
            ExecutionId.Scheduled(Parent, Noon.AddHours(1)),
            Outcome.Succeeded,
            ""
        )
        {
            Dependents = [UnresponsiveJob],
        };

        Effects.QueueHistoryRecords(partition, end, jobs.Find(Parent)!);

        var skip = Assert.Single(partition.HistoryOutbox.UnacknowledgedRecords.Skips);
        Assert.Equal((UnresponsiveJob, Noon.AddSeconds(1), "after parent"), (skip.Job, skip.Through, skip.Schedule));
        Assert.StartsWith(
            "after: parent.20261124T120001Z ended, but this job could not be told of it",
            skip.Reason,
            StringComparison.Ordinal
        );
    }

    private void AddParentResult(int number, ImmutableArray<JobId> dependents)
    {
        var job = new JobDefinition
        {
            Name = Parent,
            Schedule = ScheduleParser.Parse("@every 1s", null, Parent),
            Work = new NoopWork(),
        };
        var before = jobs.Find(Parent) ?? JobState.Apply(null, new JobEvent.Put(Parent, Noon, job, 1))!;
        var untold = before
            .ParentOutbox.Undelivered.Select(u => u with { Dependents = u.Dependents.Remove(ResponsiveJob) })
            .Where(u => !u.Dependents.IsEmpty);
        var due = Noon.AddSeconds(number);
        var after = before with
        {
            ParentOutbox = new ParentOutbox(
                1,
                number,
                [.. untold, new UndeliveredEnd(number, due, "", Outcome.Succeeded, due, dependents)]
            ),
        };
        jobs.SetJobState(Parent, after);
        ends.TrackParentJob(Parent, after);
    }
}
