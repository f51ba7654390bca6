namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>
/// Tracks the jobs that wait for a parent, and when to ask whether its result will still come. Can be rebuilt from the
/// job states.
/// </summary>
internal sealed class Inquiries
{
    // The other parents usually finish a moment later, which makes a probe unnecessary.
    private static readonly TimeSpan FirstInquiryDelay = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RepeatInterval = TimeSpan.FromSeconds(10);

    private readonly HashSet<JobId> waiting = [];
    private readonly HashSet<(JobId Dependent, JobId Parent, DateTimeOffset Due, string Suffix)> asked = [];
    private DateTimeOffset repeatAt = DateTimeOffset.MinValue;

    /// <summary>Null if no job is waiting.</summary>
    public DateTimeOffset? Next { get; private set; }

    public void Track(JobId id, JobState? job, DateTimeOffset now)
    {
        if (job is null || !Joins.WaitsForParents(job))
            waiting.Remove(id);
        else if (waiting.Add(id) || Next is null)
            Next = Next is { } next && next < now + FirstInquiryDelay ? next : now + FirstInquiryDelay;
    }

    public List<UpstreamProbe> TakeDue(JobTable jobs, DateTimeOffset now)
    {
        var due = new List<UpstreamProbe>();
        if (Next is not { } at || !now.HasReached(at, RepeatInterval))
            return due;
        if (now.HasReached(repeatAt, RepeatInterval))
        {
            asked.Clear();
            repeatAt = now + RepeatInterval;
        }

        foreach (var id in waiting)
        foreach (var (parent, join) in Joins.GetAwaitedParents(jobs.Find(id)!))
            if (asked.Add((id, parent, join.Due, join.Suffix)))
                due.Add(new UpstreamProbe(id, parent, join.Due, join.Suffix));
        Next = waiting.Count > 0 ? now + FirstInquiryDelay : null;
        return due;
    }
}
