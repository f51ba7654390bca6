using Dcron.Testing.Processes;

namespace Dcron.SystemTests.Packages;

/// <summary>The output of Dcron.Pack, which runs once for all tests. Set DCRON_PACKED to reuse existing output, such as
/// <c>artifacts</c>.</summary>
internal static class BuiltPackages
{
    private static readonly Lazy<Task<string>> Folder = new(PackAsync);

    /// <summary>The directory that a platform's archives are made from: both programs and their runtime.</summary>
    public static async Task<string> GetLayoutDirectoryAsync(string platform) =>
        Path.Combine(await Folder.Value, "layouts", platform);

    public static async Task<string> GetPackagesDirectoryAsync() => Path.Combine(await Folder.Value, "packages");

    public static async Task<string> FindPackageAsync(string pattern) =>
        Assert.Single(Directory.GetFiles(await GetPackagesDirectoryAsync(), pattern));

    private static async Task<string> PackAsync()
    {
        if (Environment.GetEnvironmentVariable("DCRON_PACKED") is { } packed)
            return Repository.PathOf(packed);
        var program =
            $"packaging/Dcron.Pack/bin/{new DirectoryInfo(AppContext.BaseDirectory).Parent!.Name}/net11.0/Dcron.Pack.dll";
        var output = new Scratch(inMemory: true);
        AppDomain.CurrentDomain.ProcessExit += (_, _) => output.Dispose();
        await new Command("dotnet", program, "--for-tests", output.Folder)
        {
            ExitTimeout = TimeSpan.FromMinutes(30),
        }.OutputAsync();
        return output.Folder;
    }
}
