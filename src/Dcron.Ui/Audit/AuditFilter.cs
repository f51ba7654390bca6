using System.Globalization;
using System.Web;
using Dcron.Core.Audit;
using Dcron.Ui.Live;

namespace Dcron.Ui.Audit;

/// <summary>The audit log's filter fields, which are kept in the page URL.</summary>
internal sealed class AuditFilter
{
    private const string DayForm = "yyyy-MM-dd";

    public string? Who { get; set; }

    public string? Action { get; set; }

    public string? Thing { get; set; }

    public AuditOutcome? Outcome { get; set; }

    public DateOnly? From { get; set; }

    public DateOnly? Through { get; set; }

    public string Address => "audit" + With(("from", Text(From)), ("through", Text(Through)));

    /// <summary>Parses the filter from a URL. Invalid values leave their fields empty.</summary>
    public static AuditFilter Read(string address)
    {
        var given = HttpUtility.ParseQueryString(new Uri(address).Query);
        return new AuditFilter
        {
            Who = given["who"],
            Action = given["action"],
            Thing = given["thing"],
            Outcome = Enum.TryParse<AuditOutcome>(given["outcome"], ignoreCase: true, out var outcome) && Enum.IsDefined(outcome) ? outcome : null,
            From = Day(given["from"]),
            Through = Day(given["through"]),
        };
    }

    /// <param name="viewer">Supplies the time zone of the dates.</param>
    public AuditQuery Query(Viewer viewer) => new()
    {
        Who = Given(Who),
        Action = Given(Action),
        Thing = Given(Thing),
        Outcome = Outcome,
        From = Start(From, viewer),
        To = Start(Through?.AddDays(1), viewer),
    };

    public string Export(string format, Viewer viewer) =>
        "api/audit:export" + With(("from", Text(Query(viewer).From)), ("to", Text(Query(viewer).To)), ("format", format));

    private string With(params (string Name, string? Value)[] more)
    {
        (string Name, string? Value)[] all = [("who", Who), ("action", Action), ("thing", Thing), ("outcome", $"{Outcome}".ToLowerInvariant()), .. more];
        return QueryString.Create(all.Select(one => KeyValuePair.Create(one.Name, Given(one.Value))).Where(one => one.Value is not null)).ToString();
    }

    private static string? Given(string? text) => string.IsNullOrWhiteSpace(text) ? null : text.Trim();

    private static string? Text(DateOnly? day) => day?.ToString(DayForm, CultureInfo.InvariantCulture);

    private static string? Text(DateTimeOffset? at) => at?.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    private static DateOnly? Day(string? text) =>
        DateOnly.TryParseExact(text, DayForm, CultureInfo.InvariantCulture, DateTimeStyles.None, out var day) && day.Year is > 1970 and < 3000 ? day : null;

    private static DateTimeOffset? Start(DateOnly? day, Viewer viewer) =>
        day?.ToDateTime(TimeOnly.MinValue) is { } midnight ? new DateTimeOffset(midnight, viewer.TimeZone.GetUtcOffset(midnight)) : null;
}
