using System.Collections.Immutable;
using System.Runtime.InteropServices;

namespace Dcron.Actors.Primitives;

internal static class Batches
{
    /// <summary>Splits the items into batches of at most <paramref name="most"/>, copying each item once.</summary>
    public static IEnumerable<ImmutableArray<T>> InParts<T>(this List<T> items, int most)
    {
        for (var from = 0; from < items.Count; from += most)
            yield return CollectionsMarshal.AsSpan(items).Slice(from, Math.Min(most, items.Count - from)).ToImmutableArray();
    }
}
