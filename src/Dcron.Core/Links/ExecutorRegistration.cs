using System.Collections.Immutable;
using Dcron.Core.Nodes;

namespace Dcron.Core.Links;

/// <summary>Manages linked executors from the gateways' reports: which are admitted or barred, which gateway reaches each, and when an executor's work may move. Work moves one lease period after every gateway has stopped renewing its lease. This class does no I/O.</summary>
/// <param name="own">The gateway on the active scheduler's node.</param>
public sealed class ExecutorRegistration(Incarnation own, long term, TimeSpan lease, LinkTimeouts patience)
{
    /// <summary>A gateway that has been silent for more seconds than this may have executors that no other gateway reaches.</summary>
    private const int AnswersWithin = 2;

    private readonly Dictionary<Incarnation, Hub> hubs = [];
    private readonly Dictionary<Incarnation, Incarnation?> routes = [];
    private readonly Dictionary<Incarnation, long> absentSince = [];
    private readonly Dictionary<Incarnation, long> barredIn = [];
    private readonly Dictionary<Incarnation, TimeSpan> unconfirmedSince = [];
    private long seconds;

    public ExecutorRegistry Roll { get; private set; } = ExecutorRegistry.Empty;

    /// <summary>Applies a change that has been written to the journal.</summary>
    public void Apply(RegistryChange change)
    {
        Roll = Roll.With(change);
        foreach (var bar in change.Barred) barredIn[bar.Process] = change.Version;
        foreach (var process in change.Gone)
        {
            routes.Remove(process);
            absentSince.Remove(process);
            barredIn.Remove(process);
            unconfirmedSince.Remove(process);
        }
    }

    /// <summary>Sets the scheduler nodes to expect reports from: all that could renew an execution lease.</summary>
    public void Await(IEnumerable<Incarnation> schedulerNodes)
    {
        HashSet<Incarnation> all = [own, .. schedulerNodes];
        foreach (var gone in hubs.Keys.Except(all).ToList()) hubs.Remove(gone);
        foreach (var hub in all) hubs.TryAdd(hub, new Hub(new ConnectionsReport(hub, 0, [], [], []), [], HeardAt: null));
    }

    public void Note(ConnectionsReport told)
    {
        if (!hubs.TryGetValue(told.From, out var before)) return;
        // After a network partition, the executors also need time to reconnect.
        if (seconds - before.HeardAt > AnswersWithin) absentSince.Clear();
        hubs[told.From] = new Hub(told, told.Absent.ToDictionary(a => a.Process), seconds);
    }

    /// <summary>Called once per second.</summary>
    public void Tick() => seconds++;

    /// <summary>The executors whose route has changed since the last call, each with its gateway. The gateway is null if none reaches it.</summary>
    public List<(LinkedNode Node, Incarnation? Hub)> TakeRoutes()
    {
        List<(LinkedNode, Incarnation?)> changed = [];
        foreach (var node in Roll.Admitted.Values)
        {
            var hub = HubOf(node);
            if (routes.TryGetValue(node.Process, out var before) && before == hub) continue;
            routes[node.Process] = hub;
            changed.Add((node, hub));
        }

        return changed;
    }

    /// <summary>The next registry change to write, or null if there is none.</summary>
    /// <param name="now">The time on a monotonic clock.</param>
    /// <param name="listNumber">The version of the membership table, or 0 if there is none.</param>
    public RegistryStep? Decide(TimeSpan now, long listNumber)
    {
        Dictionary<Incarnation, string> bars = [];
        List<Absence> gone = [];
        foreach (var node in Roll.Nodes.Values)
        {
            var isHeard = HubOf(node) is not null;
            if (isHeard) absentSince.Remove(node.Process);
            if (Roll.Barred.ContainsKey(node.Process))
            {
                if (HasNoWarrant(node, now)) gone.Add(new Absence(node.Process));
            }
            else if (!isHeard && EndOf(node) is { } end) gone.Add(end);
            else if (!isHeard && IsOverdue(node)) bars[node.Process] = "no scheduler node received its heartbeats";
        }

        foreach (var bar in hubs.Values.SelectMany(hub => hub.Told.Downed).Where(bar => IsAdmitted(bar.Process))) bars[bar.Process] = bar.Why;
        var version = Roll.Version + 1;
        ImmutableArray<LinkedNode> added = [.. Answer(bars).Select(node => node with { Ticket = version, ListNumber = listNumber })];
        if (added.IsEmpty && bars.Count == 0 && gone.Count == 0) return null;
        var change = new RegistryChange(Roll.Version, version, added, [.. bars.Select(b => new Bar(b.Key, b.Value))], [.. gone.Select(g => g.Process)]);
        return new RegistryStep(change, [.. gone]);
    }

