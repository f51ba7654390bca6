using Dcron.Runners.Platform;

namespace Dcron.Runners.Shell.Cron;

/// <summary>The environment that cron gives a line, excluding its PAM session.</summary>
internal static class CronEnvironment
{
    /// <summary>cron's own working directory, in which a command stays if it cannot enter its home.</summary>
    public const string FallbackDirectory = "/var/spool/cron";

    /// <summary>Builds cron's defaults plus the file's variables, which cannot override the user name. PAM's variables
    /// override <c>BelowPam</c> but not <c>AbovePam</c>.</summary>
    public static (Dictionary<string, string> BelowPam, Dictionary<string, string> AbovePam) Build(
        ShellWork work,
        Account account,
        CronFlavor flavor,
        IEnumerable<KeyValuePair<string, string>> nodeVariables
    )
    {
        var below = new Dictionary<string, string>();
        var above = new Dictionary<string, string> { ["SHELL"] = work.Shell ?? "/bin/sh", ["HOME"] = account.Home };
        (flavor.PrefersPamPath ? below : above)["PATH"] = flavor.DefaultPathVariable;
        foreach (var (name, value) in flavor.PassesLocaleVariables ? nodeVariables : [])
            if (name is "LANG" or "LANGUAGE" or ['L', 'C', '_', ..])
                above[name] = value;
        foreach (var (name, value) in work.Environment)
            above[name] = value;
        above["LOGNAME"] = account.Name;
        if (flavor.SetsUserVariable)
            above["USER"] = account.Name;
        return (below, above);
    }

    /// <summary>Applies the shell and working directory that the crontab's variables select.</summary>
    public static ShellWork ApplyCrontabVariables(ShellWork work, CronLaunch cron)
    {
        var defaultDirectory = cron.InheritsEnvironment ? null : work.WorkingDirectory;
        var home = work.Environment.GetValueOrDefault("HOME");
        return work with
        {
            Shell = work.Environment.GetValueOrDefault("SHELL") is { Length: > 0 } shell ? shell : work.Shell,
            WorkingDirectory = string.IsNullOrEmpty(home) ? defaultDirectory : home,
            // A line that inherits the node's environment runs as the node's own user. Null selects that user, who may
            // have no name.
            User = cron.InheritsEnvironment ? null : work.User,
        };
    }

    /// <summary>The node's account, even in a container where it has only a UID.</summary>
    public static Account GetNodeAccount() =>
        Account.FindNodeUser()
        ?? new Account(LibC.geteuid().ToString(CultureInfo.InvariantCulture), LibC.geteuid(), LibC.getegid(), "/");
}
