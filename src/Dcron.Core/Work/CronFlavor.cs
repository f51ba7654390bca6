namespace Dcron.Core.Work;

/// <summary>
/// The differences between the cron daemons that a node can replace. They agree on daylight saving time.
/// </summary>
/// <param name="Name">As in <c>dcron.crontabs.flavor</c>.</param>
/// <param name="DistributionIds">The <c>os-release</c> IDs of the distributions that ship this cron.</param>
public sealed record CronFlavor(string Name, string DisplayName, ImmutableArray<string> DistributionIds)
{
    public static readonly CronFlavor Debian = new("debian", "Debian's cron", ["debian"]);

    // Ubuntu starts cron with -P, so without PAM, commands get the PATH of a systemd service.
    public static readonly CronFlavor Ubuntu = new("ubuntu", "Ubuntu's cron", ["ubuntu"])
    {
        DefaultPathVariable = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/snap/bin",
        PrefersPamPath = true,
    };

    public static readonly CronFlavor Cronie = new("cronie", "cronie", ["fedora", "rhel", "centos", "amzn", "arch"])
    {
        DefaultPathVariable = "/usr/bin:/bin:/usr/sbin:/sbin",
        SetsUserVariable = true,
        PassesLocaleVariables = true,
        RequiresHomeDirectory = true,
        UsesPamForRootInSystemCrontabs = false,
        PamServices = ["crond", "cronie"],
        SpoolDirectory = "/var/spool/cron",
        RebootMarkerFile = "run/cron.reboot",
        AllowsAnyCronDFileName = true,
        IgnoresWholeFileOnSyntaxError = false,
        AllowsAllUsersByDefault = false,
        HidesSpoolHeader = false,
        HasCronieSyntax = true,
        HasCronieFileRules = true,
        HasCronieCrontabOptions = true,
        ExpandsMailVariables = true,
    };

    public static readonly CronFlavor Suse = Cronie with
    {
        Name = "suse",
        DisplayName = "SUSE's cronie",
        DistributionIds = ["suse"],
        SpoolDirectory = "/var/spool/cron/tabs",
        LockFile = "run/cron.pid",
        HidesSpoolHeader = true,
    };

    public static readonly ImmutableArray<CronFlavor> All = [Debian, Ubuntu, Cronie, Suse];

    /// <summary>The default for a crontab that sets no <c>PATH</c>.</summary>
    public string DefaultPathVariable { get; private init; } = "/usr/bin:/bin";

    public bool PrefersPamPath { get; private init; }

    /// <summary>Whether the daemon sets <c>USER</c> as well as <c>LOGNAME</c>.</summary>
    public bool SetsUserVariable { get; private init; }

    /// <summary>Commands get the daemon's <c>LANG</c>, <c>LANGUAGE</c> and <c>LC_*</c>.</summary>
    public bool PassesLocaleVariables { get; private init; }

    /// <summary>A command that cannot enter its home directory does not start.</summary>
    public bool RequiresHomeDirectory { get; private init; }

    public bool UsesPamForRootInSystemCrontabs { get; private init; } = true;

    public ImmutableArray<string> PamServices { get; private init; } = ["cron"];

    /// <summary>The directory of the users' crontabs.</summary>
    public string SpoolDirectory { get; private init; } = "/var/spool/cron/crontabs";

    /// <summary>Relative to the root directory.</summary>
    public string LockFile { get; private init; } = "run/crond.pid";

    /// <summary>Exists once the <c>@reboot</c> lines have run. Relative to the root directory.</summary>
    public string RebootMarkerFile { get; private init; } = "run/crond.reboot";

    /// <summary>Whether the daemon reads all files in <c>/etc/cron.d</c> except hidden files and editor or RPM
    /// backups.</summary>
    public bool AllowsAnyCronDFileName { get; private init; }

    public bool IgnoresWholeFileOnSyntaxError { get; private init; } = true;

    /// <summary>Without <c>cron.allow</c> and <c>cron.deny</c>, every user may have a crontab.</summary>
    public bool AllowsAllUsersByDefault { get; private init; } = true;

    /// <summary>Whether the <c>crontab</c> command expects and hides three header lines in a user's file.</summary>
    public bool HidesSpoolHeader { get; private init; } = true;

    /// <summary>An empty value needs no quotes, a command may be long, and a range may end on Sunday. The daemon also
    /// knows <c>CRON_TZ</c>, <c>RANDOM_DELAY</c>, <c>~</c> and <c>-n</c>.</summary>
    public bool HasCronieSyntax { get; private init; }

    /// <summary>Any crontab may be a symbolic link or readable by all, and none may be executable.</summary>
    public bool HasCronieFileRules { get; private init; }

    /// <summary>The <c>crontab</c> command has <c>-T</c>, and reads a pipe without <c>-</c>.</summary>
    public bool HasCronieCrontabOptions { get; private init; }

    /// <summary>Whether <c>$NAME</c> is expanded in <c>MAILTO</c> and <c>MAILFROM</c>.</summary>
    public bool ExpandsMailVariables { get; private init; }

    /// <summary>Matches <c>ID</c> first, then <c>ID_LIKE</c>. An unknown system gets Debian's flavor.</summary>
    /// <param name="osRelease">The text of <c>/etc/os-release</c>.</param>
    public static CronFlavor Detect(string osRelease)
    {
        var fields = osRelease
            .Split('\n', StringSplitOptions.TrimEntries)
            .Select(line => line.Split('=', 2))
            .ToLookup(pair => pair[0], pair => pair[^1]);
        var ids = fields["ID"].Concat(fields["ID_LIKE"]).SelectMany(value => value.Trim('"', '\'').Split(' '));
        return ids.SelectMany(id => All.Where(flavor => flavor.DistributionIds.Contains(id))).FirstOrDefault(Debian);
    }
}
