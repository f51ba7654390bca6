using Dcron.Chaos.Topology;

namespace Dcron.Chaos.Nemesis;

internal static class NodeFaults
{
    private static readonly TimeSpan ExitTimeout = TimeSpan.FromMinutes(3);

    /// <summary>kill -9 of the node's process group. Its shims and their commands keep running.</summary>
    public static Task KillAsync(FaultContext arena, Random random, CancellationToken stop) =>
        WithNodeAsync(arena, random, stop, "kill", async node =>
        {
            await using var held = await node.Process.BlockRestartAsync("killed");
            node.Process.Send(Signal.Kill);
            await StayDownAsync(arena, random, 20, stop);
        });

    /// <summary>Simulates a machine crash by killing every process on it.</summary>
    public static Task CrashAsync(FaultContext arena, Random random, CancellationToken stop) =>
        WithNodeAsync(arena, random, stop, "crash", async node =>
        {
            await using var held = await node.Process.BlockRestartAsync("crashed with all it ran");
            node.Process.Send(Signal.Kill);
            // Repeat until no process is left, because a shim may start a command between the listing of the processes
            // and the kill.
            await Wait.UntilAsync(
                $"all processes of {node.Name} have ended",
                ExitTimeout,
                async () =>
                {
                    var processes = await arena.Network.GetProcessIdsAsync(node.Machine);
                    foreach (var process in processes)
                        Tool.Signal(process, Signal.Kill);
                    return processes.Count == 0;
                },
                CancellationToken.None
            );
            await StayDownAsync(arena, random, 20, stop);
        });

    public static Task StopAsync(FaultContext arena, Random random, CancellationToken stop) =>
        WithNodeAsync(arena, random, stop, "stop", async node =>
        {
            node.Process.Send(Signal.Stop);
            await Faults.WaitRandomAsync(random, 1, arena.CapDuration(30), stop);
            node.Process.Send(Signal.Continue);
        });

    /// <summary>SIGTERM: the node returns its armed attempts, waits for running ones and leaves the cluster.</summary>
    public static Task TerminateAsync(FaultContext arena, Random random, CancellationToken stop) =>
        WithNodeAsync(arena, random, stop, "term", node =>
            SignalAndWaitForExitAsync(arena, node, Signal.Terminate, random, 15, stop)
        );

    /// <summary>SIGUSR2, as systemctl restart sends it: the node exits, and leaves its commands to its
    /// successor.</summary>
    public static Task RestartAsync(FaultContext arena, Random random, CancellationToken stop) =>
        WithNodeAsync(arena, random, stop, "restart", node =>
            SignalAndWaitForExitAsync(arena, node, Signal.User2, random, 1, stop)
        );

    /// <summary>Sends SIGTERM to one node after another, as in a rolling upgrade.</summary>
    public static async Task RollAsync(FaultContext arena, Random random, CancellationToken stop)
    {
        foreach (var node in arena.Cluster.Nodes.OrderBy(_ => random.Next()).Take(4))
        {
            if (stop.IsCancellationRequested || !node.TryReserve())
                continue;
            try
            {
                using var span = arena.BeginFault("roll", node.Name);
                await SignalAndWaitForExitAsync(arena, node, Signal.Terminate, random, 1, stop);
                await Wait.ForAsync(TimeSpan.FromSeconds(5), stop);
            }
            finally
            {
                node.Release();
            }
        }
    }

    private static async Task SignalAndWaitForExitAsync(
        FaultContext arena,
        DcronNode node,
        Signal signal,
        Random random,
        int most,
        CancellationToken stop
    )
    {
        var (how, name) = signal == Signal.User2 ? ("restarted", "SIGUSR2") : ("terminated", "SIGTERM");
        await using var held = await node.Process.BlockRestartAsync(how);
        node.Process.Send(signal);
        try
        {
            await node.Process.WaitForExitAsync(CancellationToken.None).WaitAsync(ExitTimeout, TimeProvider.System);
        }
        catch (TimeoutException)
        {
            // Escalate to SIGKILL, as a service manager does.
            arena.Log($"{node.Name} has not ended {ExitTimeout.TotalMinutes} minutes after {name}, and is killed");
            node.Process.Send(Signal.Kill);
        }

        await StayDownAsync(arena, random, most, stop);
    }

    private static Task StayDownAsync(FaultContext arena, Random random, int most, CancellationToken stop) =>
        arena.IsStorm ? Task.CompletedTask : Faults.WaitRandomAsync(random, 0, most, stop);

    private static async Task WithNodeAsync(
        FaultContext arena,
        Random random,
        CancellationToken stop,
        string kind,
        Func<DcronNode, Task> strike
    )
    {
        if (await arena.ReserveNodeAsync(random, stop) is not { } node)
            return;
        try
        {
            using var span = arena.BeginFault(kind, node.Name);
            await strike(node);
        }
        finally
        {
            node.Release();
        }
    }
}
