using System.Text;

namespace Dcron.Node.Tests.Manual.Generated;

internal static class Markdown
{
    public static string Text(string? plain)
    {
        var text = new StringBuilder();
        foreach (var c in (plain ?? "").ReplaceLineEndings(" "))
            text.Append(c is '\\' or '*' or '<' or '|' or '`' ? $"\\{c}" : $"{c}");
        return text.ToString();
    }

    /// <summary>Formats inline code for a table cell.</summary>
    public static string Code(string plain) => $"`{plain.Replace("|", "\\|", StringComparison.Ordinal)}`";

    public static string Row(params string[] cells) => $"| {string.Join(" | ", cells)} |";

    /// <summary>Returns the table's lines, or none if there are no rows.</summary>
    public static IEnumerable<string> Table(string[] headings, IReadOnlyCollection<string> rows) =>
        rows.Count == 0 ? [] : [Row(headings), string.Concat(headings.Select(_ => "|---")) + "|", .. rows, ""];
}
