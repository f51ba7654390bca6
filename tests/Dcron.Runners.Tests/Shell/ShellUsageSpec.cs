using Dcron.Actors.Wire;
using Dcron.Core.Executions;
using Dcron.Core.Primitives;
using Dcron.Core.Work;
using Dcron.Runners.Shell;

namespace Dcron.Runners.Tests.Shell;

public sealed class ShellUsageSpec
{
    public ShellUsageSpec() => Assert.SkipUnless(OperatingSystem.IsLinux(), "what Linux tells of processes");

    [Fact]
    public async Task Counts_the_CPU_time_of_child_processes_even_if_the_command_fails()
    {
        // Spins until Linux has counted ten ticks of user time for the process.
        const string busy = "while read -r stat </proc/$$/stat; set -- $stat; [ ${14} -lt 10 ]; do :; done";

        Assert.InRange((await MeasureUsageAsync($"sh -c '{busy}'; exit 3")).Cpu.TotalMilliseconds, 100, 5000);
    }

    [Fact]
    public async Task Measures_the_peak_memory_of_all_processes()
    {
        // tail buffers all its input before it writes the first byte, and holds it while the reader sleeps.
        var usage = await MeasureUsageAsync("head -c 24M /dev/zero | tail -c 24M | { head -c 1; sleep 10; }");

        Assert.InRange(usage.PeakMemory ?? 0, 23L << 20, 48L << 20);
        Assert.InRange(usage.Cpu.TotalSeconds, 0, 2);
    }

    [Fact]
    public async Task Does_not_attribute_the_nodes_memory_to_a_short_command() =>
        Assert.InRange((await MeasureUsageAsync("true")).PeakMemory ?? 0, 0, 8 << 20);

    [Theory]
    [InlineData(0, null)]
    [InlineData(1500, 5L << 30)]
    public void Usage_survives_serialization_of_the_result(int millis, long? bytes)
    {
        var result = new AttemptResult(Outcome.Succeeded, 0, "", null, DateTimeOffset.UnixEpoch)
        {
            Usage = new(TimeSpan.FromMilliseconds(millis), bytes),
        };

        Assert.Equal(result, result.ToProto().ToCore());
    }

    private static async Task<ResourceUsage> MeasureUsageAsync(string command)
    {
        var reported = new List<ResourceUsage>();
        await Runs.RunToEndAsync(
            new ShellRunner(),
            Runs.Create(new ShellWork { Command = command }) with
            {
                OnResourceUsage = reported.Add,
            }
        );
        return Assert.Single(reported);
    }
}
