using System.Globalization;
using Dcron.Core.Work;
using Dcron.Runners.Platform;

namespace Dcron.Runners.Shell.Cron;

/// <summary>What Debian's cron gives a line, apart from its PAM session.</summary>
internal static class CronEnvironment
{
    public const string DefaultPath = "/usr/bin:/bin";

    /// <summary>cron's own working directory, in which a command stays if it cannot enter its home.</summary>
    public const string FallbackDirectory = "/var/spool/cron";

    /// <summary>cron's defaults, then the file's variables. A file cannot change LOGNAME.</summary>
    public static Dictionary<string, string> Of(ShellWork work, Account account)
    {
        var variables = new Dictionary<string, string> { ["SHELL"] = work.Shell ?? "/bin/sh", ["HOME"] = account.Home, ["PATH"] = DefaultPath };
        foreach (var (name, value) in work.Environment) variables[name] = value;
        variables["LOGNAME"] = account.Name;
        return variables;
    }

    /// <summary>The work with the shell and the directory that the file's variables select.</summary>
    public static ShellWork Apply(ShellWork work, CronLaunch cron) => work with
    {
        Shell = work.Environment.GetValueOrDefault("SHELL") is { Length: > 0 } shell ? shell : work.Shell,
        WorkingDirectory = work.Environment.GetValueOrDefault("HOME") is { Length: > 0 } home ? home : cron.InheritsEnvironment ? null : work.WorkingDirectory,
        // The node's own user may have no name.
        User = cron.InheritsEnvironment ? null : work.User,
    };

    /// <summary>The node's account, also in a container where it has only a number.</summary>
    public static Account NodeAccount() =>
        Account.FindNodesOwn() ?? new Account(LibC.geteuid().ToString(CultureInfo.InvariantCulture), LibC.geteuid(), LibC.getegid(), "/");
}
