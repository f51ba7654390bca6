using Akka.Actor;
using Dcron.Core.Primitives;
using Serilog;
using Serilog.Core;
using Serilog.Events;

namespace Dcron.Node.Tests.Logging;

public sealed class ExitLogSpec : IDisposable
{
    private readonly TestConfigLoader loading = new TestConfigLoader().WithConfig("single.conf");

    public void Dispose() => loading.Dispose();

    [Theory]
    [InlineData(
        "the store has reverted to an older state",
        "dcrond is exiting: the store has reverted to an older state. Restart it to rejoin"
    )]
    [InlineData(null, "dcrond is exiting: this node was removed from the cluster")]
    public void The_last_line_of_a_downed_node_names_the_recorded_cause(string? cause, string line)
    {
        var sink = new Sink();
        using var log = new LoggerConfiguration().WriteTo.Sink(sink).CreateLogger();

        var code = NodeLifecycle.ReportExit(
            CoordinatedShutdown.ClusterDowningReason.Instance,
            cause,
            loading.Load(),
            log
        );

        Assert.Equal(NodeExitCode.Downed, code);
        Assert.StartsWith(line, Assert.Single(sink.Lines), StringComparison.Ordinal);
    }

    private sealed class Sink : ILogEventSink
    {
        public List<string> Lines { get; } = [];

        public void Emit(LogEvent logEvent) => Lines.Add(logEvent.RenderMessage());
    }
}
