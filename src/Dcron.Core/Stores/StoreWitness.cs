namespace Dcron.Core.Stores;

public sealed record StreamPosition(string Stream, long SequenceNr);

/// <summary>A user's change, with the journal entry that holds it.</summary>
/// <param name="Job">The job that the change may have caused to run, or empty.</param>
public sealed record WitnessedChange(string Stream, long SequenceNr, string Text, string Job = "");

/// <summary>The journal entries that a node knows its store has acknowledged. It may lag behind the store, but is never
/// ahead of it, unless the store has lost entries.</summary>
/// <param name="Store">As in <see cref="StoreState.Id"/>.</param>
/// <param name="Epoch">As in <see cref="StoreState.Epoch"/>.</param>
/// <param name="TermStartedAt">Distinguishes a lost term from a later one with the same number.</param>
public sealed record StoreWitness(string Store, long Epoch, long Term, DateTimeOffset TermStartedAt)
{
    public const int MaxChanges = 20;

    /// <summary>When the latest entry was acknowledged.</summary>
    public DateTimeOffset At { get; init; } = TermStartedAt;

    public ImmutableArray<StreamPosition> Positions { get; init; } = [];

    /// <summary>The latest changes, oldest first.</summary>
    public ImmutableArray<WitnessedChange> Changes { get; init; } = [];

    public long GetPosition(string stream) => Positions.FirstOrDefault(one => one.Stream == stream)?.SequenceNr ?? 0;

    /// <summary>Returns this instance if <paramref name="other"/> adds nothing.</summary>
    public StoreWitness Merge(StoreWitness other)
    {
        if (other.Store != Store || other.Epoch > Epoch)
            return other;
        var ahead = other.Positions.RemoveAll(one => one.SequenceNr <= GetPosition(one.Stream));
        var unknown = other.Changes.RemoveRange(Changes);
        if (other.Epoch < Epoch || (ahead.IsEmpty && unknown.IsEmpty && other.Term <= Term))
            return this;
        return (other.Term >= Term ? other : this) with
        {
            At = Instants.Later(At, other.At),
            Positions = Positions.RemoveAll(one => ahead.Any(later => later.Stream == one.Stream)).AddRange(ahead),
            Changes = unknown.IsEmpty
                ? Changes
                : [.. Changes.Except(other.Changes).Concat(other.Changes).TakeLast(MaxChanges)],
        };
    }

    /// <param name="stored">The highest sequence numbers in the store. Other streams are not compared.</param>
    public bool IsAheadOf(IReadOnlyDictionary<string, long> stored) =>
        Positions.Any(one => one.SequenceNr > stored.GetValueOrDefault(one.Stream, long.MaxValue));

    /// <inheritdoc cref="IsAheadOf"/>
    public IEnumerable<WitnessedChange> GetLostChanges(IReadOnlyDictionary<string, long> stored) =>
        Changes.Where(one => one.SequenceNr > stored.GetValueOrDefault(one.Stream, long.MaxValue));

    /// <summary>A witness that stays ahead of the store even if new entries reuse the lost sequence numbers.</summary>
    public StoreWitness ToProofOfLoss(IReadOnlyDictionary<string, long> stored) =>
        this with
        {
            Epoch = Epoch + 1,
            Changes = [.. GetLostChanges(stored).Select(lost => lost with { SequenceNr = long.MaxValue })],
        };
}
