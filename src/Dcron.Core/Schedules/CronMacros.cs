namespace Dcron.Core.Schedules;

/// <summary>
/// Macros such as <c>@daily</c>. Each means exactly its cron expression, without load spreading, which only <c>H</c>
/// provides.
/// </summary>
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
