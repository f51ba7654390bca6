namespace Dcron.Cli.Output;

/// <summary>How a table gives way to a narrow terminal. Names and IDs are never cut, because people copy them.</summary>
/// <param name="MinorColumns">The headings of the columns to drop, least important first.</param>
internal sealed record ColumnFit(params string[] MinorColumns)
{
    public const string Separator = "  ";

    // A narrower column would be harder to read than the terminal's own line wrapping.
    public const int MinWrapWidth = 20;

    private const int MinShortenedWidth = 14;

    /// <summary>The columns that may end in an ellipsis.</summary>
    public string[] Shortened { get; init; } = [];

    /// <summary>The columns to show. The last one can exceed the window, because it wraps.</summary>
    public List<TableColumn> Apply(IEnumerable<TableColumn> all, int windowWidth)
    {
        var columns = all.ToList();
        // A pseudo-terminal may have no size.
        if (windowWidth <= 0)
            return columns;
        if (GetExcess(column => column.Width) > 0)
            columns.RemoveAll(column => column is { IsEmpty: true, Index: > 0 });
        foreach (var heading in MinorColumns)
            if (GetExcess(GetMinWidth) > 0)
                columns.RemoveAll(column => column.Heading == heading);
        for (var i = 0; i < columns.Count - 1; i++)
        {
            var excess = GetExcess(column => column == columns[^1] ? GetMinWidth(column) : column.Width);
            if (excess > 0)
                columns[i] = columns[i] with { Width = Math.Max(GetMinWidth(columns[i]), columns[i].Width - excess) };
        }

        if (
            Shortened.Contains(columns[^1].Heading)
            && GetExcess(column => column.Width) is > 0 and var rest
            && GetExcess(GetMinWidth) <= 0
        )
            columns[^1] = columns[^1] with { Width = columns[^1].Width - rest };
        return columns;

        int GetExcess(Func<TableColumn, int> getWidth) =>
            columns.Sum(getWidth) + ((columns.Count - 1) * Separator.Length) - windowWidth;

        int GetMinWidth(TableColumn column) =>
            column == columns[^1] ? Math.Min(column.Width, MinWrapWidth)
            : Shortened.Contains(column.Heading) ? Math.Min(column.Width, MinShortenedWidth)
            : column.Width;
    }
}

/// <param name="IsEmpty">Whether the table has rows, none of which has a value here.</param>
internal sealed record TableColumn(int Index, string Heading, int Width, bool IsEmpty);
