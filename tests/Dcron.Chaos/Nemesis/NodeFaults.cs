using Dcron.Chaos.Topology;

namespace Dcron.Chaos.Nemesis;

/// <summary>Faults that affect a node's process.</summary>
internal static class NodeFaults
{
    private static readonly TimeSpan EndsWithin = TimeSpan.FromMinutes(3);

    /// <summary>kill -9 of the node's process group. Its shims and their commands keep running.</summary>
    public static Task KillAsync(Arena arena, Random random, CancellationToken stop) => WithNodeAsync(arena, random, stop, "kill", async node =>
    {
        await using var held = await node.Process.HoldAsync("killed");
        node.Process.Send(Signal.Kill);
        await StayDownAsync(arena, random, 20, stop);
    });

    /// <summary>Simulates a machine crash by killing every process on it.</summary>
    public static Task CrashAsync(Arena arena, Random random, CancellationToken stop) => WithNodeAsync(arena, random, stop, "crash", async node =>
    {
        await using var held = await node.Process.HoldAsync("crashed with all it ran");
        node.Process.Send(Signal.Kill);
        // Repeat, because a shim may start a command after the processes are listed and before it is killed.
        await Wait.UntilAsync($"all processes of {node.Name} have ended", EndsWithin, async () =>
        {
            var processes = await arena.Network.ProcessesAsync(node.Machine);
            foreach (var process in processes) Tool.Signal(process, Signal.Kill);
            return processes.Count == 0;
        }, CancellationToken.None);
        await StayDownAsync(arena, random, 20, stop);
    });

    public static Task StopAsync(Arena arena, Random random, CancellationToken stop) => WithNodeAsync(arena, random, stop, "stop", async node =>
    {
        node.Process.Send(Signal.Stop);
        await Faults.HoldAsync(random, 1, arena.Longest(30), stop);
        node.Process.Send(Signal.Continue);
    });

    /// <summary>SIGTERM: the node returns its armed attempts, waits for running ones and leaves the cluster.</summary>
    public static Task TerminateAsync(Arena arena, Random random, CancellationToken stop) =>
        WithNodeAsync(arena, random, stop, "term", node => DrainAsync(arena, node, Signal.Terminate, random, 15, stop));

    /// <summary>SIGUSR2, as systemctl restart sends it: the node exits, and leaves its commands to its successor.</summary>
    public static Task RestartAsync(Arena arena, Random random, CancellationToken stop) =>
        WithNodeAsync(arena, random, stop, "restart", node => DrainAsync(arena, node, Signal.User2, random, 1, stop));

    /// <summary>Sends SIGTERM to one node after another, as in a rolling upgrade.</summary>
    public static async Task RollAsync(Arena arena, Random random, CancellationToken stop)
    {
        foreach (var node in arena.Cluster.Nodes.OrderBy(_ => random.Next()).Take(4))
        {
            if (stop.IsCancellationRequested || !node.TryTake()) continue;
            try
            {
                using var span = arena.Begin("roll", node.Name);
                await DrainAsync(arena, node, Signal.Terminate, random, 1, stop);
                await Wait.ForAsync(TimeSpan.FromSeconds(5), stop);
            }
            finally
            {
                node.GiveBack();
            }
        }
    }

    private static async Task DrainAsync(Arena arena, DcronNode node, Signal signal, Random random, int most, CancellationToken stop)
    {
        var (how, name) = signal == Signal.User2 ? ("restarted", "SIGUSR2") : ("terminated", "SIGTERM");
        await using var held = await node.Process.HoldAsync(how);
        node.Process.Send(signal);
        try
        {
            await node.Process.EndAsync(CancellationToken.None).WaitAsync(EndsWithin, TimeProvider.System);
        }
        catch (TimeoutException)
        {
            // Escalate to SIGKILL, as a service manager does.
            arena.Note($"{node.Name} has not ended {EndsWithin.TotalMinutes} minutes after {name}, and is killed");
            node.Process.Send(Signal.Kill);
        }

        await StayDownAsync(arena, random, most, stop);
    }

    private static Task StayDownAsync(Arena arena, Random random, int most, CancellationToken stop) => arena.IsStorm ? Task.CompletedTask : Faults.HoldAsync(random, 0, most, stop);

    private static async Task WithNodeAsync(Arena arena, Random random, CancellationToken stop, string kind, Func<DcronNode, Task> strike)
    {
        if (await arena.TakeNodeAsync(random, stop) is not { } node) return;
        try
        {
            using var span = arena.Begin(kind, node.Name);
            await strike(node);
        }
        finally
        {
            node.GiveBack();
        }
    }
}
