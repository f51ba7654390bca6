using Dcron.Chaos.Operation;
using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Checker;

/// <summary>The evidence of a run, indexed for the rules' lookups.</summary>
internal sealed class EvidenceIndex
{
    private readonly Dictionary<string, RecordedExecution> recorded;
    private readonly Dictionary<(string Job, DateTimeOffset Due, string Suffix), AccountedDue> accounted;
    private readonly ILookup<(string Execution, string Node, int Attempt), LedgerLine> ends;
    private readonly ILookup<string, DateTimeOffset> deaths;

    public EvidenceIndex(Evidence evidence)
    {
        Evidence = evidence;
        Starts = [.. evidence.Ledger.Where(l => l.IsStart)];
        StartsByExecution = Starts.ToLookup(l => l.Execution);
        recorded = evidence.History.ToDictionary(e => e.Id);
        accounted = evidence.Accounting.ToDictionary(a => (a.Job, a.Due, a.Suffix));
        ends = evidence.Ledger.Where(l => !l.IsStart).ToLookup(l => (l.Execution, l.Node, l.Attempt));
        deaths = evidence.Deaths.ToLookup(d => d.Node, d => d.At);
        Timelines = evidence.Jobs.Values.ToDictionary(
            j => j.Name,
            j => Timeline.Build(evidence.Calls.Where(c => c.AppliesTo(j)), evidence.End)
        );
        Survival = new Survival(this);
    }

    public Survival Survival { get; }

    public Evidence Evidence { get; }

    public IReadOnlyList<LedgerLine> Starts { get; }

    public ILookup<string, LedgerLine> StartsByExecution { get; }

    /// <summary>Each job's known state over time, by job name.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<JobStateSpan>> Timelines { get; }

    public ChaosJob GetJob(LedgerLine line) => Evidence.Jobs[line.Job];

    public RecordedExecution? FindExecution(string execution) => recorded.GetValueOrDefault(execution);

    public RecordedAttempt? FindAttempt(LedgerLine line) =>
        FindExecution(line.Execution)?.Attempts.FirstOrDefault(a => a.Node == line.Node && a.Number == line.Attempt);

    /// <summary>Dcron's accounting entry for a due time, or null if there is none.</summary>
    public AccountedDue? FindAccountingEntry(string job, DateTimeOffset due, string suffix = "") =>
        accounted.GetValueOrDefault((job, due, suffix));

    /// <summary>When the attempt wrote its end line to the ledger, or null if it never did.</summary>
    public DateTimeOffset? FindEndTime(LedgerLine start) =>
        ends[(start.Execution, start.Node, start.Attempt)].FirstOrDefault(l => l.ProcessId == start.ProcessId)?.At;

    /// <summary>Returns when the attempt stops counting as running: when it ends, its node dies or it is marked Lost.
    /// After that, Dcron cannot know whether the attempt still runs, and frees its slot. The node's death does not
    /// count for a command that adoption must keep alive.</summary>
    public DateTimeOffset GetRunningUntil(LedgerLine start)
    {
        var record = FindAttempt(start);
        var until = FindEndTime(start)
            ?? (record?.FinishedAt is { } finished ? finished - GetClockOffset(start.Node, finished) : Evidence.End);
        var death = deaths[start.Node].Where(d => d >= start.ProcessCreatedAt).DefaultIfEmpty(until).Min();
        if (death < until && !Survival.IsProtected(start))
            until = death;
        return record is { Outcome: "Lost", FinishedAt: { } lost } && lost < until ? lost : until;
    }

    /// <summary>Whether a node died in the time range. A downed node exits only when it learns that it was downed, and
    /// its late results then replace <c>Lost</c> in the history. An attempt may therefore have been Lost until the end
    /// of the range.</summary>
    public bool DiedBetween(string node, DateTimeOffset from, DateTimeOffset to) =>
        deaths[node].Any(d => d >= from && d <= to);

    /// <summary>The absolute offset of the node's clock at that time.</summary>
    public TimeSpan GetClockOffset(string node, DateTimeOffset at) =>
        Evidence
            .Shifts.Where(s => s.Node == node && s.From <= at && at <= s.To)
            .Select(s => s.By.Duration())
            .DefaultIfEmpty(TimeSpan.Zero)
            .Max();

    public bool WasDeleted(string job, DateTimeOffset from, DateTimeOffset to) =>
        Evidence.Calls.Any(c => c.Kind == CallKind.Delete && c.Job == job && c.Sent <= to && c.Done >= from);
}
