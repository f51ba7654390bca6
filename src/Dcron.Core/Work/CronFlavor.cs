using System.Collections.Immutable;

namespace Dcron.Core.Work;

/// <summary>The differences between the cron daemons that a node can replace. They agree on the lock, and on daylight saving time.</summary>
public sealed class CronFlavor
{
    private readonly string[] systems;

    /// <param name="systems">The IDs in <c>os-release</c> of the systems that ship it.</param>
    private CronFlavor(string name, string title, string[] systems) => (Name, Title, this.systems) = (name, title, systems);

    public static readonly CronFlavor Debian = new("debian", "Debian's cron", ["debian"]);

    // It is started with -P, and without PAM has the PATH of a systemd service.
    public static readonly CronFlavor Ubuntu = new("ubuntu", "Ubuntu's cron", ["ubuntu"])
    {
        Path = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/snap/bin",
        PrefersPathOfPam = true,
    };

    public static readonly CronFlavor Cronie = new("cronie", "cronie", ["fedora", "rhel", "centos", "amzn", "suse", "arch"])
    {
        Path = "/usr/bin:/bin:/usr/sbin:/sbin",
        SetsUser = true,
        PamService = "crond",
        BootMarker = "run/cron.reboot",
        ReadsAnyName = true,
        IgnoresBrokenFile = false,
    };

    public static readonly ImmutableArray<CronFlavor> All = [Debian, Ubuntu, Cronie];

    /// <summary>As in <c>dcron.crontabs.flavor</c>.</summary>
    public string Name { get; }

    public string Title { get; }

    /// <summary>For a crontab that sets no <c>PATH</c>.</summary>
    public string Path { get; private init; } = "/usr/bin:/bin";

    public bool PrefersPathOfPam { get; private init; }

    /// <summary>It sets <c>USER</c> as well as <c>LOGNAME</c>.</summary>
    public bool SetsUser { get; private init; }

    public string PamService { get; private init; } = "cron";

    /// <summary>Exists once the <c>@reboot</c> lines have run. Relative to the root directory.</summary>
    public string BootMarker { get; private init; } = "run/crond.reboot";

    /// <summary>In <c>/etc/cron.d</c>, it skips only hidden files and what editors and RPM leave behind.</summary>
    public bool ReadsAnyName { get; private init; }

    /// <summary>A syntax error stops the whole file, and not only its line.</summary>
    public bool IgnoresBrokenFile { get; private init; } = true;

    /// <summary>A system's own ID comes before those that it is like. An unknown system gets Debian's.</summary>
    /// <param name="osRelease">The text of <c>/etc/os-release</c>.</param>
    public static CronFlavor Detect(string osRelease)
    {
        var fields = osRelease.Split('\n', StringSplitOptions.TrimEntries).Select(line => line.Split('=', 2)).ToLookup(pair => pair[0], pair => pair[^1]);
        var ids = fields["ID"].Concat(fields["ID_LIKE"]).SelectMany(value => value.Trim('"', '\'').Split(' '));
        return ids.SelectMany(id => All.Where(flavor => flavor.systems.Contains(id))).FirstOrDefault(Debian);
    }
}
