namespace Dcron.Core.Primitives;

/// <summary>Formats a possibly long list of names for a sentence.</summary>
public static class NameList
{
    private const int DefaultMaxNames = 5;

    /// <summary>The first few names, and the number of remaining ones.</summary>
    public static string Summarize(IReadOnlyList<string> names) => Summarize(names, DefaultMaxNames);

    public static string Summarize(IReadOnlyList<string> names, int max) =>
        names.Count <= max
            ? string.Join(", ", names)
            : $"{string.Join(", ", names.Take(max))} and {names.Count - max} more";
}
