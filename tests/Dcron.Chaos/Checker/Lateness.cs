using Dcron.Chaos.Operation;
using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Checker;

/// <summary>How late the first attempts of scheduled runs started, in milliseconds. This is reported, but is not a
/// violation.</summary>
internal sealed record Lateness(int Count, double Median, double P99, double Max)
{
    private static readonly TimeSpan PostFaultWindow = TimeSpan.FromSeconds(15);

    /// <summary>The default of dcron.scheduler.arm-ahead.</summary>
    public static readonly TimeSpan ArmedAhead = TimeSpan.FromSeconds(15);

    /// <summary>Measures lateness separately for the steady state and for due times during or shortly after a
    /// fault.</summary>
    public static (Lateness Steady, Lateness InFaults) Measure(Evidence evidence)
    {
        var disturbed = GetMeasurableStarts(evidence)
            .ToLookup(
                s =>
                    evidence.Faults.Any(f =>
                        f.From - TimeSpan.FromSeconds(1) <= s.Due && s.Due <= f.To + PostFaultWindow
                    ),
                s => MillisecondsLate(evidence, s)
            );
        return (FromSorted([.. disturbed[false].Order()]), FromSorted([.. disturbed[true].Order()]));
    }

    /// <summary>Returns each launch, classified by the faults on its nodes since it could first be armed.</summary>
    public static IReadOnlyList<Launch> GetLaunches(Evidence evidence) =>
        [
            .. GetMeasurableStarts(evidence)
                .Select(start => new Launch(start, MillisecondsLate(evidence, start), ClassifyLaunch(evidence, start))),
        ];

    public static Lateness FromLaunches(IEnumerable<Launch> launches) =>
        FromSorted(launches.Select(l => l.MillisecondsLate).Order().ToList());

    private static FaultImpact ClassifyLaunch(Evidence evidence, LedgerLine start)
    {
        if (!WasHealthy(start.Node))
            return FaultImpact.OnStruck;
        // A job that runs on all nodes never moves to another node.
        var armedNodes = evidence.ArmedNodes[start.Execution].ToList();
        var wasHere = evidence.Jobs[start.Job].Nodes is null && armedNodes.Contains(start.Node);
        return wasHere || armedNodes.TrueForAll(WasHealthy) ? FaultImpact.OnLiving : FaultImpact.Moved;

        bool WasHealthy(string node) =>
            !evidence.HadFault(node, start.Due - ArmedAhead, start.ProcessCreatedAt)
            && !evidence.HasDied(node, start.Due - ArmedAhead, start.ProcessCreatedAt);
    }

    private static List<LedgerLine> GetMeasurableStarts(Evidence evidence)
    {
        var catchUps = evidence.History.Where(e => e.Trigger != "schedule").Select(e => e.Id).ToHashSet();
        return
        [
            .. evidence.Ledger.Where(l =>
                l is { IsStart: true, Attempt: 1, IsScheduled: true }
                && !catchUps.Contains(l.Execution)
                && IsMeasurable(evidence, l)
            ),
        ];
    }

    private static double MillisecondsLate(Evidence evidence, LedgerLine start) =>
        (
            start.ProcessCreatedAt - evidence.StartTimes.GetValueOrDefault((start.Job, start.Due), start.Due)
        ).TotalMilliseconds;

    // Excludes starts that may wait for a slot, their node, a previous run or a resume, and those whose jittered start
    // time is unknown.
    private static bool IsMeasurable(Evidence evidence, LedgerLine start) =>
        evidence.Jobs[start.Job] is { Pool: null, HasIndependentNodes: false, Overlap: not "queue" } job
        && (job.Jitter == TimeSpan.Zero || evidence.StartTimes.ContainsKey((start.Job, start.Due)))
        && !WasPaused(evidence.Calls.Where(call => call.ChangesJobState && call.AppliesTo(job)), start);

    // A run that became due during a pause starts when the job is resumed.
    private static bool WasPaused(IEnumerable<ClientCall> calls, LedgerLine start)
    {
        var wasPausedWhenDue = calls
            .Where(call => call is { Acknowledged: true, Kind: not CallKind.Put } && call.Sent < start.Due)
            .GroupBy(call => (call.Job, call.Team))
            .Any(sameTarget => sameTarget.MaxBy(call => call.Sent)!.Kind is CallKind.Pause or CallKind.PauseMany);
        if (!wasPausedWhenDue)
            return false;
        return calls.Any(call =>
            call.Kind is CallKind.Resume or CallKind.ResumeMany
            && start.Due <= call.Sent
            && call.Sent <= start.ProcessCreatedAt
        );
    }

    public static string FormatLongDelays(IReadOnlyList<Launch> launches)
    {
        var count = launches.Count(launch => launch.MillisecondsLate > 10_000);
        return $"more than 10 s late: {count} of {launches.Count} ({100.0 * count / Math.Max(1, launches.Count):0.0} %)";
    }

    public override string ToString() =>
        Count == 0 ? "none" : $"{Count} launches, p50 {Median:0} ms, p99 {P99:0} ms, most {Max:0} ms";

    /// <param name="sorted">Milliseconds of lateness, in ascending order.</param>
    public static Lateness FromSorted(IReadOnlyList<double> sorted) =>
        sorted.Count == 0
            ? new(0, 0, 0, 0)
            : new(sorted.Count, sorted[sorted.Count / 2], sorted[(int)(sorted.Count * 0.99)], sorted[^1]);
}

internal sealed record Launch(LedgerLine Start, double MillisecondsLate, FaultImpact Impact);

internal enum FaultImpact
{
    /// <summary>No fault affected the nodes on which the attempt was armed.</summary>
    OnLiving,

    /// <summary>The attempt was armed on a faulted node, and ran on a healthy one.</summary>
    Moved,

    /// <summary>The attempt ran on a faulted node.</summary>
    OnStruck,
}
