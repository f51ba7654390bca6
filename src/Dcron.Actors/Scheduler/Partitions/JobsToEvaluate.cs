using Akka.Actor;
using Dcron.Core.Alerts;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>A partition to the keeper of alerts, of what is durable: look at these jobs. Successes are no news.</summary>
internal sealed record JobsToEvaluate(List<(JobId Job, Setback? Setback)> Jobs) : INoSerializationVerificationNeeded
{
    /// <summary>Null: there is none.</summary>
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
