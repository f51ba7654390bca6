namespace Dcron.Actors.Scheduler;

/// <summary>
/// Tells the start of a whole cluster, at which jobs that run at reboot are due, from a takeover: there some process has lived under an
/// earlier term. A little after the first node and the last partition are there, so are the other nodes of a cluster that has just started.
/// </summary>
internal sealed class ClusterStart
{
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(2);

    private bool isTakeover;
    private bool hasNode;
    private bool isSettled;

    /// <summary>When to look; null: there is nothing to look for yet, or no longer.</summary>
    public DateTimeOffset? Next { get; private set; }

    /// <summary>A process has heard of this term, which is earlier than the present one; 0: of none.</summary>
    public void NoteTerm(long earlier) => isTakeover |= earlier > 0;

    public void NoteNode() => hasNode = true;

    /// <summary>Something has come up.</summary>
    public void Settle(bool allPartitions, DateTimeOffset now)
    {
        if (isSettled || !hasNode || !allPartitions) return;
        isSettled = true;
        Next = now + SettleTime;
    }

    /// <summary>True, once: the cluster has just started.</summary>
    /// <param name="awaitsJobs">The first-start crontab is still loading, and its <c>@reboot</c> jobs must not miss the start.</param>
    public bool TakeDue(DateTimeOffset now, bool awaitsJobs = false)
    {
        if (Next is not { } at || now < at) return false;
        Next = awaitsJobs ? now + SettleTime : null;
        return !awaitsJobs && !isTakeover;
    }
}
