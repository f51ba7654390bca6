using Dcron.Core.Primitives;
using Dcron.Core.Work;
using Dcron.Runners.Attempts;
using Dcron.Runners.Shell;

namespace Dcron.Runners.Tests.Shell;

public sealed class ShellMemorySpec
{
    // Holds 64 MiB until it is killed.
    private const string MemoryHogCommand = "head -c 64M /dev/zero | tail -c 64M | { sleep 60; cat; }";

    private static readonly ShellRunner Runner = new();

    public ShellMemorySpec() => Assert.SkipUnless(OperatingSystem.IsLinux(), "memory limits of Linux");

    [Fact]
    public async Task Kills_a_command_and_its_children_when_their_total_memory_exceeds_the_limit()
    {
        var run = Runs.Create(new ShellWork { Command = MemoryHogCommand, MemoryLimit = 32 << 20 });
        var end = await Runs.RunToEndAsync(Runner, run);

        Assert.Equal(Outcome.Failed, end.Outcome);
        Assert.Matches(@"^killed: it held \d+ MiB of memory, and its limit is 32MiB$", end.Reason);
    }

    [Fact]
    public async Task Lets_a_command_run_that_keeps_within_its_limit()
    {
        Assert.Equal(
            RunEnd.Succeeded(0),
            await Runs.RunToEndAsync(
                Runner,
                Runs.Create(new ShellWork { Command = "sleep 1.5", MemoryLimit = 512 << 20 })
            )
        );
    }
}
