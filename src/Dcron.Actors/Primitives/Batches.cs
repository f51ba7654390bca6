namespace Dcron.Actors.Primitives;

internal static class Batches
{
    /// <summary>Splits the items into batches of at most <paramref name="maxSize"/>, copying each item once.</summary>
    public static IEnumerable<ImmutableArray<T>> InBatches<T>(this List<T> items, int maxSize)
    {
        for (var from = 0; from < items.Count; from += maxSize)
            yield return CollectionsMarshal
                .AsSpan(items)
                .Slice(from, Math.Min(maxSize, items.Count - from))
                .ToImmutableArray();
    }
}
