namespace Dcron.Api.Native.Bulk;

/// <summary>
/// Sends the jobs of one request in waves, so that a partition writes many in one journal entry: sent one by one as they were read, four shared
/// an entry. One wave is read while the one before is written.
/// </summary>
internal sealed class PutWaves
{
    // A small document weighs one. Two waves fit among the thousand messages that are kept for the next scheduler; of large ones 64 are under way.
    private const int Wave = 384, BytesOfOne = 512, Heaviest = 12;

    private readonly List<(Func<Task> Put, int Weight)> gathered = [];
    private readonly Queue<(Task Put, int Weight)> sent = new();
    private int unsent;
    private int open;

    /// <summary>Completes when there is room for another.</summary>
    public ValueTask AddAsync(Func<Task> put, int bytes)
    {
        var weight = Math.Min(1 + (bytes / BytesOfOne), Heaviest);
        gathered.Add((put, weight));
        (unsent, open) = (unsent + weight, open + weight);
        if (unsent >= Wave) Send();
        return LeaveOpenAsync((2 * Wave) - 1);
    }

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

    private async ValueTask LeaveOpenAsync(int most)
    {
        while (open > most)
        {
            var (put, weight) = sent.Dequeue();
            await put;
            open -= weight;
        }
    }
}
