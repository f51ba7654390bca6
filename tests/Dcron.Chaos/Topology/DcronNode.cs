namespace Dcron.Chaos.Topology;

/// <summary>A real dcrond process on a simulated machine.</summary>
internal sealed class DcronNode(Machine machine, bool schedules, ManagedProcess process, string? clockFile, bool tls)
{
    private int reserved;

    public string Name => machine.Name;

    public Machine Machine => machine;

    /// <summary>True for a node with the scheduler and api roles, false for an executor-only node.</summary>
    public bool IsScheduler => schedules;

    public ManagedProcess Process => process;

    /// <summary>The file that sets the node's clock offset, or null if the node uses the host's clock.</summary>
    public string? ClockFile => clockFile;

    public Uri Api => new($"{(tls ? "https" : "http")}://{machine.Address}:8080");

    /// <summary>Reserves the node for one fault. Returns false if another fault has reserved it.</summary>
    public bool TryReserve() => Interlocked.CompareExchange(ref reserved, 1, 0) == 0;

    public void Release() => Volatile.Write(ref reserved, 0);
}

/// <summary>The exit of a node's process.</summary>
internal sealed record NodeDeath(string Node, DateTimeOffset At, string How);

/// <summary>The lifetime of one node process.</summary>
internal sealed record NodeLife(string Node, DateTimeOffset From, DateTimeOffset To);
