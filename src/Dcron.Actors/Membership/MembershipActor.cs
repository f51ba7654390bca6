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

/// <summary>
/// Keeps the list of scheduler nodes that belong to the cluster, one on each scheduler node whose store is shared, at /user/membership. Looks
/// at the store each second, lets <see cref="MembershipCoordinator"/> decide by what it finds there and in gossip, and carries that out: writes the next
/// list, tells gossip who is out, joins, begins a cluster, or ends this node.
/// </summary>
internal sealed class MembershipActor : UntypedActor
{
    /// <summary>From one look to the next.</summary>
    public static readonly TimeSpan Apart = TimeSpan.FromSeconds(1);

    /// <summary>The same while something is going on.</summary>
    public static readonly TimeSpan WhenBusy = TimeSpan.FromMilliseconds(350);

    // Stores give up earlier by themselves, and then know which of their servers not to ask next.
    private static readonly TimeSpan StoreAnswersWithin = MembershipCoordinator.StoreTimeout;
    private static readonly TimeSpan SayAgainAfter = TimeSpan.FromSeconds(10);

    // A process that lives behind a firewall that refuses goes on giving leave to its own executor: its beats show it.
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

    /// <param name="keeper">Given, so that what it knows outlives this actor.</param>
    /// <param name="stableAfter">Silence that has lasted for so long counts.</param>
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
                // It may have been stored all the same: the next look tells.
                return new Written(null);
            }
        }
    }

    private void OnWritten(Written written)
    {
        keeper.NoteWritten(written.IsStored);
        LookNow();
    }

    // ---- What is to be done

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

    // The rules say it until gossip shows it.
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
        // One that is a member tells the others, if there are any who hear it.
        if (keeper.IsMember) NodeRemoval.RemoveSelf(cluster);
        else _ = NodeRemoval.ShutDownAsync(Context.System);
    }

    // ---- Others on this node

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
