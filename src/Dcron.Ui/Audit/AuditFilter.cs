using System.Web;
using Dcron.Core.Audit;
using Dcron.Ui.Live;

namespace Dcron.Ui.Audit;

/// <summary>The audit log's filter fields, which are kept in the page URL.</summary>
internal sealed class AuditFilter
{
    private const string DayFormat = "yyyy-MM-dd";

    public string? Actor { get; set; }

    public string? Action { get; set; }

    public string? Resource { get; set; }

    public AuditOutcome? Outcome { get; set; }

    public DateOnly? FirstDay { get; set; }

    public DateOnly? LastDay { get; set; }

    public string PageUrl => "audit" + BuildQueryString(("from", FormatDay(FirstDay)), ("through", FormatDay(LastDay)));

    /// <summary>Parses the filter from a URL. Invalid values leave their fields empty.</summary>
    public static AuditFilter FromUrl(string address)
    {
        var given = HttpUtility.ParseQueryString(new Uri(address).Query);
        var hasOutcome = Enum.TryParse<AuditOutcome>(given["outcome"], ignoreCase: true, out var outcome);
        return new AuditFilter
        {
            Actor = given["who"],
            Action = given["action"],
            Resource = given["thing"],
            Outcome = hasOutcome && Enum.IsDefined(outcome) ? outcome : null,
            FirstDay = ParseDay(given["from"]),
            LastDay = ParseDay(given["through"]),
        };
    }

    /// <param name="viewer">Supplies the time zone of the dates.</param>
    public AuditQuery ToQuery(Viewer viewer) =>
        new()
        {
            Who = TrimToNull(Actor),
            Action = TrimToNull(Action),
            Thing = TrimToNull(Resource),
            Outcome = Outcome,
            From = StartOfDay(FirstDay, viewer),
            To = StartOfDay(LastDay?.AddDays(1), viewer),
        };

    public string GetExportUrl(string format, Viewer viewer) =>
        "api/audit:export"
        + BuildQueryString(
            ("from", FormatInstant(ToQuery(viewer).From)),
            ("to", FormatInstant(ToQuery(viewer).To)),
            ("format", format)
        );

    private string BuildQueryString(params (string Name, string? Value)[] more)
    {
        (string Name, string? Value)[] all =
        [
            ("who", Actor),
            ("action", Action),
            ("thing", Resource),
            ("outcome", $"{Outcome}".ToLowerInvariant()),
            .. more,
        ];
        var trimmed = all.Select(one => KeyValuePair.Create(one.Name, TrimToNull(one.Value)));
        return QueryString.Create(trimmed.Where(one => one.Value is not null)).ToString();
    }

    private static string? TrimToNull(string? text) => string.IsNullOrWhiteSpace(text) ? null : text.Trim();

    private static string? FormatDay(DateOnly? day) => day?.ToString(DayFormat, CultureInfo.InvariantCulture);

    private static string? FormatInstant(DateTimeOffset? at) =>
        at?.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    private static DateOnly? ParseDay(string? text) =>
        DateOnly.TryParseExact(text, DayFormat, CultureInfo.InvariantCulture, DateTimeStyles.None, out var day)
        && day.Year is > 1970 and < 3000
            ? day
            : null;

    private static DateTimeOffset? StartOfDay(DateOnly? day, Viewer viewer) =>
        day?.ToDateTime(TimeOnly.MinValue) is { } midnight
            ? new DateTimeOffset(midnight, viewer.TimeZone.GetUtcOffset(midnight))
            : null;
}
