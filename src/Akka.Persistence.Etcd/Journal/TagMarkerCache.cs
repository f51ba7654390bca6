using System.Collections.Concurrent;

namespace Akka.Persistence.Etcd.Journal;

/// <summary>Caches the (persistence id, tag) marker keys already written, to avoid rewriting them.</summary>
internal sealed class TagMarkerCache
{
    private const int MaxEntries = 50_000;
    private readonly ConcurrentDictionary<(string PersistenceId, string Tag), byte> writtenMarkers = new();

    public bool Contains(string persistenceId, string tag) => writtenMarkers.ContainsKey((persistenceId, tag));

    public void Add(string persistenceId, IEnumerable<string> tags)
    {
        // An evicted marker is written again, which is harmless.
        if (writtenMarkers.Count > MaxEntries)
            writtenMarkers.Clear();
        foreach (var tag in tags)
            writtenMarkers.TryAdd((persistenceId, tag), 0);
    }
}
