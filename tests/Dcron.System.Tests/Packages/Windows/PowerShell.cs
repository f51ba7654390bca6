namespace Dcron.SystemTests.Packages.Windows;

/// <summary>The PowerShell that <c>./build.sh deps</c> downloads. Its package includes the Windows build.</summary>
internal static class PowerShell
{
    private static readonly string Folder = TestCache.PathOf("powershell");

    public static string Executable => Path.Combine(Folder, "pwsh");

    /// <summary>Keeps PowerShell offline, and lets it use a later runtime than it targets.</summary>
    public static Dictionary<string, string?> Variables =>
        new()
        {
            ["POWERSHELL_TELEMETRY_OPTOUT"] = "1",
            ["POWERSHELL_UPDATECHECK"] = "Off",
            ["DOTNET_ROLL_FORWARD"] = "Major",
        };

    /// <summary>Installs PowerShell under Wine. The PowerShell package has no .NET runtime, so the runtime bundled with
    /// Dcron is used.</summary>
    /// <returns>The environment variables that a job needs to run PowerShell.</returns>
    public static Dictionary<string, string?> Install(Wine wine, string to)
    {
        var own = Path.GetDirectoryName(Directory.GetFiles(Folder, "pwsh.exe", SearchOption.AllDirectories).Single())!;
        var dcron = wine.PathOf(Wine.InstallDirectory);
        var folder = Directory.CreateDirectory(wine.PathOf(to)).FullName;
        string[] sources =
        [
            $"{own}/runtimes/win-x64/native",
            $"{own}/runtimes/win-x64/lib/netstandard1.6",
            $"{own}/runtimes/win/lib/net10.0",
            own,
            dcron,
            // Assemblies that PowerShell expects from the Windows Desktop runtime.
            $"{own}/../unix/runtimes/win/lib/net10.0",
            $"{own}/../unix",
        ];
        foreach (
            var file in sources
                .SelectMany(Directory.GetFileSystemEntries)
                .DistinctBy(Path.GetFileName)
                .Where(file => Path.GetExtension(file) != ".json")
        )
            File.CreateSymbolicLink(Path.Combine(folder, Path.GetFileName(file)), file);
        File.Copy(Path.Combine(dcron, "dcron.runtimeconfig.json"), Path.Combine(folder, "pwsh.runtimeconfig.json"));
        File.Copy(
            $"{dcron}/hostfxr.dll",
            $"{Directory.CreateDirectory($"{folder}/host/fxr/11.0.0").FullName}/hostfxr.dll"
        );
        return new(Variables) { ["Path"] = to, ["DOTNET_ROOT_X64"] = to };
    }
}
