using System.Collections.Concurrent;

namespace Akka.Persistence.Etcd.Journal;

/// <summary>Caches the (persistence id, tag) marker keys already written, to avoid rewriting them.</summary>
internal sealed class TagMarks
{
    private const int MaxEntries = 50_000;
    private readonly ConcurrentDictionary<(string PersistenceId, string Tag), byte> known = new();

    public bool Has(string persistenceId, string tag) => known.ContainsKey((persistenceId, tag));

    public void Add(string persistenceId, IEnumerable<string> tags)
    {
        // An evicted marker is written again, which is harmless.
        if (known.Count > MaxEntries)
            known.Clear();
        foreach (var tag in tags)
            known.TryAdd((persistenceId, tag), 0);
    }
}
