using Dcron.Core.Jobs;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Tracks the parent results that dependent jobs have not acknowledged, and which are in flight. Can be rebuilt from the job states.</summary>
internal sealed class UndeliveredEnds
{
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(2);

    private readonly HashSet<JobId> owing = [];
    private readonly HashSet<(JobId Parent, JobId Follower)> underWay = [];

    /// <summary>When unacknowledged results are resent. Null if all are acknowledged.</summary>
    public DateTimeOffset? RepeatAt { get; private set; }

    public void Note(JobId id, JobState? job)
    {
        if (job is { ParentOutbox.Undelivered.IsEmpty: false }) owing.Add(id);
        else if (owing.Remove(id)) underWay.RemoveWhere(way => way.Parent == id);
    }

    public void Answered(EndsHeard answer) => underWay.Remove((answer.Parent, answer.Follower));

    /// <summary>Returns the messages to send now. Each has all of a dependent job's unacknowledged results, so that a lost message leaves no gap.</summary>
    public List<ParentEnds> Due(JobTable jobs, DateTimeOffset now)
    {
        if (RepeatAt is { } at && now.Reaches(at, AnswerWithin))
        {
            underWay.Clear();
            RepeatAt = null;
        }

        var due = new List<ParentEnds>();
        foreach (var parent in owing)
        {
            var outbox = jobs.Find(parent)!.ParentOutbox;
            foreach (var follower in outbox.Undelivered.SelectMany(u => u.Followers).Distinct())
                if (underWay.Add((parent, follower)))
                    due.Add(new ParentEnds(follower, parent, outbox.Epoch, outbox.Undelivered.RemoveAll(u => !u.Followers.Contains(follower))));
        }

        // New messages must not postpone the resend, or a lost message would never be repeated under constant traffic.
        if (due.Count > 0) RepeatAt ??= now + AnswerWithin;
        else if (underWay.Count == 0) RepeatAt = null;
        return due;
    }
}
