namespace Dcron.Node.Setup;

/// <summary>What <c>service install</c> records in the unit file's [X-Dcron] section, which systemd ignores, so that
/// <c>uninstall</c> can undo it.</summary>
/// <param name="StoppedCronUnits">The masked units that were running.</param>
internal sealed record ServiceUnit(bool ReplacesCron, string[] MaskedCronUnits, string[] StoppedCronUnits)
{
    public const string Name = "dcrond.service";
    public const string FilePath = "/etc/systemd/system/" + Name;
    public const string DataDir = "/var/lib/dcron";
    public const string SharedConfigFile = "/etc/dcron/node.conf";

    private const string DcronSectionHeader = "[X-Dcron]";

    /// <summary>Returns null if the file does not exist or was not written by <c>service install</c>.</summary>
    public static ServiceUnit? Read(string path)
    {
        var own = File.Exists(path) ? File.ReadLines(path).SkipWhile(line => line != DcronSectionHeader).ToList() : [];
        var values = own.Select(line => line.Split('=', 2)).ToLookup(pair => pair[0], pair => pair[^1]);
        return own is []
            ? null
            : new ServiceUnit(values["ReplacesCron"].Contains("yes"), [.. values["Masked"]], [.. values["Stopped"]]);
    }

    /// <param name="shipped">The lines of the archive's unit file.</param>
    public IEnumerable<string> Render(IEnumerable<string> shipped, SystemCron cron)
    {
        yield return "# Written by 'dcrond service install', which overwrites it. To change it, run 'systemctl edit dcrond'.";
        // A node that replaces cron does not wait for the network, just as cron does not. An @reboot line may be what
        // brings the network up.
        var omitted = ReplacesCron ? "=network-online.target" : null;
        foreach (var line in shipped.SkipWhile(line => line.StartsWith('#')))
            if (omitted is null || !line.EndsWith(omitted, StringComparison.Ordinal))
                yield return line;

        if (ReplacesCron)
        {
            yield return "\n[Service]";
            yield return "Environment=DCRON__CRONTABS__SYSTEM=/etc/crontab,/etc/cron.d";
            yield return $"Environment=DCRON__CRONTABS__SPOOL={cron.SpoolDirectory}";
            yield return $"Environment=DCRON__CRONTABS__FLAVOR={cron.Flavor.Name}";
        }

        yield return $"\n{DcronSectionHeader}\nReplacesCron={(ReplacesCron ? "yes" : "no")}";
        foreach (var unit in MaskedCronUnits)
            yield return $"Masked={unit}";
        foreach (var unit in StoppedCronUnits)
            yield return $"Stopped={unit}";
    }
}
