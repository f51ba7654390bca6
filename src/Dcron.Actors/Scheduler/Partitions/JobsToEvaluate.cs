using Akka.Actor;
using Dcron.Core.Alerts;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Partition to the alerts actor: jobs whose durable events need an alert evaluation. Successes are not reported.</summary>
internal sealed record JobsToEvaluate(List<(JobId Job, Setback? Setback)> Jobs) : INoSerializationVerificationNeeded
{
    /// <summary>Null if no job needs an evaluation.</summary>
    public static JobsToEvaluate? Of(IReadOnlyList<JobEvent> events)
    {
        JobsToEvaluate? news = null;
        for (var i = 0; i < events.Count; i++)
        {
            var setback = Setback.Of(events[i]);
            if (setback is not null || NeedsEvaluation(events[i])) (news ??= new JobsToEvaluate([])).Jobs.Add((events[i].Job, setback));
        }

        return news;
    }

    private static bool NeedsEvaluation(JobEvent e) => e switch
    {
        JobEvent.Put put => put.Definition.Expect != Expectations.None || put.Restored,
        JobEvent.Paused paused => paused.By is Pause.ByFailureGuard or Pause.ByRunawayGuard,
        JobEvent.ExecutionEnded ended => OverlapStreak.Counts(ended.Outcome, ended.Reason),
        JobEvent.JoinSkipped skipped => OverlapStreak.Counts(Outcome.Skipped, skipped.Reason),
        _ => false,
    };
}