    // Rejections also go through the journal, which fences a scheduler whose term has ended.
    private List<LinkedNode> Answer(Dictionary<Incarnation, string> bars)
    {
        var (added, bytes) = (new List<LinkedNode>(), Roll.Bytes);
        var calls = hubs.Values.Where(hub => hub.Told.Version == Roll.Version).SelectMany(hub => hub.Told.Calls);
        foreach (var (node, obeyed, _) in calls.DistinctBy(call => call.Node.Process).DistinctBy(call => call.Node.Name))
        {
            if (obeyed > term && IsAdmitted(node.Process))
                bars[node.Process] = "the store is older than the state this executor last saw, possibly after a restore";
            if (Roll.Nodes.ContainsKey(node.Process) || (bytes += node.Bytes()) > ExecutorRegistry.MaxBytes) continue;
            if (node.Ticket != 0) bars[node.Process] = "the cluster continued without it";
            else if (Roll.Admitted.TryGetValue(node.Name, out var earlier))
            {
                if (!hubs.Values.All(hub => Misses(hub, earlier) || seconds - (hub.HeardAt ?? 0) > patience.Silent)) continue;
                bars[earlier.Process] = "it was replaced by a new process with the same name";
            }

            added.Add(node);
        }

        return added;
    }

    private bool IsAdmitted(Incarnation process) => Roll.Nodes.ContainsKey(process) && !Roll.Barred.ContainsKey(process);

    private Incarnation? HubOf(LinkedNode node)
    {
        if (Hears(own, node)) return own;
        if (routes.GetValueOrDefault(node.Process) is { } present && Hears(present, node)) return present;
        foreach (var hub in hubs.Keys)
            if (Hears(hub, node)) return hub;
        return null;
    }

    private bool Hears(Incarnation process, LinkedNode node) =>
        hubs.TryGetValue(process, out var hub) && seconds - hub.HeardAt <= patience.Silent && hub.Told.Version >= node.Ticket && !Misses(hub, node);

    private static bool Misses(Hub hub, LinkedNode node) => hub.Absent.ContainsKey(node.Process);

    // An executor has stopped if it announced its shutdown, or if most gateways find its port closed and none is connected to it.
    private Absence? EndOf(LinkedNode node)
    {
        var ends = hubs.Values.Select(hub => hub.Absent.GetValueOrDefault(node.Process)).Where(absence => absence?.StoppedBy is not null).ToList();
        if (ends.Find(end => end!.HasLeft) is { } left) return left;
        return 2 * ends.Count > hubs.Count && hubs.Values.All(hub => Misses(hub, node)) ? ends.MaxBy(end => end!.StoppedBy) : null;
    }

    // Requires fresh reports from all gateways, so that an isolated scheduler does not down every executor just before it stops.
    private bool IsOverdue(LinkedNode node)
    {
        absentSince.TryAdd(node.Process, seconds);
        return seconds - absentSince[node.Process] > patience.Absent + 2 * LinkTimeouts.SpreadOf(Roll.Nodes.Count).TotalSeconds
            && hubs.Values.All(hub => seconds - hub.HeardAt <= AnswersWithin);
    }

    private bool HasNoWarrant(LinkedNode node, TimeSpan now)
    {
        if (hubs.Values.All(hub => hub.Told.Version >= barredIn[node.Process])) unconfirmedSince.TryAdd(node.Process, now);
        return unconfirmedSince.TryGetValue(node.Process, out var since) && now - since >= lease && now - since >= node.Warrant;
    }

    private sealed record Hub(ConnectionsReport Told, Dictionary<Incarnation, Absence> Absent, long? HeardAt);
}

/// <param name="Ends">How each executor that this change removes has stopped.</param>
public sealed record RegistryStep(RegistryChange Change, ImmutableArray<Absence> Ends);
