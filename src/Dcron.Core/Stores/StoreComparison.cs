using Dcron.Core.Jobs;

namespace Dcron.Core.Stores;

/// <summary>Decides how a term begins, by comparing the store with what the scheduler's node has witnessed.</summary>
/// <param name="Stored">Null if the store is new, or only earlier releases have used it.</param>
/// <param name="LastTerm">0 if the store is new.</param>
/// <param name="Positions">The highest sequence numbers of the witnessed streams, read after the witness.</param>
public sealed record StoreComparison(
    StoreState? Stored,
    long LastTerm,
    DateTimeOffset LastTermStartedAt,
    StoreWitness? Witness,
    IReadOnlyDictionary<string, long> Positions
)
{
    public StoreRollback? KnownRollback { get; init; }

    public DateTimeOffset PreviousTermStartedAt { get; init; } = LastTermStartedAt;

    public RollbackNotice? Notice { get; init; }

    /// <summary>Whether this process was the last active scheduler, and so has witnessed every entry.</summary>
    public bool IsWitnessComplete { get; init; }

    /// <summary>Executors reject a term below one that they have seen, even if the store has lost it.</summary>
    public long NextTerm => Math.Max(LastTerm, Witness?.Term ?? 0) + 1;

    private long Epoch => Stored?.Epoch ?? Witness?.Epoch ?? 0;

    // A witness of an earlier epoch knows only of losses that a recovery has covered since.
    private bool HasLostEntries =>
        Witness is { } seen
        && (seen.Store != (Stored?.Id ?? seen.Store) || seen.Epoch > Epoch || (seen.Epoch == Epoch && IsAhead(seen)));

    // A notice says nothing about entries that were written after it.
    private RollbackNotice? PendingNotice =>
        Notice?.At.ToUnixTimeMilliseconds() > Epoch && !(HasLostEntries && Witness!.At > Notice.At) ? Notice : null;

    /// <param name="newId">For a store that needs an identity.</param>
    /// <param name="cluster">As in <see cref="StoreState.Cluster"/>.</param>
    public (StoreState Store, StoreRollback? Rollback) Decide(
        string newId,
        string cluster,
        TimeSpan armAhead,
        DateTimeOffset now
    )
    {
        // An emptied store keeps the identity, so that restoring the old data is an ordinary rollback.
        var store = new StoreState(Stored?.Id ?? Witness?.Store ?? newId, cluster, Epoch)
        {
            Incident = Stored?.Incident,
        };
        var notice = PendingNotice;
        if (!HasLostEntries && notice is null)
            return (store, KnownRollback);
        var recoveredAt = Instants.Later(now, notice?.At ?? now).ToUnixTimeMilliseconds();
        store = store with { Epoch = Math.Max(recoveredAt, Math.Max(Epoch, Witness?.Epoch ?? 0) + 1) };
        if (LastTerm == 0)
            return (store with { Incident = new(StoreIncident.Emptied, now) }, null);

        var at = Instants.Earlier(notice?.At ?? now, now);
        var lastPlannedAt = IsWitnessComplete && notice is null ? Instants.Earlier(Witness!.At, now) : at;
        var through = StoreRollback.Create(lastPlannedAt, armAhead).Through;
        var rollback = new StoreRollback(at, Instants.Later(through, KnownRollback?.Through ?? through));
        if (notice is { Adopt: true })
            store = store with { Id = newId, Incident = new(StoreIncident.Adopted, now) };
        else if (HasLostEntries && store.Incident?.Kind != StoreIncident.Emptied)
            store = store with { Incident = CreateIncident(now) with { Through = rollback.Through } };
        return (store, notice is { CatchUp: true } ? KnownRollback : rollback);
    }

    private bool IsAhead(StoreWitness seen) =>
        seen.Term > LastTerm
        || (seen.Term == LastTerm && seen.TermStartedAt != LastTermStartedAt)
        || seen.IsAheadOf(Positions);

    private StoreIncident CreateIncident(DateTimeOffset now)
    {
        var incident = Stored?.Incident is { Kind: StoreIncident.RolledBack } open
            ? open with
            {
                At = now,
                IsRepeated = true,
                Streams = [],
            }
            : new StoreIncident(StoreIncident.RolledBack, now)
            {
                // If another node revealed the loss, the last term began after it.
                From = Witness!.Epoch > Epoch ? PreviousTermStartedAt : LastTermStartedAt,
                Streams = [.. Positions.Where(one => one.Value < Witness!.GetPosition(one.Key)).Select(one => one.Key)],
            };
        var lost = Witness!.GetLostChanges(Positions).ToList();
        var texts = lost.Select(change => change.Text);
        if (lost.Count == StoreWitness.MaxChanges)
            texts = texts.Append("possibly more, which no node recorded");
        return incident with
        {
            Jobs =
            [
                .. incident
                    .Jobs.Union(lost.Select(change => change.Job).Where(job => job.Length > 0))
                    .Take(StoreIncident.MaxJobs),
            ],
            LostChanges = [.. texts.Union(incident.LostChanges).Take(2 * StoreWitness.MaxChanges)],
        };
    }
}
