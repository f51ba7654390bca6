namespace Dcron.Core.Definitions;

/// <summary>Shares equal label sets between jobs, because a private copy takes four objects for the first label and
/// three for each further one. A hash collision only leaves a set unshared.</summary>
internal static class LabelCache
{
    private static readonly ImmutableSortedDictionary<string, string>?[] Buckets = new ImmutableSortedDictionary<
        string,
        string
    >?[1 << 10];

    public static ImmutableSortedDictionary<string, string> Share(ImmutableSortedDictionary<string, string> labels)
    {
        if (labels.IsEmpty)
            return labels;
        var hash = 0UL;
        foreach (var (name, value) in labels)
            hash = unchecked((hash * 31) + StableHash.Compute(name) + (7 * StableHash.Compute(value)));
        ref var bucket = ref Buckets[hash % (ulong)Buckets.Length];
        if (bucket is { } known && known.KeyComparer == labels.KeyComparer && known.SequenceEqual(labels))
            return known;
        bucket = labels;
        return labels;
    }
}
