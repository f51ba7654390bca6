using Dcron.Chaos.Nemesis;
using Dcron.Chaos.Operation;
using Dcron.Chaos.Topology;
using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Checker;

/// <summary>The data collected from a run for the checker. All times are from the host's clock.</summary>
internal sealed record Evidence
{
    /// <summary>The jobs by name, as first created. Their policies never change.</summary>
    public required IReadOnlyDictionary<string, ChaosJob> Jobs { get; init; }

    /// <summary>The names of the jobs that Dcron had at the end.</summary>
    public required IReadOnlySet<string> JobsAtEnd { get; init; }

    public required IReadOnlyList<LedgerLine> Ledger { get; init; }

    public IReadOnlyList<RecordedExecution> History { get; init; } = [];

    /// <summary>The recorded output of the commands that guarantee P11 (adoption) covers.</summary>
    public IReadOnlyDictionary<(string Execution, string Node, int Attempt), string> Outputs { get; init; } =
        new Dictionary<(string, string, int), string>();

    /// <summary>Null if the nodes do not adopt commands.</summary>
    public TimeSpan? ReturnGrace { get; init; }

    public IReadOnlyList<AccountedDue> Accounting { get; init; } = [];

    /// <summary>Planned start times of jobs with jitter, as Dcron reports them after the run for the job's final
    /// schedule.</summary>
    public IReadOnlyDictionary<(string Job, DateTimeOffset Due), DateTimeOffset> StartTimes { get; init; } =
        new Dictionary<(string Job, DateTimeOffset Due), DateTimeOffset>();

    /// <summary>The starts of watched crontab lines.</summary>
    public IReadOnlyList<LineRun> LineRuns { get; init; } = [];

    public IReadOnlyList<RecordedExecution> LineHistory { get; init; } = [];

    public IReadOnlyList<ClientCall> Calls { get; init; } = [];

    public IReadOnlyList<NodeDeath> Deaths { get; init; } = [];

    public IReadOnlyList<NodeLife> Lives { get; init; } = [];

    /// <summary>The scheduler terms, sorted by start time.</summary>
    public IReadOnlyList<TermBegan> Terms { get; init; } = [];

    public IReadOnlyList<ClockShift> Shifts { get; init; } = [];

    public IReadOnlyList<FaultSpan> Faults { get; init; } = [];

    public IReadOnlyList<IsolationProbe> Probes { get; init; } = [];

    /// <summary>Executions that were still unfinished after the settling period, with the states of their
    /// attempts.</summary>
    public IReadOnlyList<string> StillOpen { get; init; } = [];

    /// <summary>When the settling period began. Later due times are not checked.</summary>
    public required DateTimeOffset End { get; init; }

    /// <summary>The nodes on which each execution was seen armed.</summary>
    public ILookup<string, string> ArmedNodes { get; init; } = Array.Empty<string>().ToLookup(node => node);

    /// <summary>Whether a fault was active on the node in the time range.</summary>
    public bool HadFault(string node, DateTimeOffset from, DateTimeOffset to) =>
        Faults.Any(f => f.From <= to && from <= f.To && f.Target.Split(' ').Contains(node));

    /// <summary>Whether the node's process ended in the time range.</summary>
    public bool HasDied(string node, DateTimeOffset from, DateTimeOffset to) =>
        Deaths.Any(d => d.Node == node && from <= d.At && d.At <= to);
}

/// <summary>A node became the active scheduler.</summary>
internal sealed record TermBegan(DateTimeOffset At, long Term, string Node);

/// <summary>An execution as recorded in Dcron's history.</summary>
/// <param name="Outcome">Null if the execution is unfinished.</param>
internal sealed record RecordedExecution(
    string Id,
    string Trigger,
    string? Outcome,
    IReadOnlyList<RecordedAttempt> Attempts
);

internal sealed record RecordedAttempt(
    string Node,
    int Number,
    string? Outcome,
    DateTimeOffset? StartedAt,
    DateTimeOffset? FinishedAt,
    string Reason,
    int? ExitCode
)
{
    public override string ToString() =>
        $"{Node} attempt {Number} {StartedAt:HH:mm:ss.fff} to {FinishedAt:HH:mm:ss.fff} {Outcome} {Reason}";
}

/// <summary>The outcome of a due time, as reported by Dcron's accounting API.</summary>
/// <param name="Suffix">For a dependent job, the suffix of the manual run that started the workflow. Otherwise
/// empty.</param>
internal sealed record AccountedDue(string Job, DateTimeOffset Due, string Outcome, string Reason, string Suffix = "");

/// <summary>A violated guarantee.</summary>
/// <param name="At">When it occurred. Investigate the earliest violation first.</param>
internal sealed record Violation(string Rule, string Job, DateTimeOffset At, string Text)
{
    public override string ToString() => $"{Rule}: {At:HH:mm:ss.fff} {Text}";
}
