using System.Text.RegularExpressions;

namespace Dcron.Node.Tests.Manual.Generated;

/// <summary>Renders docs/reference/settings.md from the comments in the reference.conf files. A comment describes the
/// keys up to the next empty line.</summary>
internal static partial class SettingsPage
{
    private const string Introduction = """
        # Settings reference

        Every `dcron.*` setting with its default. [Configuration](../operate/configuration.md) explains how to set them in files, in the environment and
        with `--set`. Akka's settings are in [hocon/dcron.conf](../../hocon/dcron.conf), and those of the etcd plugin in its
        [reference.conf](../../src/Akka.Persistence.Etcd/reference.conf).

        This page is generated from the comments in the `reference.conf` files.

        """;

    private static readonly string[] Sources = ["src/Dcron.Node/reference.conf", "src/Dcron.Actors/reference.conf"];

    /// <param name="Default">Null for a section.</param>
    internal sealed record Entry(string Path, string? Default, string Description)
    {
        public bool IsSection => Default is null;

        public string Group => string.Join('.', Path.Split('.').Take(2));
    }

    public static IEnumerable<Entry> Entries() => Sources.SelectMany(source => Read(Page.Load(source).Text));

    public static string Render()
    {
        List<string> lines = [Introduction];
        foreach (
            var group in Entries()
                .Where(entry => entry.Path != "dcron")
                .GroupBy(entry => entry.Group)
                .OrderBy(g => g.Key, StringComparer.Ordinal)
        )
        {
            lines.AddRange([$"## {group.Key}", ""]);
            var described = group
                .Where(entry => entry.Description.Length > 0)
                .ToLookup(entry => entry.IsSection && entry.Path == group.Key);
            lines.AddRange(described[true].SelectMany(section => new[] { Describe(section), "" }));
            lines.AddRange(
                Markdown.Table(
                    ["Setting", "Default", "Description"],
                    [.. described[false].GroupBy(GetRowKey).Select(RenderRow)]
                )
            );
        }

        return string.Join('\n', lines);
    }

    private static (string Section, string Description) GetRowKey(Entry entry) =>
        (entry.Path[..entry.Path.LastIndexOf('.')], entry.Description);

    private static string RenderRow(IEnumerable<Entry> entries) =>
        Markdown.Row(
            string.Join(
                "<br>",
                entries.Select(entry => entry.IsSection ? $"**{entry.Path}**" : Markdown.Code(entry.Path))
            ),
            string.Join("<br>", entries.Select(entry => entry.Default is { } value ? Markdown.Code(value) : "")),
            Describe(entries.First())
        );

    private static string Describe(Entry entry) =>
        ManualPage().Replace(Markdown.Text(entry.Description), "[${page}](../${page})");

    private static IEnumerable<Entry> Read(string hocon)
    {
        var sections = new Stack<string>();
        var comment = "";
        foreach (var line in hocon.Split('\n').Select(line => line.Trim()))
        {
            if (line.StartsWith('#'))
            {
                comment = $"{comment} {line[1..].Trim()}".Trim();
            }
            else if (line is "" or "}")
            {
                if (line == "}")
                    sections.Pop();
                comment = "";
            }
            else if (line.EndsWith('{'))
            {
                sections.Push(sections.TryPeek(out var outer) ? $"{outer}.{line[..^1].Trim()}" : line[..^1].Trim());
                yield return new Entry(sections.Peek(), null, comment);
                comment = "";
            }
            else
            {
                foreach (var (key, value) in ParseAssignments(line))
                    yield return new Entry($"{sections.Peek()}.{key}", value, comment);
            }
        }
    }

    private static IEnumerable<(string Key, string Value)> ParseAssignments(string line)
    {
        if (InlineSection().Match(line) is not { Success: true } section)
            return [(line.Split(" = ")[0], line.Split(" = ", 2)[1])];

        var name = section.Groups["name"].Value;
        var body = section.Groups["body"].Value.Trim();
        return body.Length == 0
            ? [(name, "{}")]
            : body.Split(", ").SelectMany(ParseAssignments).Select(inner => ($"{name}.{inner.Key}", inner.Value));
    }

    [GeneratedRegex(
        @"^(?<name>[\w.-]+) \{(?<body>.*)\}$",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 10_000
    )]
    private static partial Regex InlineSection();

    [GeneratedRegex(@"docs/(?<page>[\w/-]+\.md)", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex ManualPage();
}
