using System.IO.Compression;
using System.Runtime.InteropServices;

namespace Dcron.Pack;

/// <summary>The platforms to package, and the output paths.</summary>
/// <param name="IsForTests">Builds only what the tests can run, as cheaply as possible, from the solution's existing
/// build output.</param>
internal sealed record Plan(string[] Platforms, string OutputDirectory, bool IsForTests = false)
{
    public static readonly string[] AllPlatforms =
    [
        "linux-x64",
        "linux-arm64",
        "linux-musl-x64",
        "osx-arm64",
        "win-x64",
    ];

    public static string Version => typeof(Plan).Assembly.GetName().Version!.ToString(fieldCount: 3);

    public static string HostLinuxPlatform =>
        RuntimeInformation.OSArchitecture == Architecture.Arm64 ? "linux-arm64" : "linux-x64";

    public string[] ConnectorPlatforms => IsForTests ? [HostLinuxPlatform] : Platforms;

    public CompressionLevel Compression => IsForTests ? CompressionLevel.NoCompression : CompressionLevel.Optimal;

    /// <summary>The solution build configuration to reuse. Empty if packaging compiles the projects itself.</summary>
    public string PrebuiltConfiguration => IsForTests ? new DirectoryInfo(AppContext.BaseDirectory).Parent!.Name : "";

    public string WorkDirectory => Path.Combine(OutputDirectory, "packing");

    public string PackagesDirectory => Path.Combine(OutputDirectory, "packages");

    /// <summary>The directory in which packages are built. It replaces <see cref="PackagesDirectory"/> once all
    /// packages are complete.</summary>
    public string StagingDirectory => Path.Combine(WorkDirectory, "packages");

    /// <returns>Null if the arguments are invalid.</returns>
    public static Plan? Parse(string[] arguments) =>
        arguments switch
        {
            [] => new(AllPlatforms, Path.GetFullPath("artifacts")),
            ["--for-tests", var output] => new(
                [HostLinuxPlatform, "win-x64"],
                Path.GetFullPath(output),
                IsForTests: true
            ),
            _ => arguments.Except(AllPlatforms).Any()
                ? null
                : new([.. AllPlatforms.Intersect(arguments)], Path.GetFullPath("artifacts")),
        };

    public static string? GetDebianArchitecture(string platform) =>
        platform switch
        {
            "linux-x64" => "amd64",
            "linux-arm64" => "arm64",
            _ => null,
        };

    public string GetPackagePath(string package) => Path.Combine(StagingDirectory, package);

    public string GetLayoutDirectory(string platform) => Path.Combine(OutputDirectory, "layouts", platform);

    public string GetPublishDirectory(string project, string platform) =>
        Path.Combine(WorkDirectory, "publish", project, $"release_{platform}");

    public string GetBuildDirectory(string project) =>
        IsForTests
            ? $"src/{project}/bin/{PrebuiltConfiguration}/net11.0"
            : Path.Combine(WorkDirectory, "compiled", "bin", project, "release");
}
