using Dcron.Chaos.Nemesis;
using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Checker;

/// <summary>What happened to a command's node between the command's start and the delivery of its result.</summary>
internal enum Exposure
{
    /// <summary>The node's process kept running.</summary>
    None,

    /// <summary>Only the node's process ended, and the node was back within the return grace.</summary>
    ProcessEnded,

    /// <summary>The node's process ended, and the node was not back within the return grace.</summary>
    AwayTooLong,

    /// <summary>The node got SIGTERM, which ends commands after the drain timeout.</summary>
    Terminated,

    /// <summary>The shim and its commands died with the node.</summary>
    MachineLost,
}

/// <summary>Finds the <see cref="Exposure"/> of each command. A node can start attempts only while connected to a
/// scheduler, so the gap between two of its starts in the ledger is an upper bound on its absence. This avoids relying
/// on the node status that Dcron reports.</summary>
internal sealed class Survival(EvidenceIndex file)
{
    /// <summary>The default of dcron.executor.return-grace.</summary>
    public static readonly TimeSpan ReturnGrace = TimeSpan.FromSeconds(60);

    // The shim kills commands 10 s before the return grace ends. The shim measures the grace from the node's last ping,
    // which is up to 1 s old.
    private static readonly TimeSpan FenceMargin = TimeSpan.FromSeconds(11);

    // This tolerance allows for shifted clocks, and for a command that the shim started just after its node died.
    private static readonly TimeSpan TimingSlack = TimeSpan.FromSeconds(1);

    // A result can still be unacknowledged for this long after the command has exited.
    private static readonly TimeSpan ResultDeliveryTime = TimeSpan.FromSeconds(5);

    private readonly Evidence evidence = file.Evidence;
    private readonly ILookup<string, FaultSpan> faults = file.Evidence.Faults.ToLookup(f => f.Target);
    private readonly Dictionary<string, List<DateTimeOffset>> launches = file
        .Starts.GroupBy(l => l.Node)
        .ToDictionary(node => node.Key, node => node.Select(l => l.ProcessCreatedAt).Order().ToList());

    /// <summary>The commands that guarantee P11 (adoption) covers.</summary>
    public IEnumerable<LedgerLine> ProtectedCommands => file.Starts.Where(IsProtected);

    public bool IsProtected(LedgerLine start) =>
        evidence.ReturnGrace is not null && GetExposure(start) == Exposure.ProcessEnded;

    public Exposure GetExposure(LedgerLine start)
    {
        var (until, longestAbsence) = GetExposureWindow(start);
        if (HadFault(start, until, "crash"))
            return Exposure.MachineLost;
        if (HadFault(start, until, "term", "roll"))
            return Exposure.Terminated;
        if (!file.DiedBetween(start.Node, start.ProcessCreatedAt - TimingSlack, until))
            return Exposure.None;
        return longestAbsence > evidence.ReturnGrace - FenceMargin ? Exposure.AwayTooLong : Exposure.ProcessEnded;
    }

    /// <summary>Whether the node's process was killed or restarted by a fault, and did not exit by itself.</summary>
    public bool WasKilledOrRestarted(LedgerLine start) =>
        HadFault(start, GetExposureWindow(start).Until, "kill", "restart");

    /// <summary>Whether a fault may have destroyed the output before the history stored it. Until then only the shim
    /// has the output. The history is written after the scheduler has the result, and much later during a store
    /// outage.</summary>
    public bool MayHaveLostOutput(LedgerLine start) =>
        HadFault(start, GetExposureWindow(start).Until + ReturnGrace, "crash", "term", "roll");

    private bool HadFault(LedgerLine start, DateTimeOffset until, params string[] kinds) =>
        faults[start.Node].Any(f => f.From <= until && start.ProcessCreatedAt <= f.To && kinds.Contains(f.Kind));

    // Returns the end of the period in which a fault can affect the command, and the node's longest absence in it. The
    // period lasts until the node's first launch after the command finished. All nodes count as back at the end of the
    // run.
    private (DateTimeOffset Until, TimeSpan LongestAbsence) GetExposureWindow(LedgerLine start)
    {
        var record = file.FindAttempt(start);
        var over = record is { Outcome: "Lost", FinishedAt: { } lost }
            ? lost + TimingSlack
            : (file.FindEndTime(start) ?? record?.FinishedAt ?? evidence.End) + ResultDeliveryTime;
        var times = launches[start.Node];
        var until = start.ProcessCreatedAt;
        var longest = TimeSpan.Zero;
        for (var i = times.BinarySearch(start.ProcessCreatedAt) + 1; until < over; i++)
        {
            var next = i < times.Count ? times[i] : new[] { over, evidence.End }.Max();
            if (next - until > longest)
                longest = next - until;
            until = next;
        }

        return (until, longest);
    }
}
