namespace Dcron.Core.Primitives;

/// <summary>Names in a sentence, of which there may be very many.</summary>
public static class NameList
{
    private const int Max = 5;

    /// <summary>The first few, and how many more there are.</summary>
    public static string Some(IReadOnlyList<string> names) => Some(names, Max);

    public static string Some(IReadOnlyList<string> names, int max) =>
        names.Count <= max ? string.Join(", ", names) : $"{string.Join(", ", names.Take(max))} and {names.Count - max} more";
}
