namespace Dcron.Actors.Wire;

/// <summary>Counts the encoded bytes of one message while it is filled. It accepts the first item of any size, so a
/// sender always makes progress.</summary>
internal sealed class MessageBudget(int maxBytes = MessageSize.TargetBatchBytes)
{
    public int UsedBytes { get; private set; }

    /// <summary>Returns false if the item belongs in the next message.</summary>
    public bool TryAdd(int itemBytes)
    {
        if (UsedBytes > 0 && UsedBytes + (long)itemBytes > maxBytes)
            return false;
        UsedBytes += itemBytes;
        return true;
    }

    /// <summary>Returns the leading items that fit into one message.</summary>
    public static ImmutableArray<T> TakeWhileFits<T>(IEnumerable<T> items, Func<T, int> sizeOf, int maxBytes)
    {
        var budget = new MessageBudget(maxBytes);
        return [.. items.TakeWhile(item => budget.TryAdd(sizeOf(item)))];
    }

    /// <summary>All items, in order, as batches of at most <paramref name="maxCount"/> items and
    /// <see cref="MessageSize.TargetBatchBytes"/>.</summary>
    public static IEnumerable<ImmutableArray<T>> SplitIntoBatches<T>(List<T> items, int maxCount, Func<T, int> sizeOf)
    {
        for (var from = 0; from < items.Count; )
        {
            var batch = TakeWhileFits(items.Skip(from).Take(maxCount), sizeOf, MessageSize.TargetBatchBytes);
            from += batch.Length;
            yield return batch;
        }
    }
}
