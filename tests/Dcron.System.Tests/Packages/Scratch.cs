namespace Dcron.SystemTests.Packages;

/// <summary>An empty folder outside the repository, which goes with the test.</summary>
/// <param name="inMemory">Where that can be had. Writing much to the disk holds up the etcd of other tests.</param>
internal sealed class Scratch(bool inMemory = false) : IDisposable
{
    private const string Memory = "/dev/shm";

    public string Folder { get; } = inMemory && HasMemory
        ? Directory.CreateDirectory($"{Memory}/dcron-packages-{Guid.NewGuid():N}").FullName
        : Directory.CreateTempSubdirectory("dcron-packages-").FullName;

    private static bool HasMemory => OperatingSystem.IsLinux()
        && File.ReadLines("/proc/mounts").LastOrDefault(mount => mount.Split(' ')[1] == Memory)?.Contains("noexec", StringComparison.Ordinal) == false
        && new DriveInfo(Memory).AvailableFreeSpace > 8L << 30;

    public string PathOf(string relative) => Path.Combine(Folder, relative);

    public void Dispose()
    {
        try
        {
            Directory.Delete(Folder, recursive: true);
        }
        catch (IOException)
        {
            // A process that was just killed may still write there. That says nothing about the product.
        }
    }
}
