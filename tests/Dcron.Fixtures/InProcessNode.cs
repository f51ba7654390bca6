using System.Collections;
using System.Collections.Concurrent;
using Akka.Actor;
using Dcron.Api.Ops;
using Dcron.Core.Primitives;
using Dcron.Node;
using Dcron.Node.Configuration;
using Dcron.Node.Hosting;
using Dcron.Node.Logging;
using Dcron.Testing.Processes;
using Microsoft.Extensions.DependencyInjection;
using Serilog.Core;
using Serilog.Events;
using Serilog.Formatting.Display;

namespace Dcron.Fixtures;

/// <summary>A node inside the test's process, where its code is already compiled. It starts commands itself, without a
/// shim.</summary>
internal sealed class InProcessNode : INodeRun
{
    // An in-process node cannot be killed. Without a short drain timeout, a test would wait for the node's commands at
    // shutdown.
    private const string ShortDrainTimeout = "dcron.node.drain-timeout=100ms";

    private readonly CancellationTokenSource stop = new();
    private readonly ConcurrentQueue<string> lines = [];
    private readonly Task<NodeExitCode> runTask;
    private NodeLifecycle? lifecycle;
    private Reloader? reloader;

    /// <param name="load">Reloads the configuration. Null if it never changes.</param>
    public InProcessNode(NodeConfig config, Func<NodeConfig>? load = null) =>
        runTask = Task.Run(() => RunAsync(config, load ?? (() => config)));

    public bool HasEnded => runTask.IsCompleted;

    public int ExitCode => (int)runTask.GetAwaiter().GetResult();

    public string CombinedOutput => string.Concat(lines);

    public IServiceProvider Services =>
        lifecycle?.Services ?? throw new InvalidOperationException($"The node has no host yet:\n{CombinedOutput}");

    /// <summary>Starts a node from the command line that <see cref="TestNode"/> builds.</summary>
    public static INodeRun FromCommand(Command command)
    {
        var options = command
            .Arguments.SkipWhile(word => word != TestNode.Program)
            .Skip(1)
            .Chunk(2)
            .ToLookup(option => option[0], option => option[1]);
        return new InProcessNode(
            NodeConfig.Load([.. options["--config"]], [ShortDrainTimeout, .. options["--set"]], new Hashtable())
        );
    }

    /// <summary>Stops the scheduler actor. Its successor recovers from the journal in a new term.</summary>
    public static void KillScheduler(TestNode node) =>
        ((InProcessNode)node.Run)
            .Services.GetRequiredService<ActorSystem>()
            .ActorSelection("/user/scheduler/*/actor")
            .Tell(PoisonPill.Instance);

    /// <summary>Reloads the configuration, as SIGHUP does.</summary>
    public void Reload() => reloader!.Reload();

    public async Task UntilReadyAsync()
    {
        await TrueAsync("the node is ready", () => HasEnded || IsReady(), () => CombinedOutput);
        if (!IsReady())
            throw new InvalidOperationException($"The node ended with {ExitCode}:\n{CombinedOutput}");

        bool IsReady() => lines.Any(line => line.Contains("dcron is ready", StringComparison.Ordinal));
    }

    public async Task<ProcessResult> StopAsync(string signal = "TERM", TimeSpan? within = null)
    {
        Assert.Equal("TERM", signal);
        await stop.CancelAsync();
        return await WaitForExitAsync(within);
    }

    public async Task<ProcessResult> WaitForExitAsync(TimeSpan? within = null) =>
        new((int)await runTask.WaitAsync(within ?? Patience, TimeProvider.System), CombinedOutput, "");

    public async ValueTask DisposeAsync()
    {
        if (!HasEnded)
            await StopAsync();
        stop.Dispose();
    }

    private async Task<NodeExitCode> RunAsync(NodeConfig config, Func<NodeConfig> load)
    {
        var ring = new LogRing();
        var levels = new LogLevels(config);
        await using var log = NodeLog
            .CreateBaseConfiguration(config, ring, levels)
            .WriteTo.Sink(new Sink(lines))
            .CreateLogger();
        reloader = new Reloader(config, load, levels, log);
        lifecycle = new NodeLifecycle(
            reloader,
            log,
            ring,
            isRestartRequested: () => false,
            onStarted: null,
            stop.Token
        );
        return await lifecycle.RunAsync(config);
    }

    private sealed class Sink(ConcurrentQueue<string> lines) : ILogEventSink
    {
        private static readonly MessageTemplateTextFormatter Format = new(NodeLog.TextTemplate);

        public void Emit(LogEvent logEvent)
        {
            using var line = new StringWriter();
            Format.Format(logEvent, line);
            lines.Enqueue(line.ToString());
        }
    }
}
