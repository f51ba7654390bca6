namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Replies to a pause, edit, delete or calendar change. Each is held until the executors confirm its
/// revocations, or until its deadline.</summary>
internal sealed class HeldReplies
{
    private readonly List<HeldReply> pendingReplies = [];

    public DateTimeOffset? NextDeadline => pendingReplies.Count == 0 ? null : pendingReplies.Min(h => h.Deadline);

    public bool IsEmpty => pendingReplies.Count == 0;

    /// <param name="jobs">The jobs whose revocations must be confirmed first.</param>
    /// <param name="answer">Called with the nodes that have not confirmed, and the sender for the reply.</param>
    public void HoldUntilRevocationsConfirmed(
        IReadOnlyCollection<JobId> jobs,
        DateTimeOffset deadline,
        Action<IReadOnlyList<string>, IActorRef> answer
    ) => pendingReplies.Add(new HeldReply(jobs, answer, deadline));

    /// <summary>Sends the replies that are confirmed or past their deadline.</summary>
    public void SendReadyReplies(Partition partition, DateTimeOffset now, IActorRef self)
    {
        pendingReplies.RemoveAll(h =>
        {
            var revoking = h
                .Jobs.Select(partition.Jobs.Find)
                .SelectMany(partition.GetNodesWithUnconfirmedRevocations)
                .Distinct()
                .ToList();
            if (revoking.Count > 0 && now < h.Deadline)
                return false;
            h.SendReply(revoking, self);
            return true;
        });
    }

    private sealed record HeldReply(
        IReadOnlyCollection<JobId> Jobs,
        Action<IReadOnlyList<string>, IActorRef> SendReply,
        DateTimeOffset Deadline
    );
}
