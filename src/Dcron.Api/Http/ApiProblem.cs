using Dcron.Core.Channels;

namespace Dcron.Api.Http;

/// <summary>An error response in the problem details format (RFC 9457).</summary>
/// <param name="Detail">What happened, to which resource, and how to fix it.</param>
/// <param name="FieldErrors">Validation errors by field. Empty if the error is not about a field.</param>
/// <param name="TraceId">Identifies the log entry. Set only for internal errors.</param>
public sealed record ApiProblem(
    ProblemKind Kind,
    string Detail,
    IReadOnlyList<Problem> FieldErrors,
    string? TraceId = null
) : IResult
{
    private const string ContentType = "application/problem+json";

    // The key for errors about the whole document. No document has a field with this name.
    private const string BodyErrorKey = "body";

    public ApiProblem(ProblemKind kind, string detail)
        : this(kind, detail, []) { }

    public static ApiProblem InvalidName(string name) =>
        InvalidName(name, "job", JobId.WhyInvalid(name), "nightly-backup");

    public static ApiProblem InvalidCalendarName(string name) =>
        InvalidName(name, "calendar", CalendarId.DescribeNameError(name), "holidays");

    public static ApiProblem InvalidChannelName(string name) =>
        InvalidName(name, "channel", ChannelRules.ValidNameDescription, "ops-slack");

    /// <summary>If false, <c>Retry-After</c> is omitted, because it makes some clients retry automatically.</summary>
    public bool IsSafeToRetry { get; init; } = true;

    /// <summary>One of <see cref="ProblemCodes"/>, or null.</summary>
    public string? Code { get; init; }

    public static ApiProblem InvalidQuery(IReadOnlyList<Problem> fields) =>
        new(ProblemKind.InvalidQuery, Problem.Summarize(fields), fields);

    public static ApiProblem InvalidDocument(IReadOnlyList<Problem> fields) =>
        new(ProblemKind.InvalidDocument, Problem.Summarize(fields), fields);

    public static ApiProblem NotFound(JobId job) => new(ProblemKind.JobNotFound, $"Job '{job}' does not exist.");

    public static ApiProblem NotFound(CalendarId calendar) =>
        new(ProblemKind.CalendarNotFound, $"Calendar '{calendar}' does not exist.");

    public static ApiProblem NotFound(ExecutionId id) =>
        new(
            ProblemKind.ExecutionNotFound,
            $"Execution '{id}' not found. It never existed, or it has been trimmed from the history."
        );

    public Task ExecuteAsync(HttpContext httpContext)
    {
        var response = httpContext.Response;
        if (IsSafeToRetry && (Kind == ProblemKind.SchedulerUnavailable || Kind == ProblemKind.TooManyRequests))
            response.Headers.RetryAfter = "1";
        var errors = FieldErrors
            .GroupBy(
                problem => problem.Field.Length > 0 ? problem.Field : BodyErrorKey,
                problem => (problem with { Field = "" }).ToString()
            )
            .ToDictionary(field => field.Key, IReadOnlyList<string> (field) => [.. field]);
        var body = new ProblemResponse(Kind.Type, Kind.Title, Kind.Status, Detail, TraceId, errors) { Code = Code };
        return JsonReply.Create(body, Kind.Status, ContentType).ExecuteAsync(httpContext);
    }

    private static ApiProblem InvalidName(string name, string what, string rule, string example) =>
        new(
            ProblemKind.InvalidName,
            $"'{Excerpt.TruncateForErrorMessage(name)}' is not a valid {what} name: {rule}.",
            [new Problem("name", "must be " + rule, example)]
        );
}
