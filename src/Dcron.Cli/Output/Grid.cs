namespace Dcron.Cli.Output;

/// <summary>A text table. On a terminal it has colours and fits the window. When redirected, each row is one line
/// for grep, awk and cut, with a dash for an empty cell.</summary>
internal sealed class Grid(params string[] headings)
{
    // Clearer column headings for terminals. Redirected output keeps the headings of earlier releases, because scripts
    // read them.
    private static readonly Dictionary<string, string> TerminalHeadingOverrides = new()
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

    public int RowCount => rows.Count;

    /// <summary>Whether the last column holds stored reason texts. They are reworded on a terminal, and printed as
    /// stored when the output is redirected.</summary>
    public bool HasReasonColumn { get; init; }

    /// <summary>The heading of the times that a terminal shows as <c>in 4 min</c>.</summary>
    public string? RelativeTimeColumn { get; init; }

    public ColumnFit Fit { get; init; } = new();

    public void AddRow(params object?[] cells) =>
        rows.Add([.. cells.Select(cell => ValueText.Format(cell).ReplaceControlCharacters())]);

    public void Print(Terminal terminal)
    {
        var shown = terminal.OutIsTerminal
            ? Array.ConvertAll(headings, heading => TerminalHeadingOverrides.GetValueOrDefault(heading, heading))
            : headings;
        if (terminal.OutIsTerminal && HasReasonColumn && Array.IndexOf(headings, "Outcome") is >= 0 and var outcome)
            foreach (var row in rows)
                row[outcome] = ValueText.FormatOutcome(row[outcome], row[^1]);
        var cells =
            terminal.OutIsTerminal && HasReasonColumn
                ? rows.ConvertAll<string[]>(row => [.. row[..^1], StoredReason.ToDisplayText(row[^1])])
                : rows;
        if (terminal.OutIsTerminal && Array.IndexOf(headings, RelativeTimeColumn) is >= 0 and var index)
            foreach (var row in cells)
                if (Instants.TryParse(row[index], out var at))
                    row[index] = DisplayText.FormatRelative(at, terminal.Clock.GetUtcNow());
        var widths = Array.ConvertAll(shown, heading => heading.Length);
        foreach (var row in cells)
            for (var column = 0; column < widths.Length; column++)
                widths[column] = Math.Max(widths[column], TextWidth.Measure(row[column]));
        if (terminal.OutIsTerminal)
            PrintFitted(terminal, shown, cells, widths);
        else
            PrintForRedirectedOutput(terminal.Out, widths);
    }

    private void PrintFitted(Terminal terminal, string[] shown, List<string[]> body, int[] widths)
    {
        var all = headings.Select(
            (heading, i) =>
                new TableColumn(i, heading, widths[i], body.Count > 0 && body.TrueForAll(row => row[i].Length == 0))
        );
        var columns = Fit.Apply(all, terminal.GetWindowSize().Width);
        PrintForTerminal(
            terminal,
            SelectCells(shown),
            body.ConvertAll(SelectCells),
            [.. columns.Select(column => column.Width)]
        );

        string[] SelectCells(string[] row) =>
            [.. columns.Select(column => TextWidth.Shorten(row[column.Index], column.Width))];
    }

    private static void PrintForTerminal(Terminal terminal, string[] shown, List<string[]> body, int[] widths)
    {
        var before = widths[..^1].Sum(width => width + ColumnFit.Separator.Length);
        var room = terminal.GetWindowSize().Width - before;
        var fold = room >= ColumnFit.MinWrapWidth && room < widths[^1] ? room : int.MaxValue;
        var windowWidth = terminal.GetWindowSize().Width;
        if (
            windowWidth >= 2 * ColumnFit.MinWrapWidth
            && widths.Length > 1
            && room < Math.Min(ColumnFit.MinWrapWidth, widths[^1])
        )
        {
            // Long names leave no room for the last columns, so they go below them.
            var kept = widths.Length - 1;
            while (kept > 1 && widths[..kept].Sum() + ((kept - 1) * ColumnFit.Separator.Length) > windowWidth)
                kept--;
            PrintLine(terminal.Out, widths, shown[..kept], PaintHeading);
            foreach (var row in body)
            {
                PrintLine(terminal.Out, widths, row[..kept], Paint);
                foreach (
                    var line in TextWidth
                        .Wrap(
                            string.Join(ColumnFit.Separator, row[kept..]).Trim(),
                            windowWidth - ColumnFit.Separator.Length
                        )
                        .Where(line => line.Length > 0)
                )
                    terminal.Out.WriteLine(ColumnFit.Separator + Paint(line));
            }

            return;
        }

        PrintLine(terminal.Out, widths, shown, PaintHeading);
        foreach (var row in body)
        {
            var last = TextWidth.Wrap(row[^1], fold);
            PrintLine(terminal.Out, widths, [.. row[..^1], last[0]], Paint);
            foreach (var more in last.Skip(1))
                terminal.Out.WriteLine(new string(' ', before) + more);
        }

        string PaintHeading(string heading) => AnsiStyle.ApplyStyle(terminal, AnsiStyle.Heading, heading);

        string Paint(string cell) => AnsiStyle.ApplyStyle(terminal, AnsiStyle.ForStatus(cell), cell);
    }

    private void PrintForRedirectedOutput(TextWriter output, int[] widths)
    {
        PrintLine(output, widths, [.. headings.Select(heading => heading.ToUpperInvariant())]);
        foreach (var row in rows)
            PrintLine(output, widths, [.. row.Select(cell => cell.Length == 0 ? "-" : cell)]);
    }

    private static void PrintLine(TextWriter output, int[] widths, string[] cells, Func<string, string>? paint = null)
    {
        var padded = cells.Select((cell, column) => (paint?.Invoke(cell) ?? cell) + GetPadding(cell, column, widths));
        output.WriteLine(string.Join(ColumnFit.Separator, padded).TrimEnd());
    }

    private static string GetPadding(string cell, int column, int[] widths) =>
        new(' ', Math.Max(0, widths[column] - TextWidth.Measure(cell)));
}
