using Dcron.Api.Description;
using Dcron.Api.Http;

namespace Dcron.Api.Native;

/// <summary>Streams cluster events as server-sent events.</summary>
internal static class EventsApi
{
    public static void Map(IEndpointRouteBuilder api) =>
        api.MapGet("/events", OpenEventStream)
            .DisableRateLimiting()
            .Needs(Right.See)
            .Describe(
                "watchEvents",
                "Streams events as they happen. Events can be missed, so read authoritative state from the other endpoints."
            )
            .WithParameters(
                Parameter.FreeText(
                    "type",
                    $"Comma-separated event types: {string.Join(", ", UpdateJson.EventTypeNames)}.",
                    "attempt-finished,node-gone"
                ),
                Parameter.FreeText("job", "Filter by job.", "backup"),
                Parameter.Header("Last-Event-ID", "Resume after this event.", "5f0c21aa-4711")
            )
            .Returns(200, "EventStream", type: "text/event-stream");

    private static IResult OpenEventStream(
        HttpContext http,
        CallerContext access,
        UpdateRing ring,
        TimeProvider clock,
        IHostApplicationLifetime lifetime
    )
    {
        var query = new QueryReader(http.Request, "type", "job");
        var types = ReadEventTypeFilter(query);
        var job = ReadJobFilter(query);
        if (query.ValidationError is { } refusal)
            return refusal;
        var visible = access.RequirePermission(Right.See).IsLimitedToLabels
            ? ActivatorUtilities.CreateInstance<UpdateVisibilityFilter>(http.RequestServices)
            : null;
        return new EventStream(ring, clock, new EventFilter(types, job), visible, lifetime.ApplicationStopping);
    }

    private static IReadOnlyCollection<string>? ReadEventTypeFilter(QueryReader query)
    {
        if (query.GetText("type") is not { } text)
            return null;
        var types = text.Split(',', StringSplitOptions.TrimEntries);
        foreach (var type in types)
        {
            if (UpdateJson.EventTypeNames.Contains(type))
                continue;
            var remedy = NearestWord.Find(type, UpdateJson.EventTypeNames) is { } near
                ? $"did you mean '{near}'?"
                : "valid types: " + string.Join(", ", UpdateJson.EventTypeNames);
            var message =
                $"must be a comma-separated list of event types, not '{Excerpt.TruncateForErrorMessage(type)}'";
            query.AddError("type", $"{message}; {remedy}", "attempt-started,attempt-finished");
        }

        return types;
    }

    private static JobId? ReadJobFilter(QueryReader query)
    {
        if (query.GetText("job") is not { } text)
            return null;
        if (JobId.TryParse(text, out var job))
            return job;
        query.AddError("job", "must be " + JobId.WhyInvalid(text), "nightly-backup");
        return null;
    }
}

/// <summary>Selects the updates that a client subscribed to. A null criterion matches everything.</summary>
internal sealed record EventFilter(IReadOnlyCollection<string>? Types, JobId? Job)
{
    public bool Matches(NumberedUpdate one) =>
        (Types is null || Types.Contains(UpdateJson.GetEventTypeName(one.Update)))
        && (Job is null || UpdateJson.GetJobId(one.Update) == Job);
}

/// <summary>A position in the event stream, sent as <c>id:</c> and returned in <c>Last-Event-ID</c>.</summary>
internal static class EventPosition
{
    public static string Format(string generation, long number) =>
        string.Create(CultureInfo.InvariantCulture, $"{generation}-{number}");

    /// <summary>Returns null if the id is malformed or came from another process.</summary>
    public static long? ParseOrNull(string generation, string text)
    {
        if (!text.StartsWith(generation + "-", StringComparison.Ordinal))
            return null;
        var digits = text.AsSpan(generation.Length + 1);
        return long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
    }
}
