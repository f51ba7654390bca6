using System.Globalization;
using Dcron.Runners.Platform;

namespace Dcron.Runners.Tests.Platform;

public sealed class BootClockSpec
{
    private readonly BootClock clock = new();

    [Fact]
    public async Task The_clock_value_increases_over_time()
    {
        var start = clock.ElapsedMilliseconds;
        await Runs.Until(() => clock.ElapsedMilliseconds > start, "the clock moves");
    }

    [Fact]
    public void Agrees_with_the_Linux_uptime()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "reads /proc/uptime");
        var seconds = double.Parse(File.ReadAllText("/proc/uptime").Split(' ')[0], CultureInfo.InvariantCulture);
        Assert.InRange(clock.ElapsedMilliseconds / 1000.0 - seconds, -0.1, 30);
    }
}
