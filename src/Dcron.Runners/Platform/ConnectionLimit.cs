using Dcron.Core.Executor;

namespace Dcron.Runners.Platform;

/// <summary>Keeps a listener's connections within their share of the open file limit, because jobs need descriptors too
/// and the runtime aborts without one. Thread-safe.</summary>
/// <param name="share">One of the <see cref="ConnectionShares"/>.</param>
/// <param name="onFull">Receives the number of open connections whenever one is evicted or refused.</param>
public sealed class ConnectionLimit(Func<int, int> share, Action<int>? onFull = null)
{
    private const int DescriptorsLeftFree = ExecutorCapacity.ReservedFileDescriptors / 2;

    private readonly Lock gate = new();

    // Both are ordered by the time at which a connection entered that state.
    private readonly LinkedList<Action?> idle = new();
    private readonly LinkedList<Action?> busy = new();

    internal Func<int> GetFileLimit { get; init; } = FileDescriptors.GetLimit;

    /// <summary>Admits an accepted connection. At the limit it evicts an older one, so that idle or slow clients cannot
    /// lock others out.</summary>
    /// <param name="evict">Closes this connection. Null if the listener refuses new connections instead.</param>
    /// <returns>Null if the caller must close the connection.</returns>
    public Slot? TryAdmit(Socket socket, Action? evict = null)
    {
        var fileLimit = GetFileLimit();
        // The kernel assigns the lowest free descriptor, so a high one proves that few are left in the process.
        var isExhausted = socket.SafeHandle.DangerousGetHandle() >= fileLimit - DescriptorsLeftFree;
        Action? evictOlder = null;
        Slot? slot = null;
        int count;
        lock (gate)
        {
            count = idle.Count + busy.Count;
            if (count < share(fileLimit) && !isExhausted)
                return new Slot(this, idle.AddLast(evict));
            // Slow requests may hold only three quarters. Otherwise new connections would evict each other before they
            // could send a request.
            var candidates = idle.Count > count / 4 ? idle : busy;
            if (candidates.First?.Value is { } oldest)
            {
                evictOlder = oldest;
                candidates.RemoveFirst();
                slot = new Slot(this, idle.AddLast(evict));
            }
        }

        evictOlder?.Invoke();
        onFull?.Invoke(count);
        return slot;
    }

    /// <summary>A connection's place within the limit. Dispose it when the connection closes.</summary>
    public sealed class Slot(ConnectionLimit limit, LinkedListNode<Action?> entry) : IDisposable
    {
        public void MarkBusy() => MoveTo(limit.busy);

        public void MarkIdle() => MoveTo(limit.idle);

        public void Dispose() => MoveTo(null);

        private void MoveTo(LinkedList<Action?>? next)
        {
            lock (limit.gate)
            {
                if (entry.List is not { } current)
                    return;
                current.Remove(entry);
                next?.AddLast(entry);
            }
        }
    }
}
