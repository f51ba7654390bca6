namespace Dcron.Chaos.Topology;

/// <summary>Locates libfaketime, which shifts the clock of a single process.</summary>
internal static class FakeTime
{
    /// <summary>Returns the library's path, or logs a message and returns null if it is not installed.</summary>
    public static string? Find(Action<string> log)
    {
        var found = Directory.Exists("/usr/lib")
            ? Directory
                .GetDirectories("/usr/lib", "*-linux-gnu")
                .Select(d => Path.Combine(d, "faketime", "libfaketimeMT.so.1"))
                .FirstOrDefault(File.Exists)
            : null;
        if (found is null)
            log("no shifted clocks: libfaketime is not installed (./build.sh deps)");
        return found;
    }
}
