using System.IO.Compression;
using System.Runtime.InteropServices;

namespace Dcron.Pack;

/// <summary>What is to be packed, and where to.</summary>
/// <param name="IsForTests">Only what tests can run, from the libraries that the solution's build has left, and as cheaply as can be.</param>
internal sealed record Plan(string[] Platforms, string Output, bool IsForTests = false)
{
    public static readonly string[] AllPlatforms = ["linux-x64", "linux-arm64", "linux-musl-x64", "osx-arm64", "win-x64"];

    public static string Version => typeof(Plan).Assembly.GetName().Version!.ToString(fieldCount: 3);

    public static string ThisLinux => RuntimeInformation.OSArchitecture == Architecture.Arm64 ? "linux-arm64" : "linux-x64";

    public string[] WithConnectors => IsForTests ? [ThisLinux] : Platforms;

    public CompressionLevel Compression => IsForTests ? CompressionLevel.NoCompression : CompressionLevel.Optimal;

    /// <summary>The configuration of the solution's build that is taken; empty: packing compiles for itself.</summary>
    public string Built => IsForTests ? new DirectoryInfo(AppContext.BaseDirectory).Parent!.Name : "";

    public string Work => Path.Combine(Output, "packing");

    public string Packages => Path.Combine(Output, "packages");

    /// <summary>Takes the place of <see cref="Packages"/> when all is there.</summary>
    public string Unfinished => Path.Combine(Work, "packages");

    /// <returns>Null: these are no arguments of this program.</returns>
    public static Plan? Of(string[] arguments) => arguments switch
    {
        [] => new(AllPlatforms, Path.GetFullPath("artifacts")),
        ["--for-tests", var output] => new([ThisLinux, "win-x64"], Path.GetFullPath(output), IsForTests: true),
        _ => arguments.Except(AllPlatforms).Any() ? null : new([.. AllPlatforms.Intersect(arguments)], Path.GetFullPath("artifacts")),
    };

    public static string? DebianArchitectureOf(string platform) => platform switch { "linux-x64" => "amd64", "linux-arm64" => "arm64", _ => null };

    public string PathOf(string package) => Path.Combine(Unfinished, package);

    public string LayoutOf(string platform) => Path.Combine(Output, "layouts", platform);

    public string PublishedOf(string project, string platform) => Path.Combine(Work, "publish", project, $"release_{platform}");

    public string CompiledOf(string project) => IsForTests ? $"src/{project}/bin/{Built}/net10.0" : Path.Combine(Work, "compiled", "bin", project, "release");
}
