namespace Dcron.Actors.Scheduler;

/// <summary>Sends messages to the partitions of one term.</summary>
internal sealed class PartitionRouter
{
    /// <summary>The partitions by index. Empty until the term has begun.</summary>
    public IReadOnlyList<IActorRef> Partitions { get; private set; } = [];

    public int Count => Partitions.Count;

    public void Start(int count, Func<int, IActorRef> start) =>
        Partitions = [.. Enumerable.Range(0, count).Select(start)];

    public void Route(JobId job, object message) => Partitions[job.GetPartition(Count)].Tell(message);

    public void TellAll(object message)
    {
        foreach (var partition in Partitions)
            partition.Tell(message);
    }
}
