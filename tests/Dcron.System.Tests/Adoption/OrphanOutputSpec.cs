using Dcron.SystemTests.EndToEnd;

namespace Dcron.SystemTests.Adoption;

/// <summary>Even without adoption, the shim reads the output of commands and their daemons, so none gets SIGPIPE when
/// its node exits.</summary>
public sealed class OrphanOutputSpec
{
    [Fact]
    public async Task A_command_that_writes_output_survives_a_node_crash_and_a_daemon_survives_a_shutdown()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "needs /proc");
        await using var one = await OneNode.StartAsync("dcron.executor.orphans=wait");
        var node = one.Process;
        var jobs = JobDriver.ForNode(() => node, () => node.Log);
        var gates = new Gates(one.Directory);
        await jobs.RunAsync(
            "prints",
            $"{gates.RecordStartScript("prints")}; {gates.WaitScript("prints")}; seq 100000 && {gates.OpenScript("printed")}"
        );
        await gates.UntilBegunAsync("prints");
        await node.KillAsync();
        node.Restart();
        await jobs.UntilLoggedAsync(node, "1 of them are still running");

        gates.Open("prints");

        var execution = await jobs.UntilEndedAsync("prints");
        Assert.Equal(("Lost", true), ($"{execution["outcome"]}", gates.IsOpen("printed")));
        Assert.Contains("it went on to its end", $"{execution["reason"]}", StringComparison.Ordinal);
        await Gates.UntilGoneAsync(gates.ShimPid("prints"));

        await jobs.RunAsync("daemon", gates.LeavingDaemon("daemon"));
        await jobs.RunAsync("lasting", gates.LeavingDaemon("lasting"));
        await jobs.UntilEndedAsync("daemon");
        await jobs.UntilEndedAsync("lasting");
        Assert.Equal(0, await node.TerminateAsync());
        gates.Open("daemon");
        await gates.UntilOpenAsync("daemon.wrote");

        // The shim is no longer a descendant of the test process, but the test kit must still end it.
        var shim = Assert.Single(node.Shims.Running);
        await node.Shims.DisposeAsync();
        await Gates.UntilGoneAsync(shim);
    }
}
