namespace Akka.Persistence.Etcd.Query;

/// <summary>Resolves the offset types that queries accept.</summary>
internal static class Offsets
{
    /// <summary>Returns the exclusive offset to start from.</summary>
    /// <param name="beforeLast">Finds the offset just before the last N events.</param>
    /// <param name="most">The maximum N.</param>
    public static async ValueTask<long> ResolveAsync(Offset? offset, Func<int, Task<long>> beforeLast, int most) =>
        offset switch
        {
            NoOffset or null => 0,
            Sequence sequence => sequence.Value,
            FromEnd last when last.Count <= most => await beforeLast(last.Count),
            FromEnd last => throw new ArgumentException(
                $"Offset.FromEnd({last.Count}) exceeds {EtcdReadJournal.Identifier}.tag-buffer = {most}. "
                    + "Raise the setting, or request fewer events.",
                nameof(offset)
            ),
            _ => throw new ArgumentException(
                $"The etcd read journal does not support offsets of type {offset.GetType().Name}: use Offset.NoOffset(), "
                    + "Offset.Sequence or Offset.FromEnd.",
                nameof(offset)
            ),
        };
}
