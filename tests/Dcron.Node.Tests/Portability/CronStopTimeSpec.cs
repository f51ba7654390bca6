using System.Globalization;
using Dcron.Testing.Processes;

namespace Dcron.Node.Tests.Portability;

/// <summary>The script of <c>dcron-cron</c> that tells the node when apt stopped cron. Times are in seconds after the
/// start of a minute.</summary>
public sealed class CronStopTimeSpec
{
    // The script ignores a stop that is more than ten minutes old.
    private static readonly DateTimeOffset Minute = new(2200, 1, 1, 2, 30, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(0, -59, -1, false)]
    [InlineData(3, -59, -1, false)]
    [InlineData(2, 1, 2, true)]
    [InlineData(0, null, 0, true)]
    [InlineData(4, 1, 4, false)]
    [InlineData(59, null, 59, false)]
    public async Task A_minute_that_cron_may_have_begun_is_not_repeated_but_reported(
        int stoppedAt,
        int? lastLoggedAt,
        int catchesUpAfter,
        bool warns
    )
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "The script is for Debian.");
        var stopped = Minute.AddSeconds(stoppedAt).ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture);
        var logged = lastLoggedAt is { } at ? $"{UnixTime(at)}.5 host CRON[7]: (root) CMD (true)\n" : "";
        using var files = new TestConfigLoader()
            .Write("dpkg.log", $"{stopped} status half-installed cron:amd64 3.0pl1-162\n")
            .Write("journal", logged);
        var preinst = await File.ReadAllTextAsync(Repository.PathOf("packaging/debian/dcron-cron.preinst"));
        var script = $$"""
            export TZ=UTC
            alias dpkg-divert=: sleep=:
            journalctl() { cat journal; }
            touch() { echo "$@"; }
            {{preinst.Replace("/var/log/", "", StringComparison.Ordinal).Replace(
                "/etc/",
                "",
                StringComparison.Ordinal
            )}}
            """;

        var result = await new Command("sh", "-c", script, "preinst", "install") { Folder = files.Folder }.RunAsync();

        Assert.Equal(0, result.ExitCode);
        Assert.Equal($"-d @{UnixTime(catchesUpAfter)} /run/dcron.cron-stopped", result.Output.Trim());
        Assert.Equal(warns, result.Errors.Contains("cron was stopped just after 02:30", StringComparison.Ordinal));
    }

    private static long UnixTime(int seconds) => Minute.AddSeconds(seconds).ToUnixTimeSeconds();
}
