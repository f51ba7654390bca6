namespace Dcron.Actors.Stores;

/// <summary>To the scheduler: end this term. The next one decides whether the store has lost entries.</summary>
internal sealed record StoreInDoubt(string Why) : INoSerializationVerificationNeeded, IDeadLetterSuppression;

/// <summary>To the scheduler: this store is new, but a node of the cluster has used an earlier one.</summary>
internal sealed record EarlierStoreReported : INoSerializationVerificationNeeded, IDeadLetterSuppression;

/// <summary>To the scheduler: the stream of one of its actors belongs to a later term. Its own stream need not be
/// ahead, because the later term may have replaced an entry that the store lost.</summary>
internal sealed record LaterTermFound : INoSerializationVerificationNeeded, IDeadLetterSuppression;

/// <summary>Records the writes of one term, and stops planning at the first sign that the store lacks an acknowledged
/// entry. The scheduler's actors share it, so that the stop needs no message. Thread-safe.</summary>
/// <param name="term">The store and the term, without positions.</param>
internal sealed class StoreGuard(StoreMemory memory, StoreWitness term, Action<object> tellScheduler)
{
    // Limits on what another node may claim, so that it cannot overflow a counter or exhaust memory.
    private const long MaxTermLead = 1_000_000,
        MaxEpochLead = 1L << 48;
    private const int MaxStreams = 2000,
        MaxTextLength = 300;

    // Later, a node that knows another store has more likely moved here from another cluster.
    private static readonly TimeSpan NewStorePeriod = TimeSpan.FromDays(1);

    private readonly Lock gate = new();

    // Where each stream ended when this term fenced it. No earlier term has acknowledged an entry beyond that.
    private readonly Dictionary<string, long> initialPositions = [];
    private StoreWitness ofEarlierTerms = term;
    private bool hasReportedEarlierStore;
    private volatile bool isInDoubt,
        haveNodesReported;

    public StoreWitness Term { get; } = term;

    /// <summary>When the store's first term began, if that is still known.</summary>
    public DateTimeOffset? StoreCreatedAt { get; init; }

    public bool AllowsPlanning => haveNodesReported && !isInDoubt;

    public string LastWrittenStream { get; private set; } = "";

    public void StopWaitingForNodes() => haveNodesReported = true;

    public void ReportLaterTerm() => tellScheduler(new LaterTermFound());

    /// <summary>Call it before acting on the entry.</summary>
    public void RecordWrite(
        string stream,
        long sequenceNr,
        IEnumerable<(string Text, string Job)> changes,
        DateTimeOffset now
    )
    {
        LastWrittenStream = stream;
        memory.Remember(
            Term with
            {
                At = now,
                Positions = [new(stream, sequenceNr)],
                Changes =
                [
                    .. changes
                        .Take(StoreWitness.MaxChanges)
                        .Select(one => new WitnessedChange(stream, sequenceNr, one.Text, one.Job)),
                ],
            }
        );
        lock (gate)
            if (initialPositions.TryAdd(stream, sequenceNr - 1) && ofEarlierTerms.IsAheadOf(initialPositions))
                RecordLoss();
    }

    /// <param name="witnessed">The stream's position on this node before <paramref name="stored"/> was read.</param>
    public bool VerifyPosition(string stream, long witnessed, long stored)
    {
        if (stored < witnessed)
            RaiseDoubt($"the stream '{stream}' ends at entry {stored}, but {witnessed} was acknowledged");
        return !isInDoubt;
    }

    /// <summary>Checks another node's witness. Returns false if the node must get no orders in this term.</summary>
    public bool VerifyWitness(StoreWitness? seen)
    {
        if (seen is null || !IsPlausible(seen))
            return !isInDoubt;
        if (seen.Store != Term.Store)
        {
            if (
                Term.TermStartedAt - StoreCreatedAt < NewStorePeriod
                && seen.At < StoreCreatedAt
                && !Interlocked.Exchange(ref hasReportedEarlierStore, true)
            )
                tellScheduler(new EarlierStoreReported());
        }
        else if ((seen.Epoch, seen.Term).CompareTo((Term.Epoch, Term.Term)) > 0)
        {
            // This proves no loss, because another scheduler may have replaced this one.
            memory.Remember(seen);
            RaiseDoubt("another node knows of a later term or recovery");
        }
        else if (seen.Epoch == Term.Epoch && (seen.Term, seen.TermStartedAt) != (Term.Term, Term.TermStartedAt))
            CompareEarlierTerm(seen);
        return !isInDoubt;
    }

    private void CompareEarlierTerm(StoreWitness seen)
    {
        lock (gate)
        {
            if (ofEarlierTerms.Positions.Length <= MaxStreams)
                ofEarlierTerms = ofEarlierTerms.Merge(seen);
            if (seen.Term == Term.Term || seen.IsAheadOf(initialPositions))
                RecordLoss();
        }
    }

    private void RecordLoss()
    {
        memory.Remember(ofEarlierTerms.ToProofOfLoss(initialPositions));
        RaiseDoubt("another node has acted on entries that are missing");
    }

    private void RaiseDoubt(string why)
    {
        isInDoubt = true;
        tellScheduler(new StoreInDoubt(why));
    }

    private bool IsPlausible(StoreWitness seen) =>
        seen is { Positions.Length: <= MaxStreams, Changes.Length: <= StoreWitness.MaxChanges }
        && seen.Term <= Term.Term + MaxTermLead
        && seen.Epoch <= Term.Epoch + MaxEpochLead
        && seen.Positions.All(one => one.Stream.Length is > 0 and <= MaxTextLength && !one.Stream.Any(char.IsControl))
        && seen.Changes.All(one =>
            one.Text.Length <= MaxTextLength && (one.Job is "" || JobId.TryParse(one.Job, out _))
        );
}
