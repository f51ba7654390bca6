namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>The run ends that <see cref="Turns"/> needs and a job's state lacks: those that were recorded late, and
/// those of independent nodes. They are kept for at least a minute, and are not durable.</summary>
internal sealed class RecentRunEnds
{
    private static readonly TimeSpan Retention = TimeSpan.FromMinutes(1);

    private Dictionary<(JobId Job, string Node), RecordedEnd> current = [];
    private Dictionary<(JobId Job, string Node), RecordedEnd> previous = [];
    private DateTimeOffset currentSince;

    public RecordedEnd? Find(JobState job, string node)
    {
        var key = (job.Name, job.Definition.Target.Independent ? node : "");
        return current.TryGetValue(key, out var end) || previous.TryGetValue(key, out end) ? end : null;
    }

    /// <param name="job">The job before the event.</param>
    public void Apply(JobState job, JobEvent e)
    {
        var isIndependent = job.Definition.Target.Independent;
        if (e is JobEvent.ExecutionEnded x && !isIndependent)
            AddIfLate(job.Name, job.FindOpenExecution(x.Execution)?.Attempts.Max(a => GetEnd(a.Result)), e.At);
        if (e is not JobEvent.AttemptFinished finished || !isIndependent || GetEnd(finished.Result) is not { } end)
            return;
        if (e.At - end > Turns.MaxNormalDelay)
            current[(job.Name, finished.Attempt.Node)] = new(end, e.At);
        else if (job.HasAttemptInPhase(AttemptPhase.Unplaced))
            current[(job.Name, finished.Attempt.Node)] = new(e.At, e.At);
    }

    public void AddIfLate(JobId job, DateTimeOffset? endedAt, DateTimeOffset recordedAt)
    {
        if (endedAt is { } end && recordedAt - end > Turns.MaxNormalDelay)
            current[(job, "")] = new(end, recordedAt);
    }

    public void RemoveExpired(DateTimeOffset now)
    {
        if ((now - currentSince).Duration() >= Retention)
            (previous, current, currentSince) = (current, [], now);
    }

    private static DateTimeOffset? GetEnd(AttemptResult? result) =>
        result is { Outcome: not Outcome.Skipped } ? result.FinishedAt : null;
}
