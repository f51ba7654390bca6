using Dcron.Chaos.Checker;
using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Failover;

/// <summary>The violations and measurements of one round, computed without side effects.</summary>
internal sealed record RoundResult
{
    /// <summary>Due times within this period after a fault are measured.</summary>
    public static readonly TimeSpan PostFaultWindow = TimeSpan.FromSeconds(30);

    // Due times this shortly before a fault count as affected by it, because their runs may not have started yet.
    private static readonly TimeSpan PreFaultMargin = TimeSpan.FromSeconds(1);

    public required Round Round { get; init; }

    public required Lateness Steady { get; init; }

    /// <summary>The launches whose due times fall in the fault's measurement window.</summary>
    public required IReadOnlyList<Launch> LaunchesAfterFault { get; init; }

    public FailoverFault Strike => Round.Strike;

    /// <summary>Due times with no start in the ledger and no accounting outcome that explains it.</summary>
    public required IReadOnlyList<DueTime> Missing { get; init; }

    public required IReadOnlyList<DueTime> StartedTwice { get; init; }

    /// <summary>Due times recorded as Lost, and whether the ledger has a start for each.</summary>
    public required IReadOnlyList<(DueTime Due, bool Started, string Reason)> Lost { get; init; }

    public required IReadOnlyList<(DueTime Due, string Reason)> Skipped { get; init; }

    public Lateness GetLateness(ArmingState standing) =>
        MeasureLateness(LaunchesAfterFault.Where(l => l.Arming == standing));

    /// <summary>Violations of the guarantees against lost and duplicate starts.</summary>
    public IReadOnlyList<string> Violations =>
        [
            .. Missing.Select(d => $"{Strike}: {d}: it has no start, and no outcome that explains it"),
            .. StartedTwice.Select(d => $"{Strike}: {d}: started more than once"),
            // If the process is certainly dead, no unstarted run may be lost. If it is only unresponsive, Dcron cannot
            // know whether the run started.
            .. Strike.EndsProcess
                ? Lost.Where(l => !l.Started).Select(l => $"{Strike}: {l.Due}: did not run and is Lost: {l.Reason}")
                : [],
            .. Strike.EndsProcess
                ? Skipped
                    .Where(s => !Round.JobsThatMaySkip.Contains(s.Due.Job))
                    .Select(s => $"{Strike}: {s.Due}: did not run and is Skipped: {s.Reason}")
                : [],
        ];

    public static RoundResult Evaluate(Round round)
    {
        var starts = round.Ledger.Where(l => l.IsStart).ToLookup(l => l.Execution);
        var accounts = round.Accounting.ToDictionary(a => ExecutionName.Format(a.Job, a.Due));
        var launches = round
            .Due.SelectMany(d =>
                starts[d.Execution]
                    .OrderBy(l => l.ProcessCreatedAt)
                    .Take(1)
                    .Select(l => new Launch(d, GetArmingState(round, d), l.Node, l.ProcessCreatedAt))
            )
            .ToList();
        var unstarted = round
            .Due.Where(d => !starts.Contains(d.Execution))
            .Select(d => (Due: d, Account: accounts.GetValueOrDefault(d.Execution)))
            .ToList();
        return new RoundResult
        {
            Round = round,
            Steady = MeasureLateness(launches.Where(l => l.Due.Due < round.FaultTime - PreFaultMargin)),
            LaunchesAfterFault =
            [
                .. launches.Where(l =>
                    l.Due.Due >= round.FaultTime - PreFaultMargin && l.Due.Due <= round.FaultTime + PostFaultWindow
                ),
            ],
            Missing = [.. unstarted.Where(u => u.Account?.Outcome is not ("Lost" or "Skipped")).Select(u => u.Due)],
            StartedTwice = [.. round.Due.Where(d => starts[d.Execution].Skip(1).Any())],
            Lost =
            [
                .. round
                    .Due.Where(d => accounts.GetValueOrDefault(d.Execution)?.Outcome == "Lost")
                    .Select(d => (d, starts.Contains(d.Execution), accounts[d.Execution].Reason)),
            ],
            Skipped =
            [
                .. unstarted.Where(u => u.Account?.Outcome == "Skipped").Select(u => (u.Due, u.Account!.Reason)),
            ],
        };
    }

    private static ArmingState GetArmingState(Round round, DueTime due)
    {
        if (round.RecentlyChangedJobs.Contains(due.Job) || !round.Armed.TryGetValue(due.Execution, out var node))
            return ArmingState.NotArmed;
        return round.TargetNodes.Contains(node) ? ArmingState.ArmedThere : ArmingState.ArmedElsewhere;
    }

    private static Lateness MeasureLateness(IEnumerable<Launch> launches) =>
        Lateness.FromSorted([.. launches.Select(l => l.LateMilliseconds).Order()]);
}
