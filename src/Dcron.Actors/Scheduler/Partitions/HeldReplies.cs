using Akka.Actor;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>
/// Replies to a pause, edit, delete or calendar change. Each is held until the executors confirm its revocations, or
/// until its deadline.
/// </summary>
internal sealed class HeldReplies
{
    private readonly List<Held> held = [];

    public DateTimeOffset? NextDeadline => held.Count == 0 ? null : held.Min(h => h.Deadline);

    public bool IsEmpty => held.Count == 0;

    /// <param name="jobs">The jobs whose revocations must be confirmed first.</param>
    /// <param name="answer">Called with the nodes that have not confirmed, and the sender for the reply.</param>
    public void Hold(
        IReadOnlyCollection<JobId> jobs,
        DateTimeOffset deadline,
        Action<IReadOnlyList<string>, IActorRef> answer
    ) => held.Add(new Held(jobs, answer, deadline));

    /// <summary>Sends the replies that are confirmed or past their deadline.</summary>
    public void Release(Partition partition, DateTimeOffset now, IActorRef self)
    {
        held.RemoveAll(h =>
        {
            var revoking = h
                .Jobs.Select(partition.Jobs.Find)
                .SelectMany(partition.GetUnconfirmedNodes)
                .Distinct(StringComparer.Ordinal)
                .ToList();
            if (revoking.Count > 0 && now < h.Deadline)
                return false;
            h.Answer(revoking, self);
            return true;
        });
    }

    private sealed record Held(
        IReadOnlyCollection<JobId> Jobs,
        Action<IReadOnlyList<string>, IActorRef> Answer,
        DateTimeOffset Deadline
    );
}
