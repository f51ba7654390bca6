namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Partition to the alerts actor: jobs whose durable events need an alert evaluation. Successes are
/// reported only while an alert is firing.</summary>
internal sealed record JobsToEvaluate(List<(JobId Job, RunFailure? Setback)> Jobs) : INoSerializationVerificationNeeded
{
    /// <summary>Null if no job needs an evaluation.</summary>
    public static JobsToEvaluate? FromEvents(IReadOnlyList<JobEvent> events, FiringAlerts alerts)
    {
        JobsToEvaluate? result = null;
        for (var i = 0; i < events.Count; i++)
        {
            var setback = RunFailure.FromEvent(events[i]);
            if (setback is not null || NeedsEvaluation(events[i]) || MayChangeFiringAlert(events[i], alerts))
                (result ??= new JobsToEvaluate([])).Jobs.Add((events[i].Job, setback));
        }

        return result;
    }

    private static bool MayChangeFiringAlert(JobEvent e, FiringAlerts alerts) =>
        e is not (JobEvent.ExecutionPlanned or JobEvent.AttemptFinished) && alerts.IsFiring(e.Job);

    private static bool NeedsEvaluation(JobEvent e) =>
        e switch
        {
            JobEvent.Put put => put.Definition.Expect != Expectations.None || put.IsRestoredFromTrash,
            JobEvent.Paused paused => paused.By is Pause.FailureGuardAuthor or Pause.RunawayGuardAuthor,
            JobEvent.ExecutionEnded ended => OverlapStreak.IsOverlapResult(ended.Outcome, ended.Reason)
                || StoredReason.HasSkippedNodes(ended.Reason),
            JobEvent.JoinSkipped skipped => OverlapStreak.IsOverlapResult(Outcome.Skipped, skipped.Reason),
            _ => false,
        };
}
