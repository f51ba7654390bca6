using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Dcron.Actors.Nodes;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using Dcron.Core.Membership;
using Dcron.Core.Nodes;
using Dcron.Runners.Platform;
using static Dcron.Actors.Nodes.ClusterMembers;

namespace Dcron.Actors.Membership;

/// <summary>Maintains the membership table of scheduler nodes. Runs at /user/membership on each scheduler node with a shared store. It polls the store every second, lets <see cref="MembershipCoordinator"/> decide from the table and gossip, and executes the decision: write the next table, down members, join or form a cluster, or shut this node down.</summary>
internal sealed class MembershipActor : UntypedActor
{
    public static readonly TimeSpan Apart = TimeSpan.FromSeconds(1);

    public static readonly TimeSpan WhenBusy = TimeSpan.FromMilliseconds(350);

    // The stores' own timeouts are shorter, so that they learn which of their servers to avoid next.
    private static readonly TimeSpan StoreAnswersWithin = MembershipCoordinator.StoreTimeout;
    private static readonly TimeSpan SayAgainAfter = TimeSpan.FromSeconds(10);

    // A refused port is not enough: a live process behind a rejecting firewall still confirms its own executor's lease. Its heartbeats must also stop for this long.
    private static readonly TimeSpan DeadAfter = TimeSpan.FromSeconds(1.5);

    private readonly Cluster cluster = Cluster.Get(Context.System);
    private readonly ILoggingAdapter log = Context.GetLogger();
    private readonly ListedNode self;
    private readonly MembershipCoordinator keeper;
    private readonly IMemberStore store;
    private readonly MembershipEffects effects;
    private readonly TimeProvider clock;
    private readonly IBootClock boot;
    private readonly WakeTimer timer;
    private readonly GossipReader gossip;
    private readonly Dictionary<Incarnation, (TimeSpan Since, DateTimeOffset? StoppedBy)> refusing = [];
    private readonly HashSet<Incarnation> takenOut = [];
    private readonly List<(IActorRef Asker, TimeSpan At)> askers = [];
    private IActorRef? leaver;
    private long beats;
    private bool isLooking;
    private bool lookAgain;
    private bool isAway;
    private bool hasBegun;
    private bool hasEnded;
    private bool? rules;
    private long told;
    private TimeSpan saidAt;

    /// <param name="keeper">Passed in, so that its state survives a restart of this actor.</param>
    /// <param name="stableAfter">How long a member must be unreachable before it counts as lost.</param>
    public MembershipActor(
        ListedNode self, MembershipCoordinator keeper, IMemberStore store, MembershipEffects effects, TimeSpan stableAfter, TimeProvider clock, IBootClock boot)
    {
        (this.self, this.keeper, this.store, this.effects, this.clock, this.boot) = (self, keeper, store, effects, clock, boot);
        gossip = new GossipReader(cluster, stableAfter);
        timer = new WakeTimer(clock, Self);
        saidAt = Now;
    }

    private TimeSpan Now => TimeSpan.FromMilliseconds(boot.Milliseconds);

    protected override void PreStart()
    {
        cluster.Subscribe(Self, ClusterEvent.SubscriptionInitialStateMode.InitialStateAsEvents, typeof(ClusterEvent.IClusterDomainEvent));
        Context.System.EventStream.Subscribe(Self, typeof(Refuses));
        timer.At(clock.Now());
    }

