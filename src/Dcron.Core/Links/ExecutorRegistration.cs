using Dcron.Core.Nodes;

namespace Dcron.Core.Links;

/// <summary>
/// Manages linked executors from the gateways' reports: which are admitted or barred, which gateway reaches each, and
/// when an executor's work may move. Work moves once every gateway has barred it and its last lease has expired.
/// This class does no I/O.
/// </summary>
/// <param name="localGateway">The gateway on the active scheduler's node.</param>
public sealed class ExecutorRegistration(
    Incarnation localGateway,
    long term,
    TimeSpan leaseDuration,
    LinkTimeouts timeouts
)
{
    /// <summary>After this many seconds without a report, a gateway's view is stale: it may be connected to executors
    /// that no other gateway reaches.</summary>
    private const int MaxReportAgeSeconds = 2;

    private readonly Dictionary<Incarnation, GatewayState> gateways = [];
    private readonly Dictionary<Incarnation, Incarnation?> gatewayByExecutor = [];
    private readonly Dictionary<Incarnation, long> absentSinceSeconds = [];
    private readonly Dictionary<Incarnation, long> barVersionByProcess = [];
    private readonly Dictionary<Incarnation, TimeSpan> renewalsStoppedAt = [];
    private long elapsedSeconds;

    // A former gateway cannot report, so it may have renewed leases until it left.
    private TimeSpan lastGatewayLeftAt;

    public ExecutorRegistry Registry { get; private set; } = ExecutorRegistry.Empty;

    /// <summary>Applies a change that has been written to the journal.</summary>
    public void Apply(RegistryChange change)
    {
        Registry = Registry.WithChange(change);
        foreach (var bar in change.Barred)
            barVersionByProcess[bar.Process] = change.Version;
        foreach (var process in change.Gone)
        {
            gatewayByExecutor.Remove(process);
            absentSinceSeconds.Remove(process);
            barVersionByProcess.Remove(process);
            renewalsStoppedAt.Remove(process);
        }
    }

    /// <summary>Sets the scheduler nodes to expect reports from: all that could renew an execution lease.</summary>
    public void SetGateways(IEnumerable<Incarnation> schedulerNodes, TimeSpan now)
    {
        // Any gateway may have left before the first call.
        if (gateways.Count == 0)
            lastGatewayLeftAt = now;
        HashSet<Incarnation> all = [localGateway, .. schedulerNodes];
        foreach (var gone in gateways.Keys.Except(all).ToList())
        {
            gateways.Remove(gone);
            lastGatewayLeftAt = now;
        }

        foreach (var gateway in all)
            gateways.TryAdd(
                gateway,
                new GatewayState(new ConnectionsReport(gateway, 0, [], [], []), [], ReportedAtSeconds: null, now)
            );
    }

    public void RecordReport(ConnectionsReport report, TimeSpan now)
    {
        if (!gateways.TryGetValue(report.From, out var before))
            return;
        // The gateway was silent, possibly because of a network partition. Restart the absence timers, because the
        // executors need time to reconnect too.
        if (elapsedSeconds - before.ReportedAtSeconds > MaxReportAgeSeconds)
            absentSinceSeconds.Clear();
        gateways[report.From] = new GatewayState(
            report,
            report.Absent.ToDictionary(a => a.Process),
            elapsedSeconds,
            now
        );
    }

    /// <summary>Called once per second.</summary>
    public void Tick() => elapsedSeconds++;

    /// <summary>The executors whose route has changed since the last call, each with its gateway. The gateway is null
    /// if none reaches it.</summary>
    public List<(LinkedNode Node, Incarnation? Hub)> TakeChangedRoutes()
    {
        List<(LinkedNode, Incarnation?)> changed = [];
        foreach (var node in Registry.AdmittedByName.Values)
        {
            var gateway = FindGateway(node);
            if (gatewayByExecutor.TryGetValue(node.Process, out var before) && before == gateway)
                continue;
            gatewayByExecutor[node.Process] = gateway;
            changed.Add((node, gateway));
        }

        return changed;
    }

    /// <summary>The next registry change to write, or null if there is none.</summary>
    /// <param name="now">The time on a monotonic clock.</param>
    /// <param name="listNumber">The version of the membership table, or 0 if there is none.</param>
    public RegistryStep? DecideNextChange(TimeSpan now, long listNumber)
    {
        Dictionary<Incarnation, string> bars = [];
        List<Absence> gone = [];
        foreach (var node in Registry.Nodes.Values)
        {
            var isHeard = FindGateway(node) is not null;
            if (isHeard)
                absentSinceSeconds.Remove(node.Process);
            // This includes a barred executor. Its stop time is earlier than its lease's end, so fewer attempts are lost.
            if (!isHeard && FindConfirmedStop(node) is { } end)
                gone.Add(end);
            else if (Registry.BarReasonsByProcess.ContainsKey(node.Process))
            {
                if (HasLeaseExpired(node, now))
                    gone.Add(
                        new Absence(node.Process)
                        {
                            LeaseAge = now - renewalsStoppedAt[node.Process],
                            ExecutorClock = gateways.Values.Max(gateway => gateway.EstimateClock(node.Process, now)),
                        }
                    );
            }
            else if (!isHeard && IsAbsentTooLong(node))
                bars[node.Process] = "no scheduler node received its heartbeats";
        }

        foreach (
            var bar in gateways
                .Values.SelectMany(gateway => gateway.Report.Downed)
                .Where(bar => IsAdmitted(bar.Process))
        )
            bars[bar.Process] = bar.Why;
        var version = Registry.Version + 1;
        var admitted = ProcessAdmissionRequests(bars);
        if (admitted.Count == 0 && bars.Count == 0 && gone.Count == 0)
            return null;
        var added = admitted.Select(node => node with { Ticket = version, ListNumber = listNumber });
        var barred = bars.Select(b => new BarredExecutor(b.Key, b.Value));
        var removed = gone.Select(g => g.Process);
        var change = new RegistryChange(Registry.Version, version, [.. added], [.. barred], [.. removed]);
        return new RegistryStep(change, [.. gone]);
    }

    // A rejection is written to the journal just like an admission, so a scheduler whose term has ended cannot reject
    // anyone: its write fails.
    private List<LinkedNode> ProcessAdmissionRequests(Dictionary<Incarnation, string> bars)
    {
        var added = new List<LinkedNode>();
        var bytes = Registry.EstimatedBytes;
        var calls = gateways
            .Values.Where(gateway => gateway.Report.Version == Registry.Version)
            .SelectMany(gateway => gateway.Report.Calls)
            .DistinctBy(call => call.Node.Process);
        foreach (var (node, obeyed, _) in calls.DistinctBy(call => call.Node.Name))
        {
            if (obeyed > term && IsAdmitted(node.Process))
                bars[node.Process] =
                    "the store is older than the state this executor last saw, possibly after a restore";
            if (Registry.Nodes.ContainsKey(node.Process) || (bytes += node.EstimateSize()) > ExecutorRegistry.MaxBytes)
                continue;
            if (node.Ticket != 0)
                bars[node.Process] = "the cluster continued without it";
            else if (Registry.AdmittedByName.TryGetValue(node.Name, out var earlier))
            {
                if (!gateways.Values.All(gateway => ReportsAbsent(gateway, earlier) || IsSilent(gateway)))
                    continue;
                bars[earlier.Process] = "it was replaced by a new process with the same name";
            }

            added.Add(node);
        }

        return added;

        bool IsSilent(GatewayState gateway) =>
            elapsedSeconds - (gateway.ReportedAtSeconds ?? 0) > timeouts.UnavailableAfterSeconds;
    }

    private bool IsAdmitted(Incarnation process) =>
        Registry.Nodes.ContainsKey(process) && !Registry.BarReasonsByProcess.ContainsKey(process);

    private Incarnation? FindGateway(LinkedNode node)
    {
        if (IsConnectedVia(localGateway, node))
            return localGateway;
        if (gatewayByExecutor.GetValueOrDefault(node.Process) is { } present && IsConnectedVia(present, node))
            return present;
        foreach (var gateway in gateways.Keys)
            if (IsConnectedVia(gateway, node))
                return gateway;
        return null;
    }

    private bool IsConnectedVia(Incarnation process, LinkedNode node) =>
        gateways.TryGetValue(process, out var gateway)
        && elapsedSeconds - gateway.ReportedAtSeconds <= timeouts.UnavailableAfterSeconds
        && gateway.Report.Version >= node.Ticket
        && !ReportsAbsent(gateway, node);

    private static bool ReportsAbsent(GatewayState gateway, LinkedNode node) =>
        gateway.AbsentExecutors.ContainsKey(node.Process);

    // An executor has stopped if it announced its shutdown, or if most gateways find its port closed and none is
    // connected to it.
    private Absence? FindConfirmedStop(LinkedNode node)
    {
        var ends = gateways
            .Values.Select(gateway => gateway.AbsentExecutors.GetValueOrDefault(node.Process))
            .Where(absence => absence?.StoppedBy is not null)
            .ToList();
        if (ends.Find(end => end!.HasLeft) is { } left)
            return left;
        return 2 * ends.Count > gateways.Count && gateways.Values.All(gateway => ReportsAbsent(gateway, node))
            ? ends.MaxBy(end => end!.StoppedBy)
            : null;
    }

    // Requires fresh reports from all gateways, so that an isolated scheduler does not down every executor just before
    // it stops.
    private bool IsAbsentTooLong(LinkedNode node)
    {
        absentSinceSeconds.TryAdd(node.Process, elapsedSeconds);
        return elapsedSeconds - absentSinceSeconds[node.Process]
                > timeouts.DownAfterSeconds + 2 * LinkTimeouts.GetReconnectWindow(Registry.Nodes.Count).TotalSeconds
            && gateways.Values.All(gateway => elapsedSeconds - gateway.ReportedAtSeconds <= MaxReportAgeSeconds);
    }

    private bool HasLeaseExpired(LinkedNode node, TimeSpan now)
    {
        if (gateways.Values.All(gateway => gateway.Report.Version >= barVersionByProcess[node.Process]))
            renewalsStoppedAt.TryAdd(
                node.Process,
                gateways
                    .Values.Select(gateway => gateway.GetLatestRenewal(node.Process))
                    .Append(lastGatewayLeftAt)
                    .Max()
            );
        return renewalsStoppedAt.TryGetValue(node.Process, out var since)
            && now - since >= leaseDuration
            && now - since >= node.Lease;
    }

    private sealed record GatewayState(
        ConnectionsReport Report,
        Dictionary<Incarnation, Absence> AbsentExecutors,
        long? ReportedAtSeconds,
        TimeSpan ReceivedAt
    )
    {
        public DateTimeOffset? EstimateClock(Incarnation executor, TimeSpan now) =>
            AbsentExecutors.GetValueOrDefault(executor)?.ExecutorClock + (now - ReceivedAt);

        public TimeSpan GetLatestRenewal(Incarnation executor) =>
            ReceivedAt - (AbsentExecutors.GetValueOrDefault(executor)?.LeaseAge ?? TimeSpan.Zero);
    }
}

/// <param name="Removals">How each executor that this change removes has stopped.</param>
public sealed record RegistryStep(RegistryChange Change, ImmutableArray<Absence> Removals);
