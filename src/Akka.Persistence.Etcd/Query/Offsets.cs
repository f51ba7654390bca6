using Akka.Persistence.Query;

namespace Akka.Persistence.Etcd.Query;

/// <summary>Reads the offsets that a query may be given.</summary>
internal static class Offsets
{
    /// <param name="offset">As the caller gave it.</param>
    /// <param name="beforeLast">Finds the offset behind which the last so many begin.</param>
    /// <param name="most">How many that may be.</param>
    /// <returns>The offset behind which to begin.</returns>
    public static async ValueTask<long> AfterAsync(Offset? offset, Func<int, Task<long>> beforeLast, int most) => offset switch
    {
        NoOffset or null => 0,
        Sequence sequence => sequence.Value,
        FromEnd last when last.Count <= most => await beforeLast(last.Count),
        FromEnd last => throw new ArgumentException(
            $"Offset.FromEnd({last.Count}) exceeds {EtcdReadJournal.Identifier}.tag-buffer = {most}. "
            + "Raise the setting, or request fewer events.", nameof(offset)),
        _ => throw new ArgumentException(
            $"The etcd read journal does not support offsets of type {offset.GetType().Name}: use Offset.NoOffset(), "
            + "Offset.Sequence or Offset.FromEnd.", nameof(offset)),
    };
}
