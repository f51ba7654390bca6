using Dcron.Chaos.Checker;
using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Failover;

/// <summary>A due time of a job that runs on one node, at most once.</summary>
internal sealed record DueTime(string Job, DateTimeOffset Due)
{
    public string Execution => ExecutionName.Format(Job, Due);

    public override string ToString() => $"{Job}, due {Due:HH:mm:ss}";
}

/// <summary>The data collected in one round: a steady period, a fault and the recovery.</summary>
internal sealed record Round
{
    public required FailoverFault Strike { get; init; }

    public required IReadOnlyList<string> TargetNodes { get; init; }

    public required DateTimeOffset FaultTime { get; init; }

    /// <summary>The time from the fault to the next term, or null if no new term began.</summary>
    public TimeSpan? TimeToNewTerm { get; init; }

    /// <summary>The due times of this round, according to the schedules.</summary>
    public required IReadOnlyList<DueTime> Due { get; init; }

    /// <summary>The node of each execution that was armed just before the fault, by execution ID.</summary>
    public required IReadOnlyDictionary<string, string> Armed { get; init; }

    /// <summary>Jobs that were edited or created just before the fault, so their armed attempts are unknown.</summary>
    public IReadOnlySet<string> RecentlyChangedJobs { get; init; } = new HashSet<string>();

    /// <summary>Jobs that may skip a due time while an earlier execution is unfinished.</summary>
    public IReadOnlySet<string> JobsThatMaySkip { get; init; } = new HashSet<string>();

    public required IReadOnlyList<LedgerLine> Ledger { get; init; }

    /// <summary>The outcomes of the due times, as reported by Dcron.</summary>
    public required IReadOnlyList<AccountedDue> Accounting { get; init; }
}

/// <summary>Whether and where a due time was armed when the fault was injected.</summary>
internal enum ArmingState
{
    /// <summary>Armed on a node that the fault did not target.</summary>
    ArmedElsewhere,

    /// <summary>Armed on a node that the fault targeted.</summary>
    ArmedThere,

    NotArmed,
}

/// <summary>A due time that ran.</summary>
internal sealed record Launch(DueTime Due, ArmingState Arming, string Node, DateTimeOffset StartedAt)
{
    public double LateMilliseconds => (StartedAt - Due.Due).TotalMilliseconds;

    public override string ToString() => $"{Due}, {LateMilliseconds:0} ms late on {Node} ({Arming})";
}
