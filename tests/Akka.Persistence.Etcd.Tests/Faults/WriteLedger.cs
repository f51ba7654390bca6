using System.Collections.Concurrent;

namespace Akka.Persistence.Etcd.Tests.Faults;

/// <summary>Records the events that a fault test's writers attempted, and their outcomes.</summary>
internal sealed class WriteLedger
{
    private readonly Lock gate = new();
    private readonly List<(int Count, TaskCompletionSource Reached)> waiting = [];
    private readonly Dictionary<string, List<string>> acknowledged = [];
    private int count;
    private volatile TaskCompletionSource? allFailed;

    /// <summary>Maps every event that was sent to a journal to its writer.</summary>
    public ConcurrentDictionary<string, string> Attempted { get; } = new();

    public ConcurrentQueue<Exception> Failures { get; } = new();

    /// <summary>Persists without an outcome yet.</summary>
    public ConcurrentDictionary<string, byte> Pending { get; } = new();

    public int AcknowledgedCount
    {
        get
        {
            lock (gate)
                return count;
        }
    }

    public void RecordAttempt(string writer, string payload)
    {
        Attempted[payload] = writer;
        Pending[payload] = 0;
    }

    public void Acknowledge(string writer, string payload)
    {
        Pending.TryRemove(payload, out _);
        lock (gate)
        {
            if (!acknowledged.TryGetValue(writer, out var list))
                acknowledged.Add(writer, list = []);
            list.Add(payload);
            count++;
            foreach (var (_, reached) in waiting.Where(w => w.Count <= count).ToList())
                reached.TrySetResult();
            waiting.RemoveAll(w => w.Count <= count);
        }
    }

    public void RecordFailure(string payload, Exception reason)
    {
        Pending.TryRemove(payload, out _);
        Failures.Enqueue(reason);
        if (Pending.IsEmpty)
            allFailed?.TrySetResult();
    }

    /// <summary>Waits until a failure leaves no persist pending.</summary>
    public async Task WaitForAllToFailAsync()
    {
        var failed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        allFailed = failed;
        if (Pending.IsEmpty && !Failures.IsEmpty)
            return;
        await failed.Task.WaitAsync(TimeSpan.FromSeconds(120), TimeProvider.System);
    }

    public async Task WaitForMoreAcksAsync(int more)
    {
        var reached = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (gate)
            waiting.Add((count + more, reached));
        await reached.Task.WaitAsync(TimeSpan.FromSeconds(120), TimeProvider.System);
    }

    public IReadOnlyList<string> AcknowledgedBy(string writer)
    {
        lock (gate)
            return [.. acknowledged.GetValueOrDefault(writer, [])];
    }

    /// <summary>Checks the journal's contents against the attempted and acknowledged events.</summary>
    public void AssertMatches(string writer, IReadOnlyList<(long SequenceNr, string What)> stored)
    {
        Assert.Equal(Enumerable.Range(1, stored.Count).Select(n => (long)n), stored.Select(s => s.SequenceNr));
        Assert.Equal(stored.Count, stored.DistinctBy(s => s.What).Count());
        Assert.All(stored, s => Assert.Equal(writer, Attempted[s.What]));
        // Acknowledged events must be in order. Events that were reported as failed may still be stored between them.
        var known = AcknowledgedBy(writer).ToHashSet();
        Assert.Equal(AcknowledgedBy(writer), stored.Select(s => s.What).Where(known.Contains));
    }
}
