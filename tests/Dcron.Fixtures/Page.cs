using System.Collections.Immutable;
using System.Text.RegularExpressions;

namespace Dcron.Fixtures;

/// <summary>A Markdown page of the repository: a page under docs/ or a README.md.</summary>
/// <param name="Path">Relative to the repository root.</param>
internal sealed partial record Page(string Path, string Text)
{
    public static readonly ImmutableArray<Page> All =
    [
        Load("README.md"),
        .. ((string[])["docs", "src", "tests"]).SelectMany(folder => Files(folder, "*.md")).Select(Load),
    ];

    /// <summary>The fenced code blocks and their languages.</summary>
    public IEnumerable<(string Language, string Text)> Blocks =>
        Fenced().Matches(Text).Select(block => (block.Groups["language"].Value, block.Groups["text"].Value));

    /// <summary>The text outside fenced code blocks.</summary>
    public string Prose => Fenced().Replace(Text, "");

    /// <summary>The inline code spans in the prose.</summary>
    public IEnumerable<string> CodeSpans =>
        Code().Matches(Prose).Select(code => code.Groups["text"].Value.Replace("\\|", "|", StringComparison.Ordinal));

    /// <summary>The heading anchors, as GitHub generates them.</summary>
    public IEnumerable<string> Anchors
    {
        get
        {
            var seen = new Dictionary<string, int>();
            foreach (var heading in Heading().Matches(Prose).Select(heading => heading.Groups["text"].Value))
            {
                var text = Link().Replace(heading, "${text}").ToLowerInvariant();
                var name = string.Concat(text.Where(c => char.IsLetterOrDigit(c) || c is ' ' or '-' or '_'))
                    .Replace(' ', '-');
                seen[name] = seen.GetValueOrDefault(name) + 1;
                yield return seen[name] == 1 ? name : $"{name}-{seen[name] - 1}";
            }
        }
    }

    /// <summary>The targets of links and images outside code.</summary>
    public IEnumerable<string> LinkTargets =>
        Link().Matches(Code().Replace(Prose, "")).Select(link => link.Groups["target"].Value);

    public static Page Load(string path) => new(path, File.ReadAllText(System.IO.Path.Combine(Repository.Root, path)));

    /// <summary>Repository-relative paths of the matching files under a directory, excluding build output.</summary>
    public static IEnumerable<string> Files(string folder, string pattern) =>
        from file in Directory.EnumerateFiles(
            System.IO.Path.Combine(Repository.Root, folder),
            pattern,
            SearchOption.AllDirectories
        )
        let path = System.IO.Path.GetRelativePath(Repository.Root, file).Replace('\\', '/')
        where !path.Split('/').Any(part => part is "bin" or "obj")
        select path;

    /// <summary>Fails with a list of the problems, if there are any.</summary>
    public static void AssertNone(IEnumerable<string> problems)
    {
        var found = string.Join("\n", problems);
        Assert.True(found.Length == 0, found);
    }

    public override string ToString() => Path;

    private const RegexOptions Options = RegexOptions.Multiline | RegexOptions.ExplicitCapture;

    [GeneratedRegex(
        @"^```(?<language>\w*)\n(?<text>.*?)^```$",
        Options | RegexOptions.Singleline,
        matchTimeoutMilliseconds: 10_000
    )]
    private static partial Regex Fenced();

    [GeneratedRegex(@"(?<ticks>`+)(?<text>.+?)\k<ticks>(?!`)", Options, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Code();

    [GeneratedRegex(@"^#+ (?<text>.+)$", Options, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Heading();

    [GeneratedRegex(@"\[(?<text>[^\[\]]*)\]\((?<target>[^)\s]+)\)", Options, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Link();
}
