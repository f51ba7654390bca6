using Dcron.Chaos.Topology;

namespace Dcron.Chaos.Failover;

/// <summary>Injects a <see cref="FailoverFault"/> into nodes, and reverts it.</summary>
internal sealed class FaultInjector(ChaosEnvironment site, EventLog events)
{
    private static readonly TimeSpan ExitTimeout = TimeSpan.FromMinutes(3);

    /// <summary>Injects the fault into all the nodes at once. Returns after it has been reverted.</summary>
    /// <param name="onInject">Called with the current time just before the fault is injected.</param>
    public Task InjectAsync(
        FailoverFault strike,
        IEnumerable<DcronNode> nodes,
        Action<DateTimeOffset> onInject,
        CancellationToken stop
    ) => Task.WhenAll(nodes.Select(n => InjectIntoNodeAsync(strike, n, onInject, stop)));

    private async Task InjectIntoNodeAsync(
        FailoverFault strike,
        DcronNode node,
        Action<DateTimeOffset> onInject,
        CancellationToken stop
    )
    {
        events.Write($"fault: {strike} of {node.Name}");
        switch (strike.Kind)
        {
            case FailoverFaultKind.Kill
            or FailoverFaultKind.KillOther
            or FailoverFaultKind.KillTwo
            or FailoverFaultKind.KillAll:
                await EndProcessAsync(node, Signal.Kill, "killed", strike.Hold, onInject, stop);
                break;
            case FailoverFaultKind.Terminate:
                await EndProcessAsync(node, Signal.Terminate, "terminated", strike.Hold, onInject, stop);
                break;
            case FailoverFaultKind.Stop:
                await PauseAsync(node, strike.Hold, onInject, stop);
                break;
            case FailoverFaultKind.Cut:
                await CutAsync(node, strike.Hold, onInject, stop);
                break;
            default:
                throw new ArgumentOutOfRangeException(nameof(strike), strike.Kind, "Unknown kind of fault.");
        }

        events.Write($"over: {strike} of {node.Name}");
    }

    private static async Task EndProcessAsync(
        DcronNode node,
        Signal signal,
        string how,
        TimeSpan hold,
        Action<DateTimeOffset> onInject,
        CancellationToken stop
    )
    {
        await using var held = await node.Process.BlockRestartAsync(how);
        onInject(TimeProvider.System.GetUtcNow());
        node.Process.Send(signal);
        try
        {
            await node.Process.WaitForExitAsync(stop).WaitAsync(ExitTimeout, TimeProvider.System, stop);
        }
        catch (TimeoutException e)
        {
            throw new ChaosException(
                $"{node.Name} has not ended {ExitTimeout.TotalMinutes} minutes after {signal}: its log says what it waits for.",
                e
            );
        }

        await Wait.ForAsync(hold, stop);
    }

    private static async Task PauseAsync(
        DcronNode node,
        TimeSpan hold,
        Action<DateTimeOffset> onInject,
        CancellationToken stop
    )
    {
        onInject(TimeProvider.System.GetUtcNow());
        node.Process.Send(Signal.Stop);
        await Wait.ForAsync(hold, stop);
        node.Process.Send(Signal.Continue);
    }

    private async Task CutAsync(DcronNode node, TimeSpan hold, Action<DateTimeOffset> onInject, CancellationToken stop)
    {
        var others = site
            .Cluster.Nodes.Select(n => n.Machine)
            .Concat(site.Store.Machines)
            .Where(m => m != node.Machine);
        onInject(TimeProvider.System.GetUtcNow());
        await using var cut = await site.Network.CutAsync([
            .. others.SelectMany(o => new[] { (node.Machine, o), (o, node.Machine) }),
        ]);
        await Wait.ForAsync(hold, stop);
    }
}