    protected override void PostStop()
    {
        cluster.Unsubscribe(Self);
        Context.System.EventStream.Unsubscribe(Self);
        timer.Dispose();
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Wake: Look(); break;
            case Looked m: OnLooked(m); break;
            case Written m: OnWritten(m); break;
            case RevocationsRead m: keeper.NoteRevocations(m.Revoked, Now); Step(); break;
            case ClusterEvent.IMemberEvent: Step(); break;
            case ClusterEvent.IClusterDomainEvent m: gossip.Note(m, Now); break;
            case Refuses m: OnRefusal(m); break;
            case Confirming m: Sender.Tell(m.Pulse with { Word = keeper.WordOn(m.Pulse.To, Now) }); break;
            case AskMembership m: Answer(m); break;
            case AskBelongs: askers.Add((Sender, Now)); LookNow(); break;
            case RemovalRequested m: keeper.RemoveMembers(m.Nodes, m.Why); LookNow(); break;
            case Deregister: OnLeft(); break;
            default: Unhandled(message); break;
        }
    }

    // ---- The store

    private void LookNow()
    {
        lookAgain = true;
        if (!isLooking) Look();
    }

    private void Look()
    {
        if (isLooking || hasEnded) return;
        (isLooking, lookAgain) = (true, false);
        var own = new ListBeat(self, ++beats, keeper.IsMember);
        _ = AskAsync(own).PipeTo(Self);

        async Task<Looked> AskAsync(ListBeat beat)
        {
            var asked = Now;
            try
            {
                using var patience = new CancellationTokenSource(StoreAnswersWithin, clock);
                var stored = await store.LookAsync(beat, patience.Token).WaitAsync(StoreAnswersWithin, clock);
                return new Looked(new MembershipObservation(stored.List, stored.Beats, asked, Now - asked, stored.IsNew, stored.OwnBeats), null);
            }
            catch (Exception e)
            {
                return new Looked(null, e);
            }
        }
    }

    private void OnLooked(Looked looked)
    {
        isLooking = false;
        if (looked.Look?.Took > MembershipCoordinator.StoreTimeout)
        {
            lookAgain = true;
        }
        else if (looked.Look is { } look)
        {
            if (isAway) log.Info("The membership table in {0} is readable again.", store.Where);
            isAway = false;
            keeper.Note(look);
            Step();
            CertifyDeaths();
            Reply(look);
        }
        else if (!isAway)
        {
            isAway = true;
            log.Warning("Cannot read the membership table in {0}, so no nodes will be downed: {1}", store.Where, looked.Cause!.Message);
        }

        if (lookAgain) Look();
        else timer.At(clock.Now() + (keeper.IsBusy || refusing.Count > 0 || cluster.State.Unreachable.Count > 0 ? WhenBusy : Apart));
    }

    private void Write(MembershipStep.Write step)
    {
        _ = AskAsync().PipeTo(Self);

        async Task<Written> AskAsync()
        {
            try
            {
                using var patience = new CancellationTokenSource(StoreAnswersWithin, clock);
                return new Written(await store.TryReplaceAsync(step.Next, step.Forgotten, patience.Token).WaitAsync(StoreAnswersWithin, clock));
            }
            catch (Exception)
            {
                // The write may still have succeeded. The next poll will show.
                return new Written(null);
            }
        }
    }

    private void OnWritten(Written written)
    {
        keeper.NoteWritten(written.IsStored);
        LookNow();
    }

    // ---- Executing decisions

    private void Step()
    {
        if (hasEnded) return;
        keeper.Note(leaver is null ? gossip.Read(Now) : GossipView.None, Now);
        foreach (var step in keeper.Decide(Now, clock.Now()))
        {
            switch (step)
            {
                case MembershipStep.Write x: Write(x); break;
                case MembershipStep.RemoveMembers x: RemoveMembers(x); break;
                case MembershipStep.Join x: Join(x); break;
                case MembershipStep.Begin x: Begin(x.Why); break;
                case MembershipStep.ReadRevocations: _ = effects.ReadRevocationsAsync().PipeTo(Self, success: read => new RevocationsRead(read)); break;
                case MembershipStep.End x: End(x); break;
                default: throw new InvalidOperationException($"Unknown step {step.GetType().Name}.");
            }
        }

        Tell();
        SayIfAlone();
    }

    private void RemoveMembers(MembershipStep.RemoveMembers step)
    {
        foreach (var member in cluster.State.Members.Where(m => m.Status != MemberStatus.Down && step.Nodes.Any(n => n.Process == ProcessOf(m))))
        {
            if (takenOut.Add(ProcessOf(member))) log.Warning("Node {0} was downed: {1}.", NameOf(member), step.Why);
            NodeRemoval.Remove(cluster, member, hasCrashed: refusing.ContainsKey(ProcessOf(member)));
        }
    }

    private void Join(MembershipStep.Join step)
    {
        log.Info("Joining the existing cluster at {0}.", string.Join(", ", step.Addresses));
        cluster.JoinSeedNodes([.. step.Addresses.Select(AddressAt)]);
    }

    // The coordinator repeats this step until gossip shows the new cluster.
    private void Begin(string why)
    {
        if (hasBegun) return;
        hasBegun = true;
        log.Info("Forming a new cluster because {0}.", why);
        cluster.Join(cluster.SelfAddress);
    }

    private void End(MembershipStep.End step)
    {
        hasEnded = true;
        log.Error("This node is shutting down: {0}.", step.Why);
        if (step.StoreRolledBack) effects.RecordRollback();
        ShutdownCause.Of(Context.System).Reason = step.Why;
        // A member downs itself through gossip, which informs any reachable members.
        if (keeper.IsMember) NodeRemoval.RemoveSelf(cluster);
        else _ = NodeRemoval.ShutDownAsync(Context.System);
    }

    // ---- Other actors on this node

    private void Tell()
    {
        if (rules != keeper.Rules) Context.System.EventStream.Publish(new MembershipMode((rules = keeper.Rules).Value));
        if (keeper.List is not { } list || list.Number == told) return;
        told = list.Number;
        Context.System.EventStream.Publish(list);
    }

    private void Reply(MembershipObservation look)
    {
        if (hasEnded || (keeper.List is { } list && !list.Has(self.Process))) return;
        foreach (var (asker, _) in askers.Where(a => a.At <= look.StartedAt)) asker.Tell(new Belongs(keeper.List));
        askers.RemoveAll(a => a.At <= look.StartedAt);
    }

    private void OnRefusal(Refuses refusal)
    {
        refusing.TryAdd(refusal.Node, (Now, refusal.StoppedBy));
        keeper.NoteRefusal(refusal.Node, refusal.IsCertain, Now);
        LookNow();
    }

    private void CertifyDeaths()
    {
        foreach (var (process, refusal) in refusing)
        {
            if (keeper.StandsStill(process, refusal.Since, DeadAfter)) CrashDetector.Tell(new NodeDied(process, refusal.StoppedBy));
            else if (Now - refusal.Since < SayAgainAfter) continue;
            refusing.Remove(process);
        }
    }

    private void Answer(AskMembership asked)
    {
        if (!keeper.IsMember || hasEnded || keeper.List is not { } list || !list.Has(self.Process)) return;
        Sender.Tell(new MembershipSaid(cluster.State.Members.Any(m => ProcessOf(m) == asked.From)));
    }

    private void OnLeft()
    {
        leaver = Sender;
        keeper.HasLeft();
        LookNow();
    }

    private void SayIfAlone()
    {
        if (leaver is not null && keeper.List?.Has(self.Process) != true) leaver.Tell(new Deregistered());
        if (keeper.IsMember || leaver is not null || Now - saidAt < SayAgainAfter) return;
        saidAt = Now;
        var listed = string.Join(", ", (keeper.List?.Members ?? []).Select(m => m.Name));
        log.Info("Looking for the cluster in the membership table in {0}, which lists {1}.", store.Where, listed.Length == 0 ? "no nodes" : listed);
    }

    private static ActorSelection CrashDetector => Context.ActorSelection($"/user/{ClusterPeers.CrashDetectorName}");

    private Address AddressAt(string hostAndPort) => ClusterPeers.AddressAt(cluster.SelfAddress, hostAndPort);

    private sealed record Looked(MembershipObservation? Look, Exception? Cause);

    private sealed record Written(bool? IsStored);

    private sealed record RevocationsRead(RevokedNodes? Revoked);
}
