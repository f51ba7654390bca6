namespace Dcron.Api.Ops;

/// <summary>Formats rows as a text table with aligned columns.</summary>
internal static class OpsTable
{
    public static IEnumerable<string> Format(string[] headings, IEnumerable<string[]> rows)
    {
        List<string[]> all = [headings, .. rows];
        var widths = headings.Select((_, column) => all.Max(row => row[column].Length)).ToArray();
        return all.Select(row =>
            string.Join("  ", row.Select((cell, column) => (cell.Length == 0 ? "-" : cell).PadRight(widths[column])))
                .TrimEnd()
        );
    }
}
