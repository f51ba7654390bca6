using Dcron.Actors.Upgrades;
using Dcron.Core.Nodes;
using Dcron.Core.Schedules;
using Dcron.Testing;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dcron.Actors.Tests.Simulation.Crontabs;

/// <summary>An earlier release would treat a watched line as an ordinary job, so the storage format must be upgraded
/// before a line is stored.</summary>
public sealed class HeldBackFormatSpec : IStoreFormatMarker
{
    private StoreFormat format = StoreFormat.V2;

    Task<StoreFormat> IStoreFormatMarker.ReadFormatAsync(CancellationToken cancel) => Task.FromResult(format);

    Task IStoreFormatMarker.RaiseFormatAsync(StoreFormat format, CancellationToken cancel) =>
        Task.FromResult(this.format = format);

    [Fact]
    public async Task Per_node_lines_run_before_the_storage_upgrade_and_are_recorded_after_it()
    {
        var plain = new Line("plain", "*/10 * * * * *");
        var once = new Line("once", "*/10 * * * * *") { IsOnce = true };
        HashSet<string> roles = ["scheduler", "name:old"];
        var gate = new FormatGate(this, () => [roles], NullLogger.Instance, TimeProvider.System);
        using var world = new CrontabWorld { Formats = gate };
        world.FailOver();
        var a = world.AddMachine("a", plain, once);
        world.Run(35);

        Assert.Equal((StoreFormat.V2, 3), (format, world.Starts.Count));
        Assert.Empty(world.Events);
        Assert.Contains("storage format 3 is held back by old", Assert.Single(a.Problems));

        roles.Add("setting:formats-3=on");
        Assert.True(await gate.EnableAsync(StoreFormat.V3));
        world.Run(10);

        Assert.Equal((StoreFormat.V3, 4), (format, world.FindJob(plain.IdOn("a"))!.Counters.Succeeded));
        Assert.Equal([40], world.GetStartedSeconds(once.IdOn("a")));
        Assert.Empty(a.Problems);
    }

    [Fact]
    public async Task A_line_that_needs_format_5_is_held_back_alone()
    {
        using var missing = new TempZoneFile();
        // No other test uses this zone.
        var zone = TimeZones.Register("Antarctica/Vostok", missing.FilePath).Id;
        var plain = new Line("plain", "*/10 * * * * *");
        var local = plain with { Name = "local", Zone = zone };
        var once = local with { Name = "once", IsOnce = true };
        HashSet<string> roles = ["scheduler", "name:old", "setting:formats-3=on"];
        var gate = new FormatGate(this, () => [roles], NullLogger.Instance, TimeProvider.System);
        Assert.True(await gate.EnableAsync(StoreFormat.V3));
        using var world = new CrontabWorld { Formats = gate };
        world.FailOver();
        var a = world.AddMachine("a", plain, local, once);

        world.Run(35);
        Assert.Equal(3, world.FindJob(plain.IdOn("a"))!.Counters.Succeeded);
        Assert.Equal([10, 20, 30], world.GetStartedSeconds(local.IdOn("a")));
        Assert.Null(world.FindJob(local.IdOn("a")));
        Assert.Contains(a.Problems, text =>
            text.StartsWith("/etc/cron.d/app:1: the line does not run", StringComparison.Ordinal)
        );

        roles.Add("setting:formats-5=on");
        Assert.True(await gate.EnableAsync(StoreFormat.V5));
        world.Run(20);

        Assert.Contains(50, world.GetStartedSeconds(once.IdOn("a")));
        Assert.Empty(a.Problems);
    }
}
