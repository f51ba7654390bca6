using Dcron.Runners.Platform;
using Dcron.Runners.Shell.Cron;

namespace Dcron.Runners.Shell;

/// <summary>Finds the directory that a command starts in.</summary>
internal static class WorkingDirectories
{
    /// <summary>Computes the directory without validating it.</summary>
    /// <returns>The directory, and a fallback in case it cannot be entered. With a null fallback, the command then
    /// fails to start.</returns>
    public static (string Directory, string? Fallback) Resolve(
        ShellWork work,
        Account? account,
        bool isLikeCron,
        string? startDirectory
    )
    {
        var asked = work.WorkingDirectory
            ?? (account is null ? GetNodeDirectory(startDirectory) : ShellWork.HomeDirectoryAlias);
        // Like login, fall back to the root directory if the home directory does not exist, as for the user "nobody".
        var fallback =
            isLikeCron ? CronEnvironment.FallbackDirectory
            : asked == ShellWork.HomeDirectoryAlias ? "/"
            : null;
        if (asked == ShellWork.HomeDirectoryAlias)
            return (GetHomeDirectory(account) is var home && Path.IsPathFullyQualified(home) ? home : "/", fallback);

        if (asked is ['~', var next, ..] && (next == '/' || next == Path.DirectorySeparatorChar))
            asked = GetHomeDirectory(account) + asked[1..];
        if (Path.IsPathFullyQualified(asked))
            return (Path.GetFullPath(asked), fallback);
        var parent = isLikeCron ? CronEnvironment.FallbackDirectory : GetNodeDirectory(startDirectory);
        return (Path.GetFullPath(asked, parent), fallback);
    }

    /// <summary>The working directory of this process, or null if it was deleted or cannot be read.</summary>
    public static string? FindCurrent()
    {
        try
        {
            return Environment.CurrentDirectory;
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Checks the directory with the node's permissions, and returns the one to use.</summary>
    /// <exception cref="CannotStartException"/>
    public static string ValidateOrFallBack(string directory, string? fallback, string node)
    {
        if (fallback is not null)
            return Array.Find([directory, fallback], Directory.Exists) ?? "/";
        if (File.Exists(directory))
            throw new CannotStartException($"the working directory '{directory}' on node {node} is a file");
        if (!Directory.Exists(directory))
            throw new CannotStartException($"the working directory '{directory}' does not exist on node {node}");
        if (!OperatingSystem.IsWindows() && LibC.access(directory, LibC.ExecuteAccess) != 0)
            throw new CannotStartException(
                $"the working directory '{directory}' on node {node} cannot be entered: permission denied"
            );
        return directory;
    }

    // A process keeps its old directory when a deployment replaces it, so the path from the start takes precedence.
    private static string GetNodeDirectory(string? startDirectory) =>
        (Directory.Exists(startDirectory) ? startDirectory : FindCurrent() ?? startDirectory)
        ?? throw new CannotStartException(
            "the node's working directory does not exist; restart the node in another directory"
        );

    private static string GetHomeDirectory(Account? account)
    {
        if (OperatingSystem.IsWindows())
            return Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);
        return (account ?? Account.FindNodeUser())?.Home ?? "/";
    }
}
