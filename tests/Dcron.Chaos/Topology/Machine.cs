namespace Dcron.Chaos.Topology;

/// <summary>A simulated host with its own IP address.</summary>
internal sealed record Machine(string Name, string Address);

/// <summary>The machines of a run and the network between them.</summary>
internal interface INetwork : IAsyncDisposable
{
    /// <summary>The supported network fault types: cut (partition), lose (packet loss) or slow (delay).</summary>
    IReadOnlySet<string> Faults { get; }

    /// <summary>Whether the machines have non-loopback addresses.</summary>
    bool UsesNamespaces { get; }

    Task<Machine> AddMachineAsync(string name);

    /// <summary>Wraps <paramref name="command"/> so that it runs on the machine, without an extra process.</summary>
    IEnumerable<string> WrapCommand(Machine machine, IEnumerable<string> command);

    /// <summary>Returns the IDs of the processes on the machine, or none if they cannot be determined.</summary>
    Task<IReadOnlyList<int>> GetProcessIdsAsync(Machine machine);

    /// <summary>Drops traffic from the first to the second machine of each pair, until the returned object is
    /// disposed.</summary>
    Task<IAsyncDisposable> CutAsync(IReadOnlyCollection<(Machine From, Machine To)> pairs);

    /// <summary>Drops a percentage of the packets sent to the machine, until the returned object is disposed.</summary>
    Task<IAsyncDisposable> DropPacketsAsync(Machine machine, int percent);

    /// <summary>Delays the machine's outgoing traffic, until the returned object is disposed.</summary>
    Task<IAsyncDisposable> DelayTrafficAsync(Machine machine);
}

/// <summary>Runs an action that reverts a change when disposed.</summary>
internal sealed class Undo(Func<Task> action) : IAsyncDisposable
{
    public async ValueTask DisposeAsync() => await action();
}
