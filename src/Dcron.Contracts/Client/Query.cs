namespace Dcron.Contracts.Client;

internal static class Query
{
    /// <summary>Formats the non-null parameters as <c>?a=1&amp;b=2</c>. Empty if there are none.</summary>
    public static string Build(params ReadOnlySpan<(string Name, string? Value)> parameters)
    {
        var given = new List<string>();
        foreach (var (name, value) in parameters)
            if (value is not null)
                given.Add($"{name}={Uri.EscapeDataString(value)}");
        return given.Count == 0 ? "" : "?" + string.Join('&', given);
    }

    public static string? FormatFlag(bool isSet) => isSet ? "true" : null;

    public static IEnumerable<(string, string?)> ToParameters(string name, IReadOnlyList<string>? values) =>
        (values ?? []).Select(value => (name, (string?)value));
}
