namespace Dcron.Core.Schedules;

/// <summary>Validates time zone names, and suggests corrections for unknown ones.</summary>
internal static partial class ZoneNames
{
    private const string Example = "Europe/Berlin";

    /// <summary>Whether the ID has IANA syntax and means the same on every node. This excludes "localtime", which
    /// differs between nodes, and "right/...", which counts leap seconds.</summary>
    public static bool IsIana(string id) =>
        IanaIdRegex().IsMatch(id)
        && !id.StartsWith("posix/", StringComparison.OrdinalIgnoreCase)
        && !id.StartsWith("right/", StringComparison.OrdinalIgnoreCase)
        && id.ToLowerInvariant() is not ("local" or "localtime" or "posixrules" or "factory");

    public static Problem CreateUnknownZoneProblem(string id)
    {
        if (id.Length == 0)
            return Invalid("is empty; omit it to use UTC", Example);
        if (id.Length > 100)
            return Invalid("is too long for a time zone", Example);
        if (TimeZones.WindowsToIana(id) is { } iana)
            return Invalid($"'{id}' is a Windows time zone name; use the IANA name {iana}", iana);

        var known = TimeZones.Ids;
        var city = GetCityName(id);
        var nearest = NearestWord.Find(id, known)
            ?? known.FirstOrDefault(zone => GetCityName(zone).Equals(city, StringComparison.OrdinalIgnoreCase));
        return nearest is null
            ? Invalid($"'{id}' is not an IANA time zone", Example)
            : Invalid($"'{id}' is not an IANA time zone; did you mean {nearest}?", nearest);

        static Problem Invalid(string message, string example) =>
            new(ScheduleParser.TimeZoneFieldName, message, example);
    }

    private static string GetCityName(string id) => id[(id.LastIndexOf('/') + 1)..].Replace(' ', '_');

    [GeneratedRegex(
        "^[A-Za-z][A-Za-z0-9_+-]*(/[A-Za-z0-9][A-Za-z0-9_+-]*)*$",
        RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant,
        Timeout.Infinite
    )]
    private static partial Regex IanaIdRegex();
}
