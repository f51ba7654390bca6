namespace Dcron.Core.Schedules;

/// <summary>Macros such as <c>@daily</c>. Each is a fixed expression; only <c>H</c> spreads load.</summary>
internal static class CronMacros
{
    private static readonly Dictionary<string, string> Expansions = new()
    {
        ["@yearly"] = "0 0 1 1 *",
        ["@annually"] = "0 0 1 1 *",
        ["@monthly"] = "0 0 1 * *",
        ["@weekly"] = "0 0 * * 0",
        ["@daily"] = "0 0 * * *",
        ["@midnight"] = "0 0 * * *",
        ["@hourly"] = "0 * * * *",
        ["@minutely"] = "* * * * *",
    };

    public static IReadOnlyCollection<string> Names => Expansions.Keys;

    /// <param name="word">In lower case; one of <see cref="Names"/>.</param>
    public static string Expand(string word) => Expansions[word];
}
