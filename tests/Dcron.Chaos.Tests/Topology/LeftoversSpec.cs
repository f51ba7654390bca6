using System.Diagnostics;
using Dcron.Chaos.Topology;

namespace Dcron.Chaos.Tests.Topology;

public sealed class LeftoversSpec
{
    [Fact]
    public async Task Kills_a_shim_and_its_command_but_nothing_of_another_run()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Processes are found in /proc.");
        var cancel = TestContext.Current.CancellationToken;
        var folder = $"/{Guid.NewGuid()}";
        using var own = await StartShimAsync(folder, cancel);
        using var other = await StartShimAsync($"{folder}-other", cancel);

        Assert.True(await Leftovers.KillAsync(folder));

        // The pipe closes when the shim and its command have both ended.
        await own.StandardOutput.ReadToEndAsync(cancel).WaitAsync(TimeSpan.FromMinutes(1), TimeProvider.System, cancel);
        Assert.False(other.HasExited);
        Assert.True(await Leftovers.KillAsync($"{folder}-other"));
    }

    // As under a real shim, the command has its own session and environment.
    private static async Task<Process> StartShimAsync(string folder, CancellationToken cancel)
    {
        var shim = Process.Start(
            new ProcessStartInfo(
                "/bin/sh",
                ["-c", "/usr/bin/setsid env -i /bin/sh -c 'echo ready; sleep 300; :' & wait"]
            )
            {
                UseShellExecute = false,
                RedirectStandardOutput = true,
                Environment = { [Leftovers.MarkerVariable] = folder },
            }
        )!;
        Assert.Equal("ready", await shim.StandardOutput.ReadLineAsync(cancel));
        return shim;
    }
}
