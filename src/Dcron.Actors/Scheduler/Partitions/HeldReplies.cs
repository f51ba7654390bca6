using Akka.Actor;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Replies to a pause, an edit, a delete or a change of calendars that wait until the executors have confirmed that they will not start what was armed, or until their deadline.</summary>
internal sealed class HeldReplies
{
    private readonly List<Held> held = [];

    public DateTimeOffset? NextDeadline => held.Count == 0 ? null : held.Min(h => h.Deadline);

    public bool IsEmpty => held.Count == 0;

    /// <param name="jobs">Those whose revocations are to be answered first.</param>
    /// <param name="answer">Told the nodes that have not answered, and who answers.</param>
    public void Hold(IReadOnlyCollection<JobId> jobs, DateTimeOffset deadline, Action<IReadOnlyList<string>, IActorRef> answer) => held.Add(new Held(jobs, answer, deadline));

    /// <summary>Sends what no longer has to wait.</summary>
    public void Release(Partition partition, DateTimeOffset now, IActorRef self)
    {
        held.RemoveAll(h =>
        {
            var revoking = h.Jobs.Select(partition.Jobs.Find).SelectMany(partition.Unconfirmed).Distinct(StringComparer.Ordinal).ToList();
            if (revoking.Count > 0 && now < h.Deadline) return false;
            h.Answer(revoking, self);
            return true;
        });
    }

    private sealed record Held(IReadOnlyCollection<JobId> Jobs, Action<IReadOnlyList<string>, IActorRef> Answer, DateTimeOffset Deadline);
}
