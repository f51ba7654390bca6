using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Checker;

/// <summary>Checks that no job starves the others, and that health reports a stall. These are the only rules with a
/// time limit. Time during another fault, or during recovery from one, does not count against the limit.</summary>
internal static class IsolationRules
{
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    /// <summary>The recovery time allowed after another fault, a node exit or a failover.</summary>
    public static readonly TimeSpan Recovery = TimeSpan.FromSeconds(20);

    /// <summary>A healthy job must keep starting alongside hung, huge and noisy jobs.</summary>
    public static IEnumerable<Violation> HealthyJobStarved(EvidenceIndex file) =>
        from probe in FindOverdueProbes(file.Evidence, Expectation.HealthyJobStarts)
        select new Violation(
            "starved",
            HostileJobs.Canary,
            probe.From,
            $"a healthy job did not start on {probe.Node} for a minute beside {probe.Fault} jobs"
        );

    /// <summary>When a node stops starting attempts, the health check must report it within a minute.</summary>
    public static IEnumerable<Violation> StallNotReported(EvidenceIndex file) =>
        from probe in FindOverdueProbes(file.Evidence, Expectation.StallIsReported)
        select new Violation(
            "silent stall",
            HostileJobs.Canary,
            probe.From,
            $"nothing started on {probe.Node} for a minute, and health did not report it"
        );

    private static IEnumerable<IsolationProbe> FindOverdueProbes(Evidence evidence, Expectation expectation) =>
        // Ignores probes during which the node died: a restart frees its slots, and the outage may be unrelated to the
        // jobs.
        evidence.Probes.Where(p =>
            p.Expectation == expectation
            && !evidence.HasDied(p.Node, p.FaultBegan, p.To)
            && p.To - GetUndisturbedSince(evidence, p) > Limit
        );

    private static DateTimeOffset GetUndisturbedSince(Evidence evidence, IsolationProbe probe) =>
        evidence
            .Faults.Where(f => f.From <= probe.To && (f.Kind, f.Target) != (probe.Fault, probe.Node))
            .Select(f => f.To)
            .Concat(
                evidence.Deaths.Select(d => d.At).Concat(evidence.Terms.Select(t => t.At)).Where(at => at <= probe.To)
            )
            .Select(at => at + Recovery)
            .Append(probe.From)
            .Max();
}

internal enum Expectation
{
    HealthyJobStarts,
    StallIsReported,
}

/// <summary>Records the wait for an expected event during a job-induced fault.</summary>
/// <param name="To">When the event was observed, or when the wait was abandoned.</param>
internal sealed record IsolationProbe(
    Expectation Expectation,
    string Fault,
    string Node,
    DateTimeOffset FaultBegan,
    DateTimeOffset From,
    DateTimeOffset To,
    bool Met
)
{
    public override string ToString() =>
        $"{Fault} on {Node}: {Expectation} {(Met ? "seen after" : "not seen in")} {(To - From).TotalSeconds:0} s";
}
