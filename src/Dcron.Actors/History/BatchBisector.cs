namespace Dcron.Actors.History;

/// <summary>The store is available but rejects one of the records. Retrying is pointless, and the other records must
/// not wait for it.</summary>
public sealed class RecordRefusedException(string message, Exception inner) : Exception(message, inner);

/// <summary>Writes a batch. If the store rejects it, bisects it to find the offending record, which is then written
/// without its output or dropped.</summary>
internal static class BatchBisector
{
    /// <returns>A message for each rejected record, usually none.</returns>
    public static async Task<IReadOnlyList<string>> WriteAsync(
        IExecutionStore store,
        IReadOnlyList<AttemptRecord> attempts,
        IReadOnlyList<SkipRecord> skips,
        CancellationToken cancel
    )
    {
        try
        {
            await store.WriteAsync(attempts, skips, cancel);
            return [];
        }
        catch (RecordRefusedException e)
        {
            if (attempts.Count + skips.Count > 1)
                return await WriteHalvesAsync(store, attempts, skips, cancel);
            if (attempts.Count == 1)
                return [await WriteWithoutOutputAsync(store, attempts[0], e.Message, cancel)];
            var skip = $"The skip of {skips[0].Job} through {skips[0].Through:u}";
            return [$"{skip} was not recorded in the history. {e.Message}"];
        }
    }

    private static async Task<IReadOnlyList<string>> WriteHalvesAsync(
        IExecutionStore store,
        IReadOnlyList<AttemptRecord> attempts,
        IReadOnlyList<SkipRecord> skips,
        CancellationToken cancel
    )
    {
        var attemptSplit = (attempts.Count + 1) / 2;
        var skipSplit = skips.Count / 2;
        return
        [
            .. await WriteAsync(store, [.. attempts.Take(attemptSplit)], [.. skips.Take(skipSplit)], cancel),
            .. await WriteAsync(store, [.. attempts.Skip(attemptSplit)], [.. skips.Skip(skipSplit)], cancel),
        ];
    }

    private static async Task<string> WriteWithoutOutputAsync(
        IExecutionStore store,
        AttemptRecord refused,
        string why,
        CancellationToken cancel
    )
    {
        var bare = refused with
        {
            Output = "",
            TruncatedOutputBytes = refused.TruncatedOutputBytes + Encoding.UTF8.GetByteCount(refused.Output),
            Result = refused.Result with { Reason = "output left out: the history refused it" },
        };
        try
        {
            await store.WriteAsync([bare], [], cancel);
            return $"{refused.Id} was recorded in the history without its output. {why}";
        }
        catch (RecordRefusedException e)
        {
            return $"{refused.Id} was not recorded in the history. {e.Message}";
        }
    }
}
