using Dcron.Testing.Processes;

namespace Dcron.SystemTests.Packages.Upgrades;

/// <summary>A machine without tzdata, on which release 0.4.0 knows only UTC.</summary>
public sealed class BundledZoneUpgradeSpec
{
    [Fact]
    public async Task A_bundled_zone_moves_no_line_and_needs_format_5()
    {
        var old = await OldRelease.Fourth.GetDirectoryAsync();
        var today = await Machine.GetCurrentReleaseAsync();
        using var files = new Scratch();
        await using var store = await Store.StartAsync(Store.Sqlite);
        await using var node = new Machine("a", store) { ZoneDirectory = files.Folder };
        await File.WriteAllTextAsync(files.PathOf("crontab"), "CRON_TZ=Asia/Tokyo\n0 9 * * * true\n");
        var crontab = $"dcron.crontabs.file={files.PathOf("crontab")}";
        await node.StartAsync(old, crontab);
        await node.UntilDoctorReportsAsync("CRON_TZ is not an IANA time zone", "Storage format 3");
        await node.StopAsync();

        await node.StartAsync(today, crontab, "dcron.cluster.keep-way-back=0.4.0");
        await node.UntilDoctorReportsAsync("as before the upgrade");
        Assert.DoesNotContain(
            "\"timezone\":\"Asia/Tokyo",
            await node.SendAsync(HttpMethod.Get, "/api/jobs"),
            StringComparison.Ordinal
        );
        var refusal = await Record.ExceptionAsync(CreateJobAsync);
        Assert.Contains(
            "needs storage format 5. That format is held back by a",
            refusal?.Message,
            StringComparison.Ordinal
        );
        await node.StopAsync();

        await node.StartAsync(today, crontab);
        await node.UntilDoctorReportsAsync("as before the upgrade", "Storage format 3");
        await CreateJobAsync();
        await node.UntilDoctorReportsAsync("Storage format 5");
        await node.StopAsync();

        Assert.Equal(73, (await node.CreateNodeCommand(old).RunAsync()).ExitCode);

        Task CreateJobAsync() =>
            node.Api.SendAsync(
                HttpMethod.Put,
                "/api/jobs/pay",
                """{"schedule": "@yearly", "timezone": "US/Eastern", "work": {"kind": "noop"}}"""
            );
    }
}
