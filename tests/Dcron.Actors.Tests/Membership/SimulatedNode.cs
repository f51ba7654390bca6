using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using Dcron.Actors.AkkaInternals;
using Dcron.Actors.Executor;
using Dcron.Actors.Membership;
using Dcron.Actors.Nodes;
using Dcron.Core.Membership;
using Dcron.Core.Nodes;

namespace Dcron.Actors.Tests.Membership;

/// <summary>One node process: its gossip state, the real membership coordinator and execution lease, and a minimal model of the scheduler.</summary>
internal sealed class SimulatedNode(SimulatedWorld world, string name, int host, bool schedules, Incarnation process)
{
    private readonly ExecutionLease lease = new(SimulatedWorld.Warrant, world);
    private readonly Dictionary<Incarnation, TimeSpan> heard = [];
    private readonly Dictionary<Incarnation, TimeSpan> metAt = [];
    private readonly ReachabilityTracker hearing = new();
    private readonly SortedDictionary<long, Standing> members = [];
    private Dictionary<Incarnation, Standing>? view;
    private TimeSpan nextLook;
    private TimeSpan nextAsk;
    private long beat;
    private TimeSpan? strangerSince;
    private UnreachableTracker? silence;
    private bool isLooking;
    private int ids;

    public ListedNode Self { get; } = new(process, name, $"host{host}:4053");

    public int Host => host;
    public bool Schedules => schedules;
    public bool IsAlive { get; set; } = true;

    /// <summary>Since when the node has been running with uninterrupted store access.</summary>
    public TimeSpan AbleSince { get; set; }

    /// <summary>True while the node is trying to begin a term.</summary>
    public bool IsBeginning { get; set; }

    public TimeSpan StoppedUntil { get; set; }
    public bool IsRunning => IsAlive && world.Now >= StoppedUntil;
    public bool IsMember => View.ContainsKey(process);
    public MembershipCoordinator? Keeper { get; private set; }

    /// <summary>The status of each known process, including removed ones. A status only advances.</summary>
    public IReadOnlyDictionary<long, Standing> Members => members;

    /// <summary>The members that have not been removed.</summary>
    public IReadOnlyDictionary<Incarnation, Standing> View => view ??= members.Where(m => m.Value < Standing.Removed).ToDictionary(m => new Incarnation(m.Key), m => m.Value);

    /// <summary>Null if the node is not the active scheduler.</summary>
    public Term? Term { get; set; }

    public bool HasWarrant => lease.IsValid;

    /// <summary>True if the node ever held a lease, so it may have been given work.</summary>
    public bool HadWarrant { get; private set; }

    public void Start()
    {
        if (schedules) Keeper = new MembershipCoordinator(Self, "sim", world.Seeds, () =>
            $"{process}-{++ids}") { ChecksRevocations = world.ChecksRevocations(host) };
    }

    public void Set(long member, Standing standing)
    {
        members[member] = standing;
        view = null;
    }

    public void Hear(SimulatedNode other) => heard[other.Self.Process] = world.Now;

    public TimeSpan HeardAt(Incarnation other) => heard.GetValueOrDefault(other, TimeSpan.MinValue);

    public void Meet(Incarnation other) => heard.TryAdd(other, world.Now);

    /// <summary>Members that have been silent for longer than the failure detector's timeout.</summary>
    public IEnumerable<Incarnation> Unheard() =>
        View.Keys.Where(m => m != process && View[m] != Standing.Down && heard.TryGetValue(m, out var at) && world.Now - at > world.DetectedAfter(process, m));

    public void Live()
    {
        if (IsMember) NoteComplaints();
        if (schedules)
        {
            Keeper!.Note(Gossip(), world.Now);
            if (world.Now >= nextLook && !isLooking) Look();
            world.Carry(this, Keeper.Decide(world.Now, world.Clock));
        }
        else if (!IsMember)
        {
            world.JoinByAsking(this);
        }

        if (IsMember && world.Now >= nextAsk) AskForWarrant();
    }

    public void LookAgain() => nextLook = world.Now;

