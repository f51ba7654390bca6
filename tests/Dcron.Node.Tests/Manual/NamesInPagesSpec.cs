using System.Text.RegularExpressions;
using Dcron.Node.Configuration;
using Dcron.Node.Hocon;

namespace Dcron.Node.Tests.Manual;

/// <summary>Checks that the pages, headings, files, directories, specs and settings named in the documentation
/// exist.</summary>
public sealed partial class NamesInPagesSpec
{
    private static readonly string[] Folders = ["src", "tests", "bench", "docs", "hocon", "packaging"];
    private static readonly HashSet<string> FileNames =
    [
        .. Folders.SelectMany(folder => Page.Files(folder, "*")).Select(file => Path.GetFileName(file)!),
    ];

    [Fact]
    public void Every_relative_link_resolves() =>
        Page.AssertNone(
            from page in Page.All
            from target in page.LinkTargets
            where !target.Contains("://", StringComparison.Ordinal)
            let parts = target.Split('#')
            let path = parts[0].Length == 0 ? page.Path : Path.Combine(Path.GetDirectoryName(page.Path)!, parts[0])
            where !Exists(path) || (parts.Length > 1 && !Page.Load(path).Anchors.Contains(parts[1]))
            select $"{page}: {target}"
        );

    [Fact]
    public void Every_mentioned_file_and_directory_exists() =>
        Page.AssertNone(
            from page in Page.All
            from code in page.CodeSpans
            where
                (RepositoryPath().IsMatch(code) && !Exists(code))
                || (SourceFile().IsMatch(code) && !FileNames.Contains(code))
            select $"{page}: {code}"
        );

    [Fact]
    public void Every_mentioned_spec_exists() =>
        Page.AssertNone(
            from page in Page.All
            from code in page.CodeSpans
            where Spec().IsMatch(code) && !FileNames.Contains(code + ".cs")
            select $"{page}: {code}"
        );

    [Fact]
    public void Every_mentioned_setting_exists()
    {
        var settings = ConfigLayers
            .LoadReferenceDefaults()
            .Select(setting => setting.Path)
            .Concat(Hocon.Settings.Aliases.Keys)
            .ToList();

        Page.AssertNone(
            from page in Page.All
            from code in page.CodeSpans
            where !SourceFile().IsMatch(code)
            from Match key in Setting().Matches(code)
            let path = key.Value.TrimEnd('.')
            where !settings.Any(known => known == path || HoconPath.IsUnder(known, path))
            select $"{page}: {path}"
        );
    }

    private static bool Exists(string path) =>
        File.Exists(Repository.PathOf(path)) || Directory.Exists(Repository.PathOf(path));

    private const RegexOptions Options = RegexOptions.ExplicitCapture;

    [GeneratedRegex(@"^(src|tests|bench|docs|hocon|packaging)/[\w./-]*$", Options, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex RepositoryPath();

    [GeneratedRegex(@"^\w[\w.-]*\.(cs|razor|css|proto|props|csproj)$", Options, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex SourceFile();

    [GeneratedRegex(@"^[A-Z]\w+Spec$", Options, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Spec();

    [GeneratedRegex(@"(?<![\w./@-])dcron\.[a-z][a-z.-]*(?![\w/])", Options, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Setting();
}
