namespace Dcron.Application.Changes;

/// <summary>
/// Sends the commands of a bulk operation in waves, so that a partition writes many in one journal entry: sent one by one as they were read,
/// four shared an entry. One wave is read while the one before is written.
/// </summary>
internal sealed class BulkRunner
{
    // A small document weighs one. Two waves fit among the thousand messages that are kept for the next scheduler; of large ones 64 are under way.
    private const int Wave = 384, BytesOfOne = 512, Heaviest = 12;

    private readonly List<(Func<Task> Put, int Weight)> gathered = [];
    private readonly Queue<(Task Put, int Weight)> sent = new();
    private int unsent;
    private int open;

    /// <summary>Takes a known number of steps in order.</summary>
    /// <param name="atATime">How many may be under way; a divisor of two waves.</param>
    public static async Task RunAsync(int count, int atATime, Func<int, Task> step)
    {
        var runner = new BulkRunner();
        foreach (var i in Enumerable.Range(0, count)) await runner.EnqueueAsync(() => step(i), 2 * Wave / atATime);
        await runner.FinishAsync();
    }

    /// <summary>For documents that arrive as a stream. Completes when there is room for another.</summary>
    public ValueTask AddAsync(Func<Task> put, int bytes) => EnqueueAsync(put, Math.Min(1 + (bytes / BytesOfOne), Heaviest));

    /// <summary>What is gathered does not wait for more.</summary>
    public void Send()
    {
        foreach (var (put, weight) in gathered) sent.Enqueue((put(), weight));
        gathered.Clear();
        unsent = 0;
    }

    /// <summary>Completes when all have their answer.</summary>
    public Task FinishAsync()
    {
        Send();
        return Task.WhenAll(sent.Select(one => one.Put));
    }

    private async ValueTask EnqueueAsync(Func<Task> put, int weight)
    {
        gathered.Add((put, weight));
        (unsent, open) = (unsent + weight, open + weight);
        if (unsent >= Wave) Send();
        while (open >= 2 * Wave)
        {
            var oldest = sent.Dequeue();
            await oldest.Put;
            open -= oldest.Weight;
        }
    }
}
