using System.Text.RegularExpressions;
using Dcron.SystemTests.EndToEnd;

namespace Dcron.SystemTests.Adoption;

/// <summary>A real node with <c>orphans = adopt</c> whose shim cannot listen, because a file occupies the socket
/// directory's path.</summary>
public sealed class UnadoptableNodeSpec
{
    [Fact]
    public async Task Doctor_warns_and_a_restart_waits_for_the_running_command()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "needs /proc");
        await using var one = new OneNode("dcron.executor.orphans=adopt", "dcron.node.drain-timeout=30m");
        var gates = new Gates(one.Directory);
        Directory.CreateDirectory(gates.PathOf("data"));
        gates.Open($"data/{OneNode.Name}.shims");
        await one.InitializeAsync();
        var node = one.Process;
        var jobs = JobDriver.ForNode(() => node, () => node.Log);
        await jobs.RunAsync(
            "job",
            $"{gates.RecordStartScript("job")}; {gates.WaitScript("job")}; {gates.OpenScript("finished")}"
        );
        await gates.UntilBegunAsync("job");

        await Until.SeenAsync(
            "doctor warns of the shim",
            async () => (await jobs.TryDcronAsync("doctor")).Out,
            said =>
                Regex.IsMatch(
                    said,
                    @"shim +warning .*On only: The shim cannot listen in .*exists\. Commands",
                    RegexOptions.None,
                    Until.Patience
                )
        );
        await node.SignalAsync("USR2");

        await jobs.UntilLoggedAsync(node, "Draining: waiting for 1 running attempt");
        gates.Open("job");
        Assert.Equal(0, await node.ExitCodeAsync());
        Assert.True(gates.IsOpen("finished"), node.Log);
        Assert.DoesNotContain("for the next process of this node to adopt", node.Log, StringComparison.Ordinal);
        await node.Shims.UntilNoneAsync();
    }
}
