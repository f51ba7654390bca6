using Dcron.Contracts.Errors;
using Dcron.Contracts.Responses;
using Dcron.Core.Calendars;
using Dcron.Core.Channels;

namespace Dcron.Api.Http;

/// <summary>One refusal, answered as problem details (RFC 9457).</summary>
/// <param name="Detail">What happened, to which thing, and what to do.</param>
/// <param name="Fields">What is wrong, field by field; empty where the refusal is about no field.</param>
/// <param name="TraceId">By which the log tells more; only for faults.</param>
public sealed record ApiProblem(ProblemKind Kind, string Detail, IReadOnlyList<Problem> Fields, string? TraceId = null) : IResult
{
    private const string ContentType = "application/problem+json";

    // Problems of the document as a whole have no field; no field of a document is named so.
    private const string WholeBody = "body";

    public ApiProblem(ProblemKind kind, string detail)
        : this(kind, detail, [])
    {
    }

    public static ApiProblem InvalidName(string name) => InvalidName(name, "job", JobId.WhyNot(name), "nightly-backup");

    public static ApiProblem InvalidCalendarName(string name) => InvalidName(name, "calendar", CalendarId.WhyNot(name), "holidays");

    public static ApiProblem InvalidChannelName(string name) => InvalidName(name, "channel", ChannelRules.NameRule, "ops-slack");

    /// <summary>False: there is no <c>Retry-After</c>, which some clients follow by themselves.</summary>
    public bool IsSafeToRetry { get; init; } = true;

    public static ApiProblem InvalidQuery(IReadOnlyList<Problem> fields) => new(ProblemKind.InvalidQuery, Problem.Summary(fields), fields);

    public static ApiProblem InvalidDocument(IReadOnlyList<Problem> fields) => new(ProblemKind.InvalidDocument, Problem.Summary(fields), fields);

    public static ApiProblem NotFound(JobId job) => new(ProblemKind.JobNotFound, $"Job '{job}' does not exist.");

    public static ApiProblem NotFound(CalendarId calendar) => new(ProblemKind.CalendarNotFound, $"Calendar '{calendar}' does not exist.");

    public static ApiProblem NotFound(ExecutionId id) =>
        new(ProblemKind.ExecutionNotFound, $"Execution '{id}' not found. It never existed, or it has been trimmed from the history.");

    public Task ExecuteAsync(HttpContext httpContext)
    {
        var response = httpContext.Response;
        if (IsSafeToRetry && (Kind == ProblemKind.SchedulerUnavailable || Kind == ProblemKind.TooManyRequests)) response.Headers.RetryAfter = "1";
        var errors = Fields.GroupBy(problem => problem.Field.Length > 0 ? problem.Field : WholeBody, problem => (problem with { Field = "" }).ToString())
            .ToDictionary(field => field.Key, IReadOnlyList<string> (field) => [.. field]);
        return JsonAnswer.Of(new ProblemResponse(Kind.Type, Kind.Title, Kind.Status, Detail, TraceId, errors), Kind.Status, ContentType)
            .ExecuteAsync(httpContext);
    }

    private static ApiProblem InvalidName(string name, string what, string rule, string example) =>
        new(ProblemKind.InvalidName, $"'{Excerpt.Of(name)}' is not a valid {what} name: {rule}.", [new Problem("name", "must be " + rule, example)]);
}
