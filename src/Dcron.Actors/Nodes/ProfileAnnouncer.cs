using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using Dcron.Actors.Settings;

namespace Dcron.Actors.Nodes;

/// <summary>Publishes this member's <see cref="NodeProfile"/>, because Akka roles cannot change after a reload. It
/// resends the profile every second, so lost messages and late joiners need no special handling. It sends nothing until
/// a reload fails, or changes tags or agreed settings.</summary>
internal sealed class ProfileAnnouncer(TimeProvider clock) : UntypedActor
{
    private readonly Cluster cluster = Cluster.Get(Context.System);
    private readonly Reloadable<NodeProfile?> profile = ReloadedSettings.For(Context.System).Profile;
    private readonly WakeTimer timer = new(clock, Context.Self);
    private IDisposable? subscription;

    protected override void PreStart()
    {
        var self = Self;
        subscription = profile.Subscribe(_ => self.Tell(Wake.Instance, ActorRefs.NoSender));
    }

    protected override void PostStop()
    {
        subscription?.Dispose();
        timer.Dispose();
    }

    protected override void OnReceive(object message)
    {
        if (profile.Value is not { } current)
            return;
        var news = new MemberReloaded(new Incarnation(cluster.SelfUniqueAddress.Uid), current);
        var state = cluster.State;
        foreach (var member in state.Members.Except(state.Unreachable).Where(IsRecipient))
            Context
                .ActorSelection(new RootActorPath(member.Address) / "user" / ClusterPeers.NodeDirectoryName)
                .Tell(news);
        timer.WakeAt(clock.Now().AddSeconds(1));
    }

    // Scheduler nodes serve the node list, and every member compares the scheduler nodes' settings.
    private bool IsRecipient(Member member)
    {
        var involvesScheduler = member.HasRole(NodeRoles.Scheduler) || cluster.SelfRoles.Contains(NodeRoles.Scheduler);
        return NodeRoles.SupportsProfiles(member.Roles) && (involvesScheduler || member.Address == cluster.SelfAddress);
    }
}
