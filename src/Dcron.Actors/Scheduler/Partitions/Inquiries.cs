using Dcron.Core.Jobs;
using Dcron.Core.Rules;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Tracks the jobs that wait for a parent, and when to ask whether its result will still come. Can be rebuilt from the job states.</summary>
internal sealed class Inquiries
{
    // The other parents usually finish a moment later, which makes an inquiry unnecessary.
    private static readonly TimeSpan FirstAfter = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan AgainAfter = TimeSpan.FromSeconds(10);

    private readonly HashSet<JobId> waiting = [];
    private readonly HashSet<(JobId Follower, JobId Parent, DateTimeOffset Due, string Suffix)> asked = [];
    private DateTimeOffset againAt = DateTimeOffset.MinValue;

    /// <summary>When to check the waiting jobs next. Null if none is waiting.</summary>
    public DateTimeOffset? Next { get; private set; }

    public void Note(JobId id, JobState? job, DateTimeOffset now)
    {
        if (job is null || !Joins.WaitsForParents(job)) waiting.Remove(id);
        else if (waiting.Add(id) || Next is null) Next = Next is { } next && next < now + FirstAfter ? next : now + FirstAfter;
    }

    /// <summary>Returns the inquiries to send now.</summary>
    public List<Inquiry> Due(JobTable jobs, DateTimeOffset now)
    {
        var due = new List<Inquiry>();
        if (Next is not { } at || !now.Reaches(at, AgainAfter)) return due;
        if (now.Reaches(againAt, AgainAfter))
        {
            asked.Clear();
            againAt = now + AgainAfter;
        }

        foreach (var id in waiting)
            foreach (var (parent, join) in Joins.Awaited(jobs.Find(id)!))
                if (asked.Add((id, parent, join.Due, join.Suffix))) due.Add(new Inquiry(id, parent, join.Due, join.Suffix));
        Next = waiting.Count > 0 ? now + FirstAfter : null;
        return due;
    }
}
