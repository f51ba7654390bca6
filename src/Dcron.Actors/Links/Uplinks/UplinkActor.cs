using System.Collections.Immutable;
using Akka;
using Akka.Actor;
using Akka.Event;
using Dcron.Actors.Executor;
using Dcron.Actors.Nodes;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using Dcron.Actors.Remoting;
using Dcron.Core.Executor;
using Dcron.Core.Links;
using Dcron.Core.Trust;

namespace Dcron.Actors.Links.Uplinks;

/// <summary>The executor's side of a link. It keeps a connection to every scheduler node and passes incoming messages to the executor. It holds the process's ticket, so the node shuts down if this actor crashes.</summary>
internal sealed class UplinkActor : UntypedActor
{
    private const int WarnEverySeconds = 30;

    /// <summary>After this many hang-ups without a greeting, the node shuts down, because the cluster may have rolled back to a release without links.</summary>
    private const int MaxHangUps = 60;

    private readonly ILoggingAdapter log = Context.GetLogger();
    private readonly LinkTimeouts patience = LinkDefaults.TimeoutsOf(Context.System);
    private readonly Dictionary<string, GatewayEndpoint> hubs = [];
    private readonly GatewayViews views = new();
    private readonly CancellationTokenSource stop = new();
    private readonly ClusterContact contact;
    private readonly Uplink uplink;
    private readonly TimeProvider clock;
    private readonly WakeTimer everySecond;
    private LinkCall call;
    private ImmutableArray<string> hearsay = [];
    private (GatewayEndpoint? By, long Term, long Session) hello;
    private (IActorRef? Asker, long Version) trustWanted;
    private int secondsAlone;
    private int hangUps;
    private bool isOut;

    public UplinkActor(ClusterContact contact, LinkCall call, Uplink uplink, TimeProvider clock)
    {
        (this.contact, this.call, this.uplink, this.clock) = (contact, call, uplink, clock);
        everySecond = new WakeTimer(clock, Self);
    }

    protected override void PreStart() => Tick();

    protected override void PostRestart(Exception reason) => End($"its link failed: {reason.Message}");

