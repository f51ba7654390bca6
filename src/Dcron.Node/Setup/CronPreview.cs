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
        List<string> found =
        [
            .. await watcher.PreviewAsync(cancel),
            .. FindDaemonSettings(),
            .. FindServiceOverrides("/"),
        ];
        await output.WriteLineAsync(
            found.Count == 0
                ? $"Found no differences from {cron.Flavor.DisplayName} in /etc/crontab, /etc/cron.d and {cron.SpoolDirectory}."
                : $"With Dcron, these files and lines have a problem, or run differently than under {cron.Flavor.DisplayName}:"
        );
        foreach (var finding in found)
            await output.WriteLineAsync($"  {finding}");
    }

    /// <summary>Jobs inherit the umask, priority, limits and variables that these files give cron.</summary>
    internal static IEnumerable<string> FindServiceOverrides(string root) =>
        from parent in (string[])["etc/systemd/system", "etc/systemd/system.control"]
        from unit in (string[])["cron", "crond", "cronie"]
        let directory = Path.Join(root, parent, $"{unit}.service.d")
        where Directory.Exists(directory)
        from path in Directory.GetFiles(directory, "*.conf").Order(StringComparer.Ordinal)
        select $"{path}: this override of cron's service has no effect; copy what jobs need with 'systemctl edit dcrond'";

    // Debian ships READ_ENV, which only its init script reads.
    private static IEnumerable<string> FindDaemonSettings() =>
        from path in DaemonSettingsFiles
        where File.Exists(path)
        from line in File.ReadLines(path).Index()
        where line.Item.Trim().Split('=', 2) is [not (['#', ..] or "READ_ENV"), not ("" or "\"\"" or "''")]
        select $"{path}:{line.Index + 1}: this setting of the cron daemon has no effect";
}
