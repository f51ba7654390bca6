namespace Dcron.Node.Configuration;

/// <summary>Finds configurations that let other users of the machine read or run more than they should.</summary>
internal static class Exposure
{
    private const UnixFileMode OtherUsersPermissions =
        UnixFileMode.OtherRead | UnixFileMode.OtherWrite | UnixFileMode.OtherExecute;

    /// <summary>Describes each problem with its remedy.</summary>
    public static IEnumerable<string> FindSecurityProblems(NodeConfig config, bool isRoot)
    {
        if (OperatingSystem.IsWindows())
            yield break;
        if (IsAccessibleToOthers(config.DataDir))
            yield return $"other users can open the data directory, which holds commands and their output. Run 'chmod o= {config.DataDir}', and reload";

        // Full authentication also needs a node certificate, because without one the cluster port accepts every local
        // user.
        var runsOthersLines = config.Crontabs is { SpoolDirectory: not null } or { SystemPaths.IsEmpty: false };
        var isAuthenticated = config.Trust is not null && config.Access.IsAuthenticationRequired;
        if (isRoot && runsOthersLines && !config.IsFallback && !isAuthenticated)
        {
            var remedy = config.Trust is null
                ? "Stop the node and run 'dcrond init'"
                : "Remove dcron.auth.mode = anonymous, and restart the node";
            yield return $"the node runs crontabs as root without full authentication, so every local user can run commands as root. {remedy}";
        }
    }

    [System.Runtime.Versioning.UnsupportedOSPlatform("windows")]
    private static bool IsAccessibleToOthers(string directory)
    {
        try
        {
            // A container engine creates volumes for root and opens them to the container's only user, who cannot
            // change their mode.
            if (ApplicationContainer.IsSingleUser && FileStatus.ForPath(directory) is { OwnerUid: 0 })
                return false;
            return (File.GetUnixFileMode(directory) & OtherUsersPermissions) != UnixFileMode.None;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
