namespace Dcron.Packages.Tests.Upgrades;

/// <summary>The node of release 0.1.0, built from the repository's history and kept under artifacts/releases.</summary>
internal static class OldRelease
{
    public const string Version = "0.1.0";

    private const string Commit = "25e219a";

    private static readonly Lazy<Task<string?>> Folder = new(BuildAsync);

    /// <summary>Holds dcrond, which needs the machine's runtime. Skips the test where it cannot be had.</summary>
    public static async Task<string> FolderAsync()
    {
        var folder = await Folder.Value;
        Assert.SkipWhen(folder is null, $"This clone lacks commit {Commit}, from which release {Version} is built. 'git fetch --unshallow' gets it.");
        return folder!;
    }

    private static async Task<string?> BuildAsync()
    {
        var kept = Repository.PathOf($"artifacts/releases/{Commit}/dcrond");
        if (Directory.Exists(kept)) return kept;
        if ((await new Command("sh", "-c", $"git cat-file -e '{Commit}^{{commit}}'").RunAsync()).ExitCode != 0) return null;

        using var source = new Scratch();
        await new Command("git", "archive", "--output", source.PathOf("source.tar"), Commit).OutputAsync();
        await new Command("tar", "-xf", "source.tar") { Folder = source.Folder }.OutputAsync();
        var publish = new Command(
            "dotnet", "publish", "src/Dcron.Node", "--configuration", "Release", "--output", kept + ".part", "--verbosity", "quiet", "-m:1",
            "-p:RunAnalyzers=false", "-p:NuGetAudit=false", "-p:CompressionEnabled=false", "-p:DebugType=none");
        await (publish with { Folder = source.Folder, Patience = TimeSpan.FromMinutes(20) }).OutputAsync();
        if (Environment.GetEnvironmentVariable("DCRON_PUBLISHED") is { Length: > 0 } published) Suite.Precompiled.CopyInto(kept + ".part", published);
        Directory.Move(kept + ".part", kept);
        return kept;
    }
}
