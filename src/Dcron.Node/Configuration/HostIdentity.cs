namespace Dcron.Node.Configuration;

/// <summary>
/// The machine after which a node without <c>dcron.node.name</c> is named. The data directory keeps the first host
/// name, because pauses and crontab state are tied to the node's name. A copy of that directory on another machine does
/// not inherit the name.
/// </summary>
/// <param name="MachineId">Empty on a system without a machine ID. Null in a container, which always uses its current
/// host name, because replicas may share a volume.</param>
internal sealed record HostIdentity(string HostName, string? MachineId)
{
    public static HostIdentity Current =>
        field ??= new(
            Environment.MachineName,
            IsContainer() ? null : HashMachineId(ReadLinesOrEmpty("/etc/machine-id"))
        );

    public static string GetHostNameFilePath(string dataDir) => Path.Combine(dataDir, "host-name");

    public string ResolveHostName(string dataDir) => ReadSavedName(dataDir) ?? HostName;

    /// <exception cref="IOException"/>
    /// <exception cref="UnauthorizedAccessException"/>
    public void SaveHostName(string dataDir)
    {
        if (MachineId is null || ReadSavedName(dataDir) is not null)
            return;
        PrivateFile.CreateFolder(dataDir);
        PrivateFile.Write(GetHostNameFilePath(dataDir), $"{HostName}\n{MachineId}\n");
    }

    private string? ReadSavedName(string dataDir) =>
        ReadLinesOrEmpty(GetHostNameFilePath(dataDir)) is [{ Length: > 0 } name, var machine] && machine == MachineId
            ? name
            : null;

    // Check the parent PID too: a container that is used like a virtual machine does not start the node as, or directly
    // under, PID 1.
    private static bool IsContainer() =>
        Environment.GetEnvironmentVariable("KUBERNETES_SERVICE_HOST") is not null
        || (
            (File.Exists("/.dockerenv") || File.Exists("/run/.containerenv"))
            && ReadLinesOrEmpty("/proc/self/status").Any(line => line is "PPid:\t0" or "PPid:\t1")
        );

    // Only a hash is stored, because machine-id(5) asks applications not to store the ID itself.
    private static string HashMachineId(string[] id) =>
        id is [var first, ..]
            ? Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"dcron {first}")))
            : "";

    private static string[] ReadLinesOrEmpty(string path)
    {
        try
        {
            return File.Exists(path) ? File.ReadAllLines(path) : [];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
