using Dcron.Core.Work;
using Dcron.Runners.Platform;
using Dcron.Runners.Shell.Cron;

namespace Dcron.Runners.Shell;

/// <summary>Finds the directory that a command starts in.</summary>
internal static class WorkingDirectories
{
    /// <summary>Does not touch the directory.</summary>
    /// <returns>The fallback is for a directory that cannot be entered; null: the command does not start then.</returns>
    public static (string Directory, string? Fallback) Of(ShellWork work, Account? account, bool isLikeCron)
    {
        var asked = work.WorkingDirectory ?? (account is null ? Environment.CurrentDirectory : ShellWork.HomeFolder);
        // A user such as nobody has a home that does not exist; login then goes to the root folder, and so do we.
        var fallback = isLikeCron ? CronEnvironment.FallbackDirectory : asked == ShellWork.HomeFolder ? "/" : null;
        if (asked == ShellWork.HomeFolder) return (HomeOf(account) is var home && Path.IsPathFullyQualified(home) ? home : "/", fallback);

        if (asked is ['~', var next, ..] && (next == '/' || next == Path.DirectorySeparatorChar)) asked = HomeOf(account) + asked[1..];
        return (isLikeCron ? Path.GetFullPath(asked, CronEnvironment.FallbackDirectory) : Path.GetFullPath(asked), fallback);
    }

    /// <summary>Checks it with the node's permissions.</summary>
    /// <exception cref="CannotStartException"/>
    public static string Check(string directory, string? fallback, string node)
    {
        if (fallback is not null) return Array.Find([directory, fallback], Directory.Exists) ?? "/";
        if (File.Exists(directory)) throw new CannotStartException($"the working directory '{directory}' on node {node} is a file");
        if (!Directory.Exists(directory)) throw new CannotStartException($"the working directory '{directory}' does not exist on node {node}");
        if (!OperatingSystem.IsWindows() && LibC.access(directory, LibC.CanExecute) != 0)
            throw new CannotStartException($"the working directory '{directory}' on node {node} cannot be entered: permission denied");
        return directory;
    }

    private static string HomeOf(Account? account)
    {
        if (OperatingSystem.IsWindows()) return Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);
        return (account ?? Account.FindNodesOwn())?.Home ?? "/";
    }
}
