using Dcron.Testing.Processes;

namespace Dcron.SystemTests.Packages.Upgrades;

/// <summary>The node of an earlier release, built from the repository's history and kept in the
/// <see cref="TestCache"/>.</summary>
internal sealed class OldRelease
{
    // Disables analysis and documentation, so that a newer SDK's warning or a new advisory cannot break the build of a
    // released commit.
    private static readonly string[] BuildOptions =
    [
        "-p:RunAnalyzers=false",
        "-p:EnforceCodeStyleInBuild=false",
        "-p:TreatWarningsAsErrors=false",
        "-p:NuGetAudit=false",
        "-p:CompressionEnabled=false",
        "-p:GenerateDocumentationFile=false",
        "-p:ProduceReferenceAssembly=false",
    ];

    private readonly Lazy<Task<string?>> built;

    private OldRelease(string version, string commit) => (Version, Commit, built) = (version, commit, new(BuildAsync));

    public static OldRelease First { get; } = new("0.1.0", "25e219a");

    public static OldRelease Second { get; } = new("0.2.0", "f73aca43");

    public static OldRelease Third { get; } = new("0.3.0", "fb0397ff");

    public static OldRelease Fourth { get; } = new("0.4.0", "c834010d");

    public string Version { get; }

    private string Commit { get; }

    // The first release had no packages, and used the machine's runtime. Later ones bring the runtime that they target.
    private string[] RuntimeOptions =>
        this == First ? ["-p:RollForward=Major"] : ["--use-current-runtime", "--self-contained"];

    /// <summary>Returns the directory with dcrond. If the clone lacks the commit, the test is skipped, or fails in the
    /// release tier.</summary>
    public async Task<string> GetDirectoryAsync()
    {
        var folder = await built.Value;
        var missing =
            $"The upgrade from {Version} is untested, because this clone lacks commit {Commit}. 'git fetch --unshallow' gets it.";
        Assert.False(folder is null && Environment.GetEnvironmentVariable("TEST_REQUIRES_RELEASES") == "1", missing);
        Assert.SkipWhen(folder is null, missing);
        return folder!;
    }

    private async Task<string?> BuildAsync()
    {
        var kept = TestCache.PathOf($"releases/{Version}/dcrond");
        if (Directory.Exists(kept))
            return kept;
        if ((await new Command("sh", "-c", $"git cat-file -e '{Commit}^{{commit}}'").RunAsync()).ExitCode != 0)
            return null;

        using var source = new Scratch();
        await new Command("git", "archive", "--output", source.PathOf("source.tar"), Commit).OutputAsync();
        await new Command("tar", "-xf", "source.tar") { Folder = source.Folder }.OutputAsync();
        // It asks for the SDK of its time, which the machine may no longer have.
        File.Delete(source.PathOf("global.json"));
        var part = $"{kept}.{Guid.NewGuid():n}.part";
        try
        {
            var publish = new Command(
                "dotnet",
                [
                    "publish",
                    "src/Dcron.Node",
                    "--configuration",
                    "Release",
                    "--output",
                    part,
                    "--verbosity",
                    "quiet",
                    "-m:1",
                    .. RuntimeOptions,
                    .. BuildOptions,
                ]
            );
            await (publish with { Folder = source.Folder, ExitTimeout = TimeSpan.FromMinutes(20) }).OutputAsync();
            Directory.Move(part, kept);
        }
        catch (IOException) when (Directory.Exists(kept))
        {
            // A test run in another clone finished the same build first.
        }
        finally
        {
            if (Directory.Exists(part))
                Directory.Delete(part, recursive: true);
        }

        return kept;
    }
}
