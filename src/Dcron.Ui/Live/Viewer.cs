namespace Dcron.Ui.Live;

/// <summary>
/// The user's display preferences. <c>ui.js</c> writes them to cookies before the first paint, so that the server's
/// first render has the right theme and time zone.
/// </summary>
/// <param name="Theme">The selected theme: <c>system</c>, <c>light</c> or <c>dark</c>.</param>
/// <param name="IsDark">Whether the effective theme is dark.</param>
/// <param name="TimeZoneId">IANA name of the zone in which times are shown.</param>
public sealed record Viewer(string Theme, bool IsDark, string TimeZoneId)
{
    public const int MaxNameLength = OperatorNote.MaxAuthorLength;

    /// <summary>The name recorded for runs, kills, pauses and drains: the signed-in name, or else a self-chosen one.
    /// Empty if unknown.</summary>
    public string Name { get; init; } = "";

    public static readonly Viewer Default = new("system", IsDark: false, "UTC");

    public static Viewer FromCookies(HttpContext? http)
    {
        if (http?.Request.Cookies is not { } cookies)
            return Default;
        var theme = cookies["dcron-theme"] is "light" or "dark" ? cookies["dcron-theme"]! : "system";
        var zone =
            cookies["dcron-zone"] is { Length: > 0 and < 100 } name && TimeZones.Find(name) is not null ? name : "UTC";
        return new Viewer(theme, cookies["dcron-dark"] == "1", zone) { Name = SanitizeName(cookies["dcron-name"]) };
    }

    private static string SanitizeName(string? text) =>
        text is { Length: <= MaxNameLength } && !text.Any(char.IsControl) ? text.Trim() : "";

    public ZoneClock TimeZone => TimeZones.Find(TimeZoneId) ?? ZoneClock.Utc;
}
