using System.IO.Pipes;
using System.Runtime.Versioning;
using Dcron.Core.Primitives;
using Dcron.Runners.Limits;
using Dcron.Runners.Platform;
using Dcron.Runners.Shell;
using Dcron.Runners.Shell.Shim;
using Dcron.Runners.Shell.Shim.Proto;
using Launch = Dcron.Runners.Shell.Launch;

namespace Dcron.Runners.Tests.Shell;

/// <summary>Tests faults that cannot be triggered in a real shim.</summary>
[UnsupportedOSPlatform("windows")]
public sealed class ShimServerSpec
{
    [Fact]
    public async Task An_exception_after_a_command_ends_still_gives_the_node_a_result()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "needs Unix");
        using var orders = new AnonymousPipeServerStream(PipeDirection.Out);
        using var reports = new AnonymousPipeServerStream(PipeDirection.Out);
        var node = new ShimChannel(
            new AnonymousPipeClientStream(PipeDirection.In, reports.ClientSafePipeHandle),
            orders,
            orders.Dispose
        );
        var shim = new ShimChannel(
            new AnonymousPipeClientStream(PipeDirection.In, orders.ClientSafePipeHandle),
            reports,
            reports.Dispose
        );
        var server = new ShimServer(new ClockThatFailsOnce(), new BootClock());
        var serving = Task.Factory.StartNew(
            () => server.Run(new Init { Node = "n" }, shim),
            TaskCreationOptions.LongRunning
        );
        var launch = new Launch("/bin/sh", ["-c", "exit 0"], null, "/", new Dictionary<string, string>(), null);
        var start = new Command(launch, AttemptLimits.None, TimeSpan.Zero).ToProto(hasScope: false);
        start.Held = new Held { Key = 7 };

        node.Send(new Frame { Start = start });
        var ended = await Task
            .Factory.StartNew(() => ReceiveFirstResult(node), TaskCreationOptions.LongRunning)
            .WaitAsync(TimeSpan.FromMinutes(2), TimeProvider.System);

        Assert.Equal((7UL, Outcome.Lost), (ended.Key, (Outcome)ended.Outcome));
        Assert.Equal(
            "the shim failed with FileNotFoundException while it reported the result: a library is missing",
            ended.Reason
        );
        node.Close();
        await serving;
    }

    [Fact]
    public void An_exception_while_reporting_keeps_the_known_outcome_and_exit_code()
    {
        var known = new Ended
        {
            Key = 7,
            Outcome = (int)Outcome.Succeeded,
            ExitCode = 0,
        };
        var command = new SupervisedCommand(new Start { Held = new Held { Key = 7 } }, TimeProvider.System)
        {
            Result = known,
        };

        var ended = command.CreateFallbackResult(new IOException("no memory"));

        Assert.Equal((Outcome.Succeeded, true, 0), ((Outcome)ended.Outcome, ended.HasExitCode, ended.ExitCode));
        Assert.Contains("no memory", ended.Reason, StringComparison.Ordinal);
    }

    private static Ended ReceiveFirstResult(ShimChannel node)
    {
        while (true)
        {
            if (node.Receive()!.Ended is { } ended)
                return ended;
        }
    }

    // Throws on the first reading of the time, which the shim makes when a command has ended.
    private sealed class ClockThatFailsOnce : TimeProvider
    {
        private int readings;

        public override DateTimeOffset GetUtcNow() =>
            Interlocked.Increment(ref readings) == 1
                ? throw new FileNotFoundException("a library is missing")
                : base.GetUtcNow();
    }
}
