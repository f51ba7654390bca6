using System.Runtime.CompilerServices;

namespace Dcron.Api.Ops;

/// <summary>Streams new entries of a ring buffer as lines until it is cancelled.</summary>
internal static class OpsTail
{
    private const int BatchSize = 500;

    /// <param name="say">Formats an entry, or returns null to skip it.</param>
    public static async IAsyncEnumerable<string> FollowAsync<T>(
        NumberedRing<T> ring,
        long after,
        Func<T, string?> say,
        [EnumeratorCancellation] CancellationToken cancel
    )
        where T : INumbered
    {
        for (var position = after; ; )
        {
            var found = ring.ReadAfter(position, BatchSize, out var missed, out var changed);
            if (missed)
                yield return "(some lines were dropped)";
            foreach (var one in found)
            {
                position = one.Number;
                if (say(one) is { } line)
                    yield return line;
            }

            if (found.Count < BatchSize)
                await changed.WaitAsync(cancel);
        }
    }
}
