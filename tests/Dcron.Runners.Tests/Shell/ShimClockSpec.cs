using System.Net.Sockets;
using System.Runtime.Versioning;
using Dcron.Core.Primitives;
using Dcron.Core.Work;
using Dcron.Runners.Attempts;
using Dcron.Runners.Limits;
using Dcron.Runners.Platform;
using Dcron.Runners.Shell;
using Dcron.Runners.Shell.Shim;
using Dcron.Runners.Shell.Shim.Proto;
using Launch = Dcron.Runners.Shell.Launch;

namespace Dcron.Runners.Tests.Shell;

/// <summary>Tests a shim's time-based decisions. The shim runs in the test process with a manual clock.</summary>
[UnsupportedOSPlatform("windows")]
public sealed class ShimClockSpec : IDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("dcron-shim").FullName;
    private readonly ManualClock clock = new();
    private readonly Run run = Runs.Create(new ShellWork { Command = "" });

    private string Sockets => Path.Combine(folder, "shims");

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Theory]
    [InlineData(2)]
    [InlineData(-2)]
    public void A_timeout_fires_on_time_when_the_wall_clock_is_stepped(int hours)
    {
        var command = new SupervisedCommand(
            new Start
            {
                Held = new() { OutputLimit = 1024 },
                Timeout = 60_000,
            },
            clock
        );

        clock.Step(TimeSpan.FromHours(hours));
        clock.Advance(TimeSpan.FromMilliseconds(59_999));
        command.EnforceTimeout();
        Assert.Null(command.StopControl.Reason);

        clock.Advance(TimeSpan.FromMilliseconds(1));
        command.EnforceTimeout();
        Assert.Equal(Outcome.TimedOut, command.StopControl.Reason?.Outcome);
    }

    [Fact]
    public async Task A_sigterm_long_before_a_node_crash_does_not_end_the_commands()
    {
        var (server, serving, node) = await StartCommandAsync();

        server.Terminate();
        clock.Advance(TimeSpan.FromSeconds(11));
        await node.Detach();

        var successor = await AttachAsync(Assert.Single(ShimSocket.FindAll(Sockets)).Connect()!);
        await File.WriteAllTextAsync(Path.Combine(folder, "gate"), "", TestContext.Current.CancellationToken);
        var end = await Assert
            .Single(successor.InheritedCommands)
            .WaitForResultAsync(run, CancellationToken.None)
            .WaitAsync(Patience, TimeProvider.System);
        Assert.Equal(Outcome.Succeeded, end.Outcome);
        server.Terminate();
        await successor.Detach();
        await serving;
    }

    [Fact]
    public async Task A_sigterm_ends_the_commands_and_the_shim_when_its_node_detaches_soon_afterwards()
    {
        var (server, serving, node) = await StartCommandAsync();

        server.Terminate();
        clock.Advance(TimeSpan.FromSeconds(9));
        await node.Detach();

        await serving;
        Assert.Empty(ShimSocket.FindAll(Sockets));
    }

    private static async Task<ShimConnection> AttachAsync(Socket socket)
    {
        var connection = new ShimConnection(
            ShimChannel.FromSocket(socket),
            killShim: () => { },
            Runs.Node,
            TimeProvider.System
        )
        {
            Pid = 0,
        };
        Assert.NotNull(await connection.OpenAsync(Patience));
        return connection;
    }

    private async Task<(ShimServer Server, Task Serving, ShimConnection Node)> StartCommandAsync()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "needs /proc");
        var address = new ShimSocket(Path.Combine(folder, "owner"), default);
        using var listener = address.Listen();
        var nodeSide = address.Connect()!;
        var server = new ShimServer(clock, new BootClock());
        var owner = ShimChannel.FromSocket(await listener.AcceptAsync());
        var serving = Task.Factory.StartNew(
            () => server.Run(new Init { Node = Runs.Node, SocketFolder = Sockets }, owner),
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );
        var node = await AttachAsync(nodeSide);
        var script = $"echo begun; until [ -e '{folder}/gate' ]; do [ -d '{folder}' ] || exit 99; sleep 0.1; done";
        var launch = new Launch(
            "/bin/sh",
            ["-c", script],
            null,
            "/",
            new Dictionary<string, string> { ["PATH"] = "/usr/bin:/bin" },
            null
        );
        var start = new Command(launch, AttemptLimits.None, TimeSpan.Zero).ToProto(hasScope: false);
        start.Held = new Held { Attempt = run.Attempt.Id.ToString(), OutputLimit = 1024 };
        node.StartCommand(start, run);
        await Runs.Until(() => run.Output.ToText() == "begun\n", "the command has begun");
        return (server, serving.WaitAsync(Patience, TimeProvider.System), node);
    }

    /// <summary>A manual clock with real timers, so that a shim can still supervise a process.</summary>
    private sealed class ManualClock : TimeProvider
    {
        private long elapsed,
            stepped;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Volatile.Read(ref elapsed);

        public override DateTimeOffset GetUtcNow() =>
            DateTimeOffset.UnixEpoch.AddYears(56).AddTicks(GetTimestamp() + Volatile.Read(ref stepped));

        public void Advance(TimeSpan by) => Interlocked.Add(ref elapsed, by.Ticks);

        /// <summary>Moves the wall clock only, as NTP or an operator does.</summary>
        public void Step(TimeSpan by) => Interlocked.Add(ref stepped, by.Ticks);
    }
}