    private void Look()
    {
        nextLook = world.Now + (Keeper!.IsBusy || !hearing.IsGood ? MembershipActor.WhenBusy : MembershipActor.Apart);
        var (asked, own) = (world.Now, new ListBeat(Self, ++beat, IsMember));
        isLooking = true;
        world.AskStore(this, store => store.Look(own), (answer, took) =>
        {
            isLooking = false;
            Keeper!.Note(new MembershipObservation(answer.List, answer.Beats, asked, took, !world.Store.HasTerms));
        }, () => isLooking = false);
    }

    private void AskForWarrant()
    {
        nextAsk = world.Now + SimulatedWorld.Second;
        var voters = View.Where(m => m.Value is Standing.Up && world.SchedulesOf(m.Key)).Select(m => AddressOf(m.Key)).ToList();
        var coming = View.Where(m => m.Value is Standing.Joining && world.SchedulesOf(m.Key)).Select(m => AddressOf(m.Key)).ToList();
        var stamp = lease.Ask(voters, coming);
        var isStranger = false;
        foreach (var scheduler in View.Where(m => m.Value != Standing.Down && world.SchedulesOf(m.Key)).Select(m => m.Key))
        {
            world.Ask(this, scheduler, other =>
            {
                if (other.View.TryGetValue(process, out var standing) && standing == Standing.Up)
                {
                    var word = other.Keeper!.WordOn(process, world.Now);
                    return () =>
                    {
                        lease.Confirm(AddressOf(scheduler), stamp, word);
                        HadWarrant |= lease.IsValid;
                    };
                }

                return () => { };
            });
        }

        // Detect eviction: the processes that replaced this executor's schedulers do not know it.
        if (!schedules) isStranger = world.IsStranger(this);
        strangerSince = isStranger ? strangerSince ?? world.Now : null;
        if (strangerSince is { } since && world.Now - since > EvictionDetector.Patience * SimulatedWorld.Second) world.End(this, "a stranger here");
    }

    private void NoteComplaints() => hearing.Note([.. world.ComplaintsKnownTo(this).Select(Complaint)], world.Now);

    private GossipView Gossip()
    {
        if (!IsMember) return GossipView.None;
        var view = View;
        ImmutableArray<SeenNode> nodes = [.. view.Select(m => new SeenNode(world.NodeOf(m.Key), world.SchedulesOf(m.Key), true, m.Value switch
        {
            Standing.Joining => SeenStatus.Joining,
            Standing.Up => SeenStatus.Up,
            _ => SeenStatus.Down,
        }))];
        var voters = view.Where(m => m.Value != Standing.Down).Select(m => new Voter(UniqueOf(m.Key), world.SchedulesOf(m.Key), m.Value == Standing.Up) { Listens = Listens(m.Key) }).OrderBy(v => v.Id.Address.Host, StringComparer.Ordinal).ToList();
        var oldest = view.Where(m => m.Value != Standing.Joining && world.SchedulesOf(m.Key)).OrderBy(m => m.Key.Value).Select(m => UniqueOf(m.Key));
        silence ??= new UnreachableTracker(UniqueOf(process), hearing, SimulatedWorld.StableAfter, watchers: 9);
        return new GossipView(nodes, silence.Of(voters, oldest.FirstOrDefault(), world.Now)) { Unheard = silence.Unheard };
    }

    private Unheard Complaint((Incarnation By, Incarnation Of) unheard) => new(UniqueOf(unheard.By), UniqueOf(unheard.Of));

    private bool Listens(Incarnation member)
    {
        var isFirst = metAt.Count == 0;
        foreach (var known in View.Keys) metAt.TryAdd(known, isFirst && known != process ? TimeSpan.MinValue / 2 : world.Now);
        return world.Now - metAt[member] > 2 * SimulatedWorld.StableAfter;
    }

    private UniqueAddress UniqueOf(Incarnation other) => new(AddressOf(other), (int)other.Value);

    private Address AddressOf(Incarnation other) => new("akka.tcp", "dcron", $"host{world.HostOf(other)}", 4053);
}

internal enum Standing
{
    Joining = 1,
    Up = 2,
    Down = 3,
    Removed = 4,
}

/// <summary>A scheduler's term, with the time from which each lost executor's work may be reassigned.</summary>
internal sealed record Term(long Number, TimeSpan Since)
{
    public Dictionary<Incarnation, TimeSpan> GivesUp { get; } = [];
}
