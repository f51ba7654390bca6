using Dcron.Actors.AkkaInternals;
using Dcron.Actors.Protocol;

namespace Dcron.Actors.Nodes;

/// <summary>Locates the actors of other nodes from the current gossip. No other type knows their paths.</summary>
public interface IPeers
{
    /// <summary>True if the peers are reached through a link instead of Akka remoting.</summary>
    bool UsesLink => false;

    /// <summary>The only peer is the planner of this node's own crontab lines.</summary>
    bool IsLocalPlannerOnly => false;

    /// <summary>Node directories of the reachable scheduler-role members, the oldest first.</summary>
    IReadOnlyList<ICanTell> GetNodeDirectories();

    /// <summary>Node directories that confirm execution leases: those of all scheduler nodes, reachable or not, lowest
    /// address first.</summary>
    IReadOnlyList<ICanTell> GetLeaseConfirmers();

    /// <summary>Node directories of scheduler nodes that are still joining.</summary>
    IReadOnlyList<ICanTell> GetJoiningLeaseConfirmers() => [];

    /// <summary>The Akka roles of every member.</summary>
    IEnumerable<IReadOnlySet<string>> GetMemberRoles() => [];

    /// <summary>History actors of the scheduler-role members, this node's own first.</summary>
    IReadOnlyList<ICanTell> GetHistoryActors();

    /// <summary>The node directory of the named member, whatever its roles. Null if there is none.</summary>
    ICanTell? FindNodeDirectory(string node);

    /// <summary>The executor of the named node. Null if there is none.</summary>
    ICanTell? FindExecutor(string node);

    /// <summary>The actor that serves the live output of the named node's executor.</summary>
    ICanTell? FindLiveOutputActor(string node);
}

/// <summary>Implements <see cref="IPeers"/> from Akka.Cluster's current state.</summary>
public sealed class ClusterPeers(ActorSystem system) : IPeers
{
    public const string NodeDirectoryName = "nodes";
    public const string HistoryName = "history";
    public const string NotifierName = "notifier";
    public const string ExecutorName = "executor";
    public const string LiveOutputName = "output";
    public const string CrashDetectorName = "crashes";
    public const string WatchdogName = "watchdog";
    public const string MembershipName = "membership";
    public const string GatewayName = "hub";

    private readonly Cluster cluster = Cluster.Get(system);

    public IReadOnlyList<ICanTell> GetNodeDirectories() =>
        [
            .. GetReachableSchedulers()
                .OrderBy(m => m, Member.AgeOrdering)
                .Select(m => SelectActor(m, NodeDirectoryName)),
        ];

    public IEnumerable<IReadOnlySet<string>> GetMemberRoles() => cluster.State.Members.Select(member => member.Roles);

    public IReadOnlyList<ICanTell> GetLeaseConfirmers() =>
        [
            .. cluster
                .State.Members.Where(IsScheduler)
                .OrderBy(m => m.Address, Member.AddressOrdering)
                .Select(m => SelectActor(m, NodeDirectoryName)),
        ];

    public IReadOnlyList<ICanTell> GetJoiningLeaseConfirmers() =>
        [
            .. cluster
                .State.Members.Where(m =>
                    m.HasRole(NodeRoles.Scheduler) && m.Status is MemberStatus.Joining or MemberStatus.WeaklyUp
                )
                .Select(m => SelectActor(m, NodeDirectoryName)),
        ];

    public IReadOnlyList<ICanTell> GetHistoryActors() =>
        [
            .. GetReachableSchedulers()
                .OrderByDescending(m => m.Address == cluster.SelfAddress)
                .ThenBy(m => m, Member.AgeOrdering)
                .Select(m => SelectActor(m, HistoryName)),
        ];

    public ICanTell? FindNodeDirectory(string node) =>
        cluster
            .State.Members.Where(m => NodeRoles.DecodeName(m.Roles) == node)
            .Select(m => SelectActor(m, NodeDirectoryName))
            .FirstOrDefault()
        ?? RouteViaGateway(node);

    public ICanTell? FindExecutor(string node) => FindExecutorActor(node, ExecutorName);

    public ICanTell? FindLiveOutputActor(string node) => FindExecutorActor(node, $"{ExecutorName}/{LiveOutputName}");

    private ICanTell? FindExecutorActor(string node, string name) =>
        cluster
            .State.Members.Where(m => m.HasRole(NodeRoles.Executor) && NodeRoles.DecodeName(m.Roles) == node)
            .Select(m => SelectActor(m, name))
            .FirstOrDefault()
        ?? RouteViaGateway(node);

    // Only a gateway knows whether a linked executor with this name exists.
    private ICanTell? RouteViaGateway(string node) =>
        cluster.State.Members.All(m => NodeRoles.DecodeName(m.Roles) != node) && GetGateways() is [var hub, ..]
            ? new ForwardingRef(system, new RootActorPath(cluster.SelfAddress) / "linked", (question, asker) =>
                hub.Tell(new AskLinked(node, question), asker)
            )
            : null;

    /// <summary>Gateways of the reachable scheduler-role members, this node's own first.</summary>
    public IReadOnlyList<ICanTell> GetGateways() =>
        [
            .. GetReachableSchedulers()
                .Where(m => NodeRoles.SupportsLinks(m.Roles))
                .OrderByDescending(m => m.Address == cluster.SelfAddress)
                .Select(m => SelectActor(m, GatewayName)),
        ];

    /// <summary>Audit actors of the reachable scheduler-role members, this node's own first.</summary>
    public IReadOnlyList<ICanTell> GetAuditActors() =>
        [
            .. GetReachableSchedulers()
                .OrderByDescending(m => m.Address == cluster.SelfAddress)
                .Select(m => SelectActor(m, Audit.AuditActor.Name)),
        ];

    /// <summary>Watchdogs of the reachable scheduler-role members.</summary>
    public IReadOnlyList<ICanTell> GetWatchdogs() =>
        [.. GetReachableSchedulers().Select(m => SelectActor(m, WatchdogName))];

    public IReadOnlyList<ICanTell> GetCrashDetectors() =>
        [.. GetReachableSchedulers().Select(m => SelectActor(m, CrashDetectorName))];

    /// <summary>Whether this node is the oldest scheduler node other than the named one, or the only one.</summary>
    public bool IsOldestSchedulerExcluding(string node)
    {
        var schedulers = GetReachableSchedulers().OrderBy(m => m, Member.AgeOrdering).ToList();
        var oldest = schedulers.FirstOrDefault(m => NodeRoles.DecodeName(m.Roles) != node)
            ?? schedulers.FirstOrDefault();
        return oldest?.UniqueAddress == cluster.SelfUniqueAddress;
    }

    /// <summary>Builds the Akka address of the node at host:port in this cluster.</summary>
    public static Address ToAkkaAddress(Address self, string hostAndPort)
    {
        var colon = hostAndPort.LastIndexOf(':');
        var host = hostAndPort[..colon];
        var port = int.Parse(hostAndPort.AsSpan(colon + 1), CultureInfo.InvariantCulture);
        return new Address(self.Protocol, self.System, host, port);
    }

    private IEnumerable<Member> GetReachableSchedulers()
    {
        var state = cluster.State;
        return state.Members.Where(m => IsScheduler(m) && !state.Unreachable.Contains(m));
    }

    private static bool IsScheduler(Member member) =>
        member.HasRole(NodeRoles.Scheduler) && member.Status is MemberStatus.Up or MemberStatus.Leaving;

    private ActorSelection SelectActor(Member member, string name) =>
        system.ActorSelection($"{new RootActorPath(member.Address)}user/{name}");
}
