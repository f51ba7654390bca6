namespace Dcron.Cli.Output;

/// <summary>
/// Rows under headings. A terminal has colours, and a last column that is folded to fit; elsewhere each row is one line that grep, awk and cut
/// can read, with a dash for what is empty.
/// </summary>
internal sealed class Grid(params string[] headings)
{
    private const string Gap = "  ";

    // A column of text that is narrower than that is harder to read than lines which the terminal breaks.
    private const int NarrowestFold = 20;

    // Scripts read the piped headings, so those keep their released spelling.
    private static readonly Dictionary<string, string> TerminalHeadings = new(StringComparer.Ordinal)
    {
        ["Door"] = "Interface",
        ["Thing"] = "Resource",
        ["Told"] = "Notified",
        ["Gets"] = "Receives",
        ["Not over"] = "Firing",
        ["Most"] = "Max",
        ["Taken"] = "In use",
        ["Tries"] = "Attempts",
        ["Made by"] = "Created by",
        ["Took"] = "Duration",
    };

    private readonly List<string[]> rows = [];

    public int Count => rows.Count;

    /// <summary>The last column holds stored reasons. A terminal shows them reworded, and scripts get the stored text.</summary>
    public bool EndsWithReason { get; init; }

    public void Add(params object?[] cells) => rows.Add([.. cells.Select(cell => Clean(ValueText.Of(cell)))]);

    public void Print(Terminal terminal)
    {
        var shown = terminal.OutIsTerminal ? Array.ConvertAll(headings, heading => TerminalHeadings.GetValueOrDefault(heading, heading)) : headings;
        var cells = terminal.OutIsTerminal && EndsWithReason ? rows.ConvertAll<string[]>(row => [.. row[..^1], StoredReason.Display(row[^1])]) : rows;
        var widths = Array.ConvertAll(shown, heading => heading.Length);
        foreach (var row in cells)
            for (var column = 0; column < widths.Length; column++) widths[column] = Math.Max(widths[column], TextWidth.Of(row[column]));
        if (terminal.OutIsTerminal) PrintTable(terminal, shown, cells, widths);
        else PrintColumns(terminal.Out, widths);
    }

    /// <summary>Control characters in what somebody else wrote must not move the cursor of whoever reads it.</summary>
    private static string Clean(string text) =>
        text.Any(char.IsControl) ? new string([.. text.Select(c => char.IsControl(c) ? ' ' : c)]) : text;

    private static void PrintTable(Terminal terminal, string[] shown, List<string[]> body, int[] widths)
    {
        var before = widths[..^1].Sum(width => width + Gap.Length);
        var room = terminal.Size().Width - before;
        var fold = room >= NarrowestFold && room < widths[^1] ? room : int.MaxValue;
        var painted = shown.Select((heading, column) => Tone.Paint(terminal, Tone.Heading, heading) + Pad(heading, column, widths));
        terminal.Out.WriteLine(string.Join(Gap, painted).TrimEnd());
        foreach (var row in body)
        {
            var last = Fold(row[^1], fold);
            var cells = row[..^1].Append(last[0]);
            terminal.Out.WriteLine(string.Join(Gap, cells.Select((cell, column) => Tone.Paint(terminal, Tone.Of(cell), cell) + Pad(cell, column, widths))).TrimEnd());
            foreach (var more in last.Skip(1)) terminal.Out.WriteLine(new string(' ', before) + more);
        }
    }

    private void PrintColumns(TextWriter output, int[] widths)
    {
        PrintLine(output, widths, [.. headings.Select(heading => heading.ToUpperInvariant())]);
        foreach (var row in rows) PrintLine(output, widths, [.. row.Select(cell => cell.Length == 0 ? "-" : cell)]);
    }

    private static void PrintLine(TextWriter output, int[] widths, string[] cells) =>
        output.WriteLine(string.Join(Gap, cells.Select((cell, column) => cell + Pad(cell, column, widths))).TrimEnd());

    private static string Pad(string cell, int column, int[] widths) => new(' ', Math.Max(0, widths[column] - TextWidth.Of(cell)));

    /// <summary>Lines of at most that width, broken between words where there are some.</summary>
    private static List<string> Fold(string text, int width)
    {
        var lines = new List<string>();
        while (TextWidth.Of(text) > width)
        {
            var end = Math.Min(width, text.Length);
            while (TextWidth.Of(text[..end]) > width) end--;
            var blank = text.LastIndexOf(' ', end);
            if (blank > 0) end = blank;
            else if (char.IsHighSurrogate(text[end - 1])) end--;
            lines.Add(text[..end]);
            text = text[end..].TrimStart();
        }

        lines.Add(text);
        return lines;
    }
}
