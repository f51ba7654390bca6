using Dcron.Runners.Crontabs;

namespace Dcron.Node.Setup;

/// <summary>Reports what changes for this machine's crontabs when Dcron replaces cron.</summary>
[SupportedOSPlatform("linux")]
internal static class CronPreview
{
    private static readonly string[] DaemonSettingsFiles =
    [
        "/etc/default/cron",
        "/etc/default/cronie",
        "/etc/sysconfig/crond",
    ];

    public static async Task PrintAsync(TextWriter output, TimeProvider clock, CancellationToken cancel)
    {
        var cron = SystemCron.Detect();
        var settings = new CrontabSettings
        {
            SystemPaths = ["/etc/crontab", "/etc/cron.d"],
            SpoolDirectory = cron.SpoolDirectory,
            Flavor = cron.Flavor,
        };
        using var watcher = new CrontabWatcher(settings, "preview", ServiceUnit.DataDir, clock);
        List<string> found = [.. await watcher.PreviewAsync(cancel), .. FindDaemonSettings()];
        await output.WriteLineAsync(
            found.Count == 0
                ? $"Found no differences from {cron.Flavor.DisplayName} in /etc/crontab, /etc/cron.d and {cron.SpoolDirectory}."
                : $"With Dcron, these files and lines have a problem, or run differently than under {cron.Flavor.DisplayName}:"
        );
        foreach (var finding in found)
            await output.WriteLineAsync($"  {finding}");
    }

    // Debian ships READ_ENV, which only its init script reads.
    private static IEnumerable<string> FindDaemonSettings() =>
        from path in DaemonSettingsFiles
        where File.Exists(path)
        from line in File.ReadLines(path).Index()
        where line.Item.Trim().Split('=', 2) is [not (['#', ..] or "READ_ENV"), not ("" or "\"\"" or "''")]
        select $"{path}:{line.Index + 1}: this setting of the cron daemon has no effect";
}
