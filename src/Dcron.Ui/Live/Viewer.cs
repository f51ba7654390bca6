using Dcron.Core.Definitions;
using Dcron.Core.Schedules;

namespace Dcron.Ui.Live;

/// <summary>
/// What a browser says of who looks, in cookies that <c>ui.js</c> writes before anything is painted: so the first picture that the server
/// sends already has the right colours and times.
/// </summary>
/// <param name="Theme"><c>system</c>, <c>light</c> or <c>dark</c>, as chosen.</param>
/// <param name="Dark">What that comes to.</param>
/// <param name="Zone">IANA name of the zone in which times are shown.</param>
public sealed record Viewer(string Theme, bool Dark, string Zone)
{
    public const int LongestName = OperatorNote.LongestBy;

    /// <summary>For what they run, end, pause or take out of work: as they have signed in, else as they call themselves. Empty: not said.</summary>
    public string Name { get; init; } = "";

    public static readonly Viewer Unknown = new("system", Dark: false, "UTC");

    public static Viewer Of(HttpContext? http)
    {
        if (http?.Request.Cookies is not { } cookies) return Unknown;
        var theme = cookies["dcron-theme"] is "light" or "dark" ? cookies["dcron-theme"]! : "system";
        var zone = cookies["dcron-zone"] is { Length: > 0 and < 100 } name && TimeZones.Find(name) is not null ? name : "UTC";
        return new Viewer(theme, cookies["dcron-dark"] == "1", zone) { Name = NameOf(cookies["dcron-name"]) };
    }

    private static string NameOf(string? text) => text is { Length: <= LongestName } && !text.Any(char.IsControl) ? text.Trim() : "";

    public TimeZoneInfo TimeZone => TimeZones.Find(Zone) ?? TimeZoneInfo.Utc;
}
