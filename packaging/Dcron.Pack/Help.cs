using System.IO.Compression;

namespace Dcron.Pack;

internal static class Help
{
    /// <summary>Generates the man pages and shell completions by running the programs. Entry names start with <c>share/</c>.</summary>
    public static async Task<Entry[]> OfProgramsAsync(Plan plan)
    {
        var (cli, node) = (Path.Combine(plan.CompiledOf("Dcron.Cli"), "dcron.dll"), Path.Combine(plan.CompiledOf("Dcron.Node"), "dcrond.dll"));
        return
        [
            (await PrintedAsync("man/man1/dcron.1", cli, "[man]")).Gzipped(CompressionLevel.SmallestSize),
            (await PrintedAsync("man/man8/dcrond.8", node, "[man]")).Gzipped(CompressionLevel.SmallestSize),
            await PrintedAsync("bash-completion/completions/dcron", cli, "completion", "bash"),
            await PrintedAsync("zsh/vendor-completions/_dcron", cli, "completion", "zsh"),
            await PrintedAsync("fish/vendor_completions.d/dcron.fish", cli, "completion", "fish"),
        ];
    }

    private static async Task<Entry> PrintedAsync(string name, params string[] call) => Entry.Text($"share/{name}", await Programs.RunAsync("dotnet", call));
}
