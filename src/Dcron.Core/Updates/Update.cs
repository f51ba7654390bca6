using Dcron.Core.Jobs;

namespace Dcron.Core.Updates;

/// <summary>A notification on the event stream. It is delivered at most once and may be lost, so no state may depend on
/// it.</summary>
public abstract record Update(DateTimeOffset At)
{
    public sealed record JobChanged(DateTimeOffset At, JobId Job, long Revision, JobChange Change) : Update(At);

    public sealed record AttemptStarted(DateTimeOffset At, AttemptId Attempt) : Update(At);

    public sealed record AttemptFinished(DateTimeOffset At, AttemptId Attempt, Outcome Outcome) : Update(At);

    public sealed record DueTimesSkipped(DateTimeOffset At, JobId Job, DateTimeOffset Through, string Reason)
        : Update(At);

    public sealed record NodeUp(DateTimeOffset At, string Node, string Address) : Update(At);

    public sealed record NodeGone(DateTimeOffset At, string Node, string Address) : Update(At);

    public sealed record TermBegan(DateTimeOffset At, long Term, string Node) : Update(At);

    /// <summary>A watchdog alarm: the scheduler, or some of its partitions, stopped responding.</summary>
    /// <param name="DueTimesSinceLastResponse">A lower bound.</param>
    public sealed record SchedulerSilent(
        DateTimeOffset At,
        long Term,
        string Node,
        string UnresponsiveComponent,
        int DueTimesSinceLastResponse
    ) : Update(At);
}

/// <summary>Simultaneous updates, published as one message.</summary>
public sealed record UpdateBatch(ImmutableArray<Update> Updates);
