namespace Dcron.Cli.Output;

/// <summary>Values of responses as they are printed for people.</summary>
internal static class ValueText
{
    /// <summary>As the API writes it: with milliseconds only where there are any.</summary>
    public static string Text(this DateTimeOffset at) => at.Millisecond == 0 ? Instants.Text(at) : Instants.TextInMilliseconds(at);

    public static string Text(this DateOnly day) => day.ToString("O");

    /// <summary>As <c>a=1 b=2</c>.</summary>
    public static string Text(this IReadOnlyDictionary<string, string> pairs) => string.Join(' ', pairs.Select(pair => $"{pair.Key}={pair.Value}"));

    /// <summary>A text, a number or a time; empty for null.</summary>
    public static string Of(object? value) => value is DateTimeOffset at ? at.Text() : value?.ToString() ?? "";

    /// <summary>What a put has done.</summary>
    public static string Change(string? change) => change is "none" ? "unchanged" : change ?? "";
}
