namespace Dcron.Chaos.Topology;

/// <summary>Runs plain processes on addresses in 127.0.0.0/8 when network namespaces are unavailable. It supports no
/// network faults.</summary>
internal sealed class LoopbackNetwork : INetwork
{
    private static readonly string Subnet = $"127.77.{Environment.ProcessId % 250}";

    private int machines;

    /// <summary>An address for the chaos program's own listeners.</summary>
    public static string ClientAddress => $"{Subnet}.254";

    public IReadOnlySet<string> Faults { get; } = new HashSet<string>();

    public bool UsesNamespaces => false;

    public Task<Machine> AddMachineAsync(string name) => Task.FromResult(new Machine(name, $"{Subnet}.{++machines}"));

    public IEnumerable<string> WrapCommand(Machine machine, IEnumerable<string> command) => command;

    public Task<IReadOnlyList<int>> GetProcessIdsAsync(Machine machine) => Task.FromResult<IReadOnlyList<int>>([]);

    public Task<IAsyncDisposable> CutAsync(IReadOnlyCollection<(Machine From, Machine To)> pairs) =>
        throw new NotSupportedException("Loopback cannot be cut.");

    public Task<IAsyncDisposable> DropPacketsAsync(Machine machine, int percent) =>
        throw new NotSupportedException("Loopback loses nothing.");

    public Task<IAsyncDisposable> DelayTrafficAsync(Machine machine) =>
        throw new NotSupportedException("Loopback is never slow.");

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
