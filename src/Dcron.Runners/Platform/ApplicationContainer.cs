namespace Dcron.Runners.Platform;

/// <summary>Recognizes an application container by its process 1. A system container has an init that runs as root, and
/// counts as a machine.</summary>
public static class ApplicationContainer
{
    /// <summary>Whether process 1 runs as this process's user, who is not root. Nobody else can then log in.</summary>
    public static bool IsSingleUser => LookUp("/proc/1") is { OwnerUid: not 0 } init && init.OwnerUid == LibC.geteuid();

    public static bool IsDetected =>
        IsSingleUser || LookUp("/proc/1/exe")?.IsSameFile(LookUp("/proc/self/exe")) == true;

    private static FileStatus? LookUp(string path)
    {
        try
        {
            return OperatingSystem.IsLinux() ? FileStatus.ForPath(path) : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
