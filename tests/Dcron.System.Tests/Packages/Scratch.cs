namespace Dcron.SystemTests.Packages;

/// <summary>An empty temporary directory outside the repository, deleted on disposal.</summary>
/// <param name="inMemory">Uses /dev/shm if possible, because heavy disk writes stall the etcd of other tests.</param>
internal sealed class Scratch(bool inMemory = false) : IDisposable
{
    private const string SharedMemoryPath = "/dev/shm";

    public string Folder { get; } =
        inMemory && CanUseSharedMemory
            ? Directory.CreateDirectory($"{SharedMemoryPath}/dcron-packages-{Guid.NewGuid():N}").FullName
            : Directory.CreateTempSubdirectory("dcron-packages-").FullName;

    private static bool CanUseSharedMemory
    {
        get
        {
            if (!OperatingSystem.IsLinux())
                return false;
            var mount = File.ReadLines("/proc/mounts").LastOrDefault(line => line.Split(' ')[1] == SharedMemoryPath);
            if (mount is null || mount.Contains("noexec", StringComparison.Ordinal))
                return false;
            return new DriveInfo(SharedMemoryPath).AvailableFreeSpace > 8L << 30;
        }
    }

    public string PathOf(string relative) => Path.Combine(Folder, relative);

    public void Dispose()
    {
        try
        {
            Directory.Delete(Folder, recursive: true);
        }
        catch (IOException)
        {
            // A process that was just killed may still write to the directory, which is harmless.
        }
    }
}
