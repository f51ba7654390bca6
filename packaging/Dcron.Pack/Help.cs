using System.IO.Compression;

namespace Dcron.Pack;

internal static class Help
{
    /// <summary>Generates the man pages and shell completions by running the programs. Entry names start with
    /// <c>share/</c>.</summary>
    public static async Task<Entry[]> GenerateAsync(Plan plan)
    {
        var cli = Path.Combine(plan.GetBuildDirectory("Dcron.Cli"), "dcron.dll");
        var node = Path.Combine(plan.GetBuildDirectory("Dcron.Node"), "dcrond.dll");
        return
        [
            (await CaptureOutputAsync("man/man1/dcron.1", cli, "[man]")).ToGzipped(CompressionLevel.SmallestSize),
            (await CaptureOutputAsync("man/man8/dcrond.8", node, "[man]")).ToGzipped(CompressionLevel.SmallestSize),
            await CaptureOutputAsync("bash-completion/completions/dcron", cli, "completion", "bash"),
            await CaptureOutputAsync("zsh/vendor-completions/_dcron", cli, "completion", "zsh"),
            await CaptureOutputAsync("fish/vendor_completions.d/dcron.fish", cli, "completion", "fish"),
        ];
    }

    private static async Task<Entry> CaptureOutputAsync(string name, params string[] call) =>
        Entry.FromText($"share/{name}", await Programs.RunAsync("dotnet", call));
}
