using Dcron.Chaos.Checker;
using Dcron.Chaos.Operation;
using Dcron.Chaos.Topology;

namespace Dcron.Chaos.Nemesis;

/// <summary>A period in which a fault was active.</summary>
internal sealed record FaultSpan(string Kind, string Target, DateTimeOffset From, DateTimeOffset To);

/// <summary>A period in which a node's clock was shifted, with the offset.</summary>
internal sealed record ClockShift(string Node, DateTimeOffset From, DateTimeOffset To, TimeSpan By);

/// <summary>Gives faults access to the system under test, and records their activity.</summary>
internal sealed class FaultContext(Cluster cluster, IStore store, INetwork network, ApiClient api, EventLog log)
{
    /// <summary>In storm mode, faults overlap and ended processes restart immediately, as under a service
    /// manager.</summary>
    public bool IsStorm { get; init; }

    /// <summary>Caps a fault's maximum duration at 10 s in storm mode.</summary>
    public int CapDuration(int seconds) => IsStorm ? Math.Min(seconds, 10) : seconds;

    private readonly List<FaultSpan> spans = [];
    private readonly List<ClockShift> shifts = [];
    private readonly List<string> current = [];
    private readonly List<IsolationProbe> probes = [];

    /// <summary>The run's directory, where faults may keep files.</summary>
    public required string RunDirectory { get; init; }

    /// <summary>A lock that keeps the <see cref="JobFaults"/> and a pause of all jobs from overlapping, because the
    /// pause would cancel out such a fault.</summary>
    public SemaphoreSlim JobFaultLock { get; } = new(1);

    public ApiClient Api => api;

    public IReadOnlyList<IsolationProbe> Probes
    {
        get
        {
            lock (probes)
                return [.. probes];
        }
    }

    public Cluster Cluster => cluster;

    public IStore Store => store;

    public INetwork Network => network;

    public IReadOnlyList<FaultSpan> Spans
    {
        get
        {
            lock (spans)
                return [.. spans];
        }
    }

    public IReadOnlyList<ClockShift> Shifts
    {
        get
        {
            lock (shifts)
                return [.. shifts];
        }
    }

    /// <summary>The currently active faults, joined with " + ".</summary>
    public string ActiveFaults
    {
        get
        {
            lock (spans)
                return string.Join(" + ", current);
        }
    }

    public IReadOnlyList<Machine> Machines => [.. cluster.Nodes.Select(n => n.Machine), .. store.Machines];

    /// <summary>Records a fault as active until the returned object is disposed.</summary>
    public IDisposable BeginFault(string kind, string target)
    {
        var name = $"{kind} {target}";
        log.Write($"fault: {name}");
        lock (spans)
            current.Add(name);
        return new FaultScope(this, name, kind, target);
    }

    public void Log(string text) => log.Write(text);

    public void RecordProbe(IsolationProbe probe)
    {
        log.Write($"probe: {probe}");
        lock (probes)
            probes.Add(probe);
    }

    public void RecordClockShift(ClockShift shift)
    {
        lock (shifts)
            shifts.Add(shift);
    }

    /// <summary>Reserves a node that no other fault is using, preferring the active scheduler half of the time. Null if
    /// all nodes are reserved.</summary>
    public async Task<DcronNode?> ReserveNodeAsync(
        Random random,
        CancellationToken stop,
        Func<DcronNode, bool>? which = null
    )
    {
        var nodes = cluster.Nodes.Where(which ?? (_ => true)).OrderBy(_ => random.Next()).ToList();
        if (
            random.Next(2) == 0
            && await api.FindActiveSchedulerAsync(stop) is { } scheduler
            && nodes.FindIndex(n => n.Name == scheduler.Node) is var found and > 0
        )
            (nodes[0], nodes[found]) = (nodes[found], nodes[0]);
        return nodes.FirstOrDefault(n => n.TryReserve());
    }

    private void EndFault(string name, FaultSpan span)
    {
        log.Write($"over: {name}");
        lock (spans)
        {
            current.Remove(name);
            spans.Add(span);
        }
    }

    private sealed class FaultScope(FaultContext arena, string name, string kind, string target) : IDisposable
    {
        private readonly DateTimeOffset from = TimeProvider.System.GetUtcNow();

        public void Dispose() =>
            arena.EndFault(name, new FaultSpan(kind, target, from, TimeProvider.System.GetUtcNow()));
    }
}
