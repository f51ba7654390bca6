using Dcron.Chaos.Nemesis;
using Dcron.Chaos.Operation;
using Dcron.Chaos.Topology;
using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Checker;

/// <summary>All that is known of a run when it is judged. All times are those of the machine's clock.</summary>
internal sealed record Evidence
{
    /// <summary>By name: as they were put first. The policies never change.</summary>
    public required IReadOnlyDictionary<string, ChaosJob> Jobs { get; init; }

    /// <summary>The names of the jobs that Dcron had at the end.</summary>
    public required IReadOnlySet<string> Present { get; init; }

    public required IReadOnlyList<LedgerLine> Ledger { get; init; }

    public IReadOnlyList<RecordedExecution> History { get; init; } = [];

    /// <summary>The recorded output of the commands to which P11 applies.</summary>
    public IReadOnlyDictionary<(string Execution, string Node, int Attempt), string> Outputs { get; init; } = new Dictionary<(string, string, int), string>();

    /// <summary>Null: the nodes do not adopt commands.</summary>
    public TimeSpan? ReturnGrace { get; init; }

    public IReadOnlyList<AccountedDue> Accounting { get; init; } = [];

    /// <summary>By job and due time: when it is to start, as Dcron tells after the run of its present schedule. Only of jobs with a jitter.</summary>
    public IReadOnlyDictionary<(string Job, DateTimeOffset Due), DateTimeOffset> StartTimes { get; init; } = new Dictionary<(string Job, DateTimeOffset Due), DateTimeOffset>();

    /// <summary>The starts of watched crontab lines.</summary>
    public IReadOnlyList<LineRun> LineRuns { get; init; } = [];

    public IReadOnlyList<RecordedExecution> LineHistory { get; init; } = [];

    public IReadOnlyList<ClientCall> Calls { get; init; } = [];

    public IReadOnlyList<NodeDeath> Deaths { get; init; } = [];

    public IReadOnlyList<NodeLife> Lives { get; init; } = [];

    /// <summary>The earliest first.</summary>
    public IReadOnlyList<TermBegan> Terms { get; init; } = [];

    public IReadOnlyList<ClockShift> Shifts { get; init; } = [];

    public IReadOnlyList<FaultSpan> Faults { get; init; } = [];

    public IReadOnlyList<IsolationProbe> Probes { get; init; } = [];

    /// <summary>Jobs with open executions when the time to settle was over, with what was open.</summary>
    public IReadOnlyList<string> StillOpen { get; init; } = [];

    /// <summary>When the run began to be settled: nothing is said of what is due later.</summary>
    public required DateTimeOffset End { get; init; }

    /// <summary>By execution: the nodes on which it was seen armed.</summary>
    public ILookup<string, string> Handouts { get; init; } = Array.Empty<string>().ToLookup(node => node);

    /// <summary>Whether a fault was at work on a node within a time.</summary>
    public bool WasStruck(string node, DateTimeOffset from, DateTimeOffset to) =>
        Faults.Any(f => f.From <= to && from <= f.To && f.Target.Split(' ').Contains(node));

    /// <summary>Whether a process of a node ended within a time.</summary>
    public bool HasDied(string node, DateTimeOffset from, DateTimeOffset to) => Deaths.Any(d => d.Node == node && from <= d.At && d.At <= to);
}

/// <summary>A node began to schedule.</summary>
internal sealed record TermBegan(DateTimeOffset At, long Term, string Node);

/// <summary>An execution as Dcron's history has it.</summary>
/// <param name="Outcome">Null: it is open.</param>
internal sealed record RecordedExecution(string Id, string Trigger, string? Outcome, IReadOnlyList<RecordedAttempt> Attempts);

/// <summary>An attempt as Dcron's history has it.</summary>
internal sealed record RecordedAttempt(
    string Node, int Number, string? Outcome, DateTimeOffset? StartedAt, DateTimeOffset? FinishedAt, string Reason, int? ExitCode)
{
    public override string ToString() => $"{Node} attempt {Number} {StartedAt:HH:mm:ss.fff} to {FinishedAt:HH:mm:ss.fff} {Outcome} {Reason}";
}

/// <summary>What Dcron says became of a due time.</summary>
/// <param name="Suffix">Of a job that runs after others: that of the run by hand that began the chain; else empty.</param>
internal sealed record AccountedDue(string Job, DateTimeOffset Due, string Outcome, string Reason, string Suffix = "");

/// <summary>A promise that was not kept.</summary>
/// <param name="At">When; the earliest is the first to look at.</param>
internal sealed record Violation(string Rule, string Job, DateTimeOffset At, string Text)
{
    public override string ToString() => $"{Rule}: {At:HH:mm:ss.fff} {Text}";
}
