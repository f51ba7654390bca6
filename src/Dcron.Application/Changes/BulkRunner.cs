namespace Dcron.Application.Changes;

/// <summary>Sends the commands of a bulk operation in batches, so that a partition writes many in one journal entry
/// instead of about four. The next batch is read while the previous one is written.</summary>
internal sealed class BulkRunner
{
    // Batches are filled by weight, which grows with a document's size from 1 to MaxDocumentWeight. Two batches of
    // small documents fit in the 1,000 messages that are buffered during a failover. At most 64 large documents are in
    // flight.
    private const int MaxBatchWeight = 384,
        BytesPerWeightUnit = 512,
        MaxDocumentWeight = 12;

    private readonly List<(Func<Task> Put, int Weight)> unsentBatch = [];
    private readonly Queue<(Task Put, int Weight)> inFlightCommands = new();
    private int unsentWeight;
    private int outstandingWeight;

    /// <summary>Starts a known number of steps in order.</summary>
    /// <param name="maxInFlight">The maximum number of steps in flight. Must be a divisor of twice the batch
    /// weight.</param>
    public static async Task RunAsync(int count, int maxInFlight, Func<int, Task> step)
    {
        var runner = new BulkRunner();
        foreach (var i in Enumerable.Range(0, count))
            await runner.EnqueueAsync(() => step(i), 2 * MaxBatchWeight / maxInFlight);
        await runner.WaitForAllRepliesAsync();
    }

    /// <summary>For documents that arrive as a stream. Completes when there is room for another.</summary>
    public ValueTask AddAsync(Func<Task> put, int bytes) =>
        EnqueueAsync(put, Math.Min(1 + (bytes / BytesPerWeightUnit), MaxDocumentWeight));

    /// <summary>Sends the current batch without waiting for it to fill.</summary>
    public void Flush()
    {
        foreach (var (put, weight) in unsentBatch)
            inFlightCommands.Enqueue((put(), weight));
        unsentBatch.Clear();
        unsentWeight = 0;
    }

    /// <summary>Completes when every command has its reply.</summary>
    public Task WaitForAllRepliesAsync()
    {
        Flush();
        return Task.WhenAll(inFlightCommands.Select(one => one.Put));
    }

    private async ValueTask EnqueueAsync(Func<Task> put, int weight)
    {
        unsentBatch.Add((put, weight));
        unsentWeight = unsentWeight + weight;
        outstandingWeight = outstandingWeight + weight;
        if (unsentWeight >= MaxBatchWeight)
            Flush();
        while (outstandingWeight >= 2 * MaxBatchWeight)
        {
            var oldest = inFlightCommands.Dequeue();
            await oldest.Put;
            outstandingWeight -= oldest.Weight;
        }
    }
}
