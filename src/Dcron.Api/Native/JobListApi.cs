using Dcron.Api.Http;
using Dcron.Api.Views;
using Dcron.Core.Findings;

namespace Dcron.Api.Native;

/// <summary>Lists jobs from this node's read model, filtered and sorted.</summary>
internal static class JobListApi
{
    private const string CursorScope = "jobs";
    private const string FailingState = "failing";

    private static readonly string[] States = [.. JobView.StateNames, FailingState];

    private static readonly string[] SortOptions =
    [
        .. Enum.GetNames<JobSort>().Select(s => s.ToLowerInvariant()).SelectMany(s => new[] { s, "-" + s }),
    ];

    public static readonly Parameter[] Parameters =
    [
        Parameter.FreeText(
            "q",
            "Search for jobs with all of these words in the name, description, labels, or command (the URL for HTTP jobs). Case-insensitive.",
            "backup"
        ),
        Parameter.FreeText("label", "Filter by label, as `name=value`.", "team=payroll"),
        Parameter.Choice("state", "Filter by state. `failing` selects the jobs with a problem, in any state.", States),
        Parameter.Choice("outcome", "Filter by the outcome of the latest execution.", Enum.GetNames<Outcome>()),
        Parameter.FreeText("node", "Only jobs with an attempt armed or running on this node.", "a"),
        Parameter.Flag(
            "blocked",
            "Only enabled jobs that are not running, for example for lack of a node or because of an error in their crontab."
        ),
        Parameter.Choice(
            "sort",
            "`next` sorts by next due time, `last` by when the latest execution finished, and `state` puts jobs that need attention first. "
                + "Prefix with `-` to reverse the order. Jobs without such a time always come last.",
            SortOptions
        ),
        Parameter.Flag(
            "partial",
            "If some partitions have not responded, return the jobs of the others with `incomplete: true` instead of status 503."
        ),
        Parameter.Limit,
        Parameter.Cursor,
    ];

    public static async Task<IResult> ListAsync(
        HttpContext http,
        IJobProjection projection,
        JobWarningProvider warner,
        TimeProvider clock
    )
    {
        string[] known = ["limit", "cursor", "q", "label", "state", "outcome", "node", "blocked", "sort", "partial"];
        var query = new QueryReader(http.Request, known);
        var limit = query.GetNumber("limit", Parameter.DefaultLimit, 1, Parameter.MaxLimit);
        var wanted = ReadJobQuery(query);
        var onlyBlocked = query.GetFlag("blocked");
        var allowsPartial = query.GetFlag("partial");
        // A cursor is valid only for the sort order that produced it.
        var list = wanted is { Sort: JobSort.Name, Descending: false }
            ? CursorScope
            : $"{CursorScope} {wanted.Sort} {wanted.Descending}";
        var after = query.GetCursorPosition(list) is { } place ? ParseCursorPosition(place) : null;
        if (query.ValidationError is { } refusal)
            return refusal;

        var jobs = await JobReader.ReadAllAsync(http, projection, clock, allowsPartial);
        var onlyFailing = wanted.State == FailingState;
        if ((onlyBlocked || onlyFailing) && await warner.ReadBlockersAsync(http.RequestAborted) is var blockers)
            wanted = wanted with
            {
                State = onlyFailing ? null : wanted.State,
                ExtraFilter = job =>
                    blockers.FindBlockingProblem(job) is var blocker
                    && (!onlyBlocked || blocker is not null)
                    && (!onlyFailing || JobFindings.Evaluate(job, blocker) is not null),
            };
        var found = jobs.SelectPage(wanted, after, limit);
        var next = found.NextCursor is { } rest
            ? Cursor.Encode(list, string.Create(CultureInfo.InvariantCulture, $"{rest.SortKey} {rest.Job}"))
            : null;
        var warnings = await warner.CreateJobWarningCheckAsync(http.RequestAborted);
        var items = found.Items.Select(job => job.ToResponse(warnings(job)));
        return JsonReply.CreateStreamed(
            new JobListResponse(found.Total, [.. items], next) { Incomplete = !jobs.IsFullyLoaded }
        );
    }

    private static JobQuery ReadJobQuery(QueryReader query)
    {
        var sort = query.GetChoice("sort", SortOptions) ?? SortOptions[0];
        return new JobQuery(
            query.GetText("q"),
            ReadLabel(query),
            query.GetChoice("state", States),
            query.GetChoice("outcome", Enum.GetNames<Outcome>()),
            query.GetText("node"),
            Enum.Parse<JobSort>(sort.TrimStart('-'), ignoreCase: true),
            sort[0] == '-'
        );
    }

    private static JobLabel? ReadLabel(QueryReader query)
    {
        if (query.GetText("label") is not { } text)
            return null;
        if (JobLabel.TryParse(text, out var label))
            return label;
        query.AddError("label", $"must be name=value, not '{Excerpt.TruncateForErrorMessage(text)}'", "team=payroll");
        return null;
    }

    // The cursor's checksum has been verified, so the position needs no validation.
    private static JobListCursor? ParseCursorPosition(string place) =>
        place.Split(' ') is [var key, var job]
            ? new JobListCursor(long.Parse(key, CultureInfo.InvariantCulture), JobId.Parse(job))
            : null;
}