    protected override void PostStop()
    {
        stop.Cancel();
        everySecond.Dispose();
        foreach (var hub in hubs.Values) hub.Line?.Dispose();
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Heard m: if (m.Hub.Line == m.Line) OnHeard(m.Hub, m.Message, m.Lane); break;
            case Broken m: if (m.Hub.Line == m.Line) Close(m.Hub, m.Why); break;
            case Wake: Tick(); break;
            case Dial m: OnDialled(hubs[m.Address], m); break;
            case TrustReport m: trustWanted = (Sender, m.Version); hello.By?.Hub.Tell(m); break;
            case LinkShutdown m: Leave(m); break;
            default: Unhandled(message); break;
        }
    }

    private void Tick()
    {
        if (isOut) return;
        foreach (var hub in hubs.Values) hub.Line?.Tick(patience.Broken);
        DialMissing();
        secondsAlone = hubs.Values.Any(hub => hub.IsAdmitted) ? 0 : secondsAlone + 1;
        if (secondsAlone % WarnEverySeconds == patience.Broken % WarnEverySeconds && secondsAlone > 0)
            log.Warning("Not connected to any scheduler node; retrying. {0}. {1}", string.Join("; ", hubs.Values.Select(TroubleOf)), LinkDefaults.MovedAdvice);
        everySecond.At(clock.Now().AddSeconds(1));

        static string TroubleOf(GatewayEndpoint hub) =>
            $"{hub.Address}: {(hub.Line is null ? hub.Trouble?.TrimEnd('.') ?? "no response" : "it is waiting for the scheduler")}";
    }

    private void DialMissing()
    {
        HashSet<string> wanted = [.. views.Hubs, .. views.Coming, .. hubs.Values.Any(hub => hub.Line is not null) ? [] : contact.FindSeeds().Concat(hearsay)];
        foreach (var (address, hub) in hubs)
            if (hub is { Line: null, IsDialled: false } && !wanted.Contains(address)) hubs.Remove(address);
        foreach (var hub in wanted.Select(HubAt).Where(hub => hub is { Line: null, IsDialled: false }))
        {
            hub.IsDialled = true;
            // A new node connects immediately. Reconnects are jittered, because all executors lost the connection together.
            _ = DialAsync(hub.Address, call.Node.Ticket == 0 ? TimeSpan.Zero : views.Spread * Random.Shared.NextDouble(), stop.Token).PipeTo(Self);
        }
    }

    private async Task<Dial> DialAsync(string address, TimeSpan after, CancellationToken cancel)
    {
        await Task.Delay(after, clock, cancel).ConfigureAwait(ConfigureAwaitOptions.ForceYielding | ConfigureAwaitOptions.SuppressThrowing);
        return await Dial.ToAsync(address, contact.Trust, clock, cancel);
    }

    private GatewayEndpoint HubAt(string address) =>
        hubs.TryGetValue(address, out var hub) ? hub : hubs[address] = new GatewayEndpoint(Context.System, address);

    private void OnDialled(GatewayEndpoint hub, Dial dial)
    {
        hub.IsDialled = false;
        if (dial is Dial.Failed failed)
        {
            hub.Trouble = failed.Why;
            if (failed.HungUp && secondsAlone > 0 && call.Node.Ticket != 0 && ++hangUps == MaxHangUps) End("no scheduler node accepts its link any more");
        }

        if (dial is not Dial.Answered { Line: var line, View: var view }) return;
        (hangUps, hearsay) = (0, view.Hubs);
        // A seed may be an alias or a load balancer. Use only a node's own address, so that it counts once.
        if (isOut || view.Self != hub.Address)
        {
            hub.Trouble = $"its advertised address is {view.Self}";
            line.Dispose();
            return;
        }

        var actor = Self;
        line.Pace = PulsePace.SecondsFor(call.Node.Warrant);
        line.Send(call);
        hub.Line = line;
        _ = Task.Run(() => ListenAsync(hub, line, actor));
        OnView(hub, view);
    }

    private async Task ListenAsync(GatewayEndpoint hub, LinkConnection line, IActorRef actor)
    {
        NodeCredentials? checkedBy = null;
        try
        {
            while (true)
            {
                var (message, lane) = await line.ReadAsync();
                if (contact.Trust?.Present is { } present && !ReferenceEquals(present, checkedBy))
                    checkedBy = line.Peer.Tls!.IsTrusted ? present : throw new InvalidDataException("its certificate is no longer trusted");
                // Apply it before the next read, because the connection ends if it revokes this node.
                if (message is ClusterTrust told) uplink.Follow(told);
                actor.Tell(new Heard(hub, line, message, lane), ActorRefs.NoSender);
            }
        }
        catch (Exception e)
        {
            line.Dispose();
            actor.Tell(new Broken(hub, line, e is InvalidDataException ? e.Message : "the connection was lost"), ActorRefs.NoSender);
        }
    }

    private void OnHeard(GatewayEndpoint hub, object message, Lane lane)
    {
        switch (message)
        {
            case GatewayView m: OnView(hub, m); break;
            case LinkAdmitted m: OnAdmitted(hub, m.Ticket); break;
            case LinkRefused { IsFinal: true } m: End(m.Why); break;
            case LinkRefused m: Close(hub, $"it rejected this node: {m.Why}"); break;
            case ClusterTrust m: if (m.Version > trustWanted.Version) trustWanted.Asker?.Tell(m); break;
            case Hello m: OnHello(hub, m); break;
            case OrderBatch when hub != hello.By: break; // Superseded by a hello through another gateway.
            case AskOutput: Context.ActorSelection(uplink.Executor.Path / LiveOutputActor.Name).Tell(message, hub.On(lane)); break;
            case LeaveCluster m: OnLeave(m, hub.On(lane)); break;
            default: uplink.Executor.Tell(message, hub.On(lane)); break;
        }
    }

    private void OnView(GatewayEndpoint hub, GatewayView view)
    {
        const string membersOnly = "a scheduler node does not accept links (it may run an earlier release)";
        if (view.Offer == LinkOffer.Later) Close(hub, "it is not currently in a cluster");
        else if (view.Offer == LinkOffer.MembersOnly) End(membersOnly);
        else
        {
            views.Note(view);
            var isNews = views.Hubs.Concat(views.Coming).Any(address => !hubs.ContainsKey(address));
            SetPeers();
            if (isNews) DialMissing();
        }
    }

    private void OnAdmitted(GatewayEndpoint hub, long ticket)
    {
        // A different ticket means that the node was downed in between, so its attempts may have run elsewhere.
        if (call.Node.Ticket != 0 && call.Node.Ticket != ticket)
        {
            End("it was removed from the cluster");
            return;
        }

        if (secondsAlone >= patience.Broken) log.Info("Connected to scheduler node {0}.", hub.Address);
        (call, hub.IsAdmitted, secondsAlone) = (call with { Node = call.Node with { Ticket = ticket } }, true, 0);
        SetPeers();
    }

    // Each session uses one gateway, so that its orders arrive in sequence.
    private void OnHello(GatewayEndpoint hub, Hello said)
    {
        if ((said.Term, said.Session).CompareTo((hello.Term, hello.Session)) < 0) return;
        (hello, call) = ((hub, said.Term, said.Session), call with { Term = said.Term });
        uplink.Executor.Tell(said, hub.On(Lane.Scheduler));
        uplink.Ready();
    }

    private void SetPeers()
    {
        // The hash spreads executors over the history nodes.
        var histories = hubs.Values.Where(hub => hub.IsAdmitted).OrderBy(hub => StableHash.Of($"{hub.Address} {call.Node.Name}"));
        uplink.Peers.Set([.. views.Hubs.Select(a => HubAt(a).Hub)], [.. views.Coming.Select(a => HubAt(a).Hub)], [.. histories.Select(hub => hub.History)]);
    }

    private void Close(GatewayEndpoint hub, string why)
    {
        hub.Line?.Dispose();
        (hub.Line, hub.IsAdmitted, hub.Trouble) = (null, false, why);
        views.Closed(hub.Address);
        SetPeers();
    }

    private void OnLeave(LeaveCluster asked, IActorRef asker)
    {
        log.Info("Leaving the cluster: {0}.", asked.Why);
        asker.Tell(new Departing());
        uplink.End(asked.Rejoin ? Rejoining.Instance : CoordinatedShutdown.ClusterLeavingReason.Instance);
    }

    private void Leave(LinkShutdown farewell)
    {
        isOut = true;
        var open = hubs.Values.Select(hub => hub.Line).OfType<LinkConnection>().ToList();
        foreach (var line in open) line.Send(farewell);
        _ = Task.WhenAll(open.Select(line => line.CloseAsync(clock))).PipeTo(Sender, success: () => Done.Instance);
    }

    private void End(string why)
    {
        if (isOut) return;
        isOut = true;
        log.Error("This node is shutting down: {0}.", why);
        foreach (var hub in hubs.Values.ToList()) Close(hub, why);
        uplink.End(CoordinatedShutdown.ClusterDowningReason.Instance);
    }

    private sealed record Heard(GatewayEndpoint Hub, LinkConnection Line, object Message, Lane Lane);

    private sealed record Broken(GatewayEndpoint Hub, LinkConnection Line, string Why);
}

/// <summary>The executor and callbacks that a link serves.</summary>
/// <param name="Ready">Called when a scheduler connects.</param>
/// <param name="End">Shuts the node down.</param>
/// <param name="Follow">Applies a trust update. It may write files.</param>
internal sealed record Uplink(IActorRef Executor, LinkedPeers Peers, Action Ready, Action<CoordinatedShutdown.Reason> End, Action<ClusterTrust> Follow);
