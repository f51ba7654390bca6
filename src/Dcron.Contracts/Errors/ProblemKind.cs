namespace Dcron.Contracts.Errors;

/// <summary>The API's problem types. Clients rely on their names, which are never changed or reused.</summary>
/// <param name="Meaning">The cause and remedy, for the documentation of problem types.</param>
public sealed record ProblemKind(string Name, int Status, string Title, string Meaning)
{
    public static readonly ProblemKind InvalidName = new(
        "invalid-name",
        400,
        "Invalid name",
        "The job name, calendar name or execution id in the path is invalid. `errors` gives the naming rule."
    );
    public static readonly ProblemKind InvalidQuery = new(
        "invalid-query",
        400,
        "Invalid query",
        "A query parameter is unknown, missing, repeated or invalid, or the cursor belongs to a different list."
    );
    public static readonly ProblemKind InvalidJson = new(
        "invalid-json",
        400,
        "Invalid JSON body",
        "The body is empty, not JSON, not UTF-8, not an object, or nested too deeply. `detail` gives the line and byte."
    );
    public static readonly ProblemKind InvalidDocument = new(
        "invalid-document",
        400,
        "Invalid document",
        "Fields in the body are unknown, missing or invalid. `errors` lists all of them."
    );
    public static readonly ProblemKind BadRequest = new(
        "bad-request",
        400,
        "Malformed request",
        "The HTTP request is malformed, or a header has an invalid value. The status can be any 4xx."
    );
    public static readonly ProblemKind ForeignHost = new(
        "foreign-host",
        403,
        "Host not allowed",
        "This node does not accept the request's `Host` header. Use its IP address, or set `dcron.http.public-url` to the URL of its reverse proxy."
    );
    public static readonly ProblemKind CrossOrigin = new(
        "cross-origin",
        403,
        "Cross-origin request rejected",
        "A browser sent the request from another site's page. Other clients send no `Origin` header and are not affected."
    );
    public static readonly ProblemKind Unauthenticated = new(
        "unauthenticated",
        401,
        "Authentication required",
        "The token is missing, truncated, unknown, expired or revoked. `detail` says which."
    );
    public static readonly ProblemKind Forbidden = new(
        "forbidden",
        403,
        "Permission denied",
        "The caller's role or labels do not permit the request. `detail` says what is required."
    );
    public static readonly ProblemKind TooManyAttempts = new(
        "too-many-attempts",
        429,
        "Too many failed authentication attempts",
        "This token was rejected, after ten others from the same address within a minute. Valid tokens are still accepted."
    );
    public static readonly ProblemKind TokenNotFound = new(
        "token-not-found",
        404,
        "No such token",
        "The token does not exist, or belongs to someone else."
    );
    public static readonly ProblemKind TokenRefused = new(
        "token-refused",
        409,
        "Token conflict",
        "A token with that name already exists, or the token limit has been reached."
    );
    public static readonly ProblemKind JobNotFound = new(
        "job-not-found",
        404,
        "No such job",
        "The job does not exist."
    );
    public static readonly ProblemKind ExecutionNotFound = new(
        "execution-not-found",
        404,
        "No such execution",
        "The execution never existed, or it has been trimmed from the history."
    );
    public static readonly ProblemKind AttemptNotFound = new(
        "attempt-not-found",
        404,
        "No such attempt",
        "The execution has no matching attempt, or has no attempts yet."
    );
    public static readonly ProblemKind NodeNotFound = new(
        "node-not-found",
        404,
        "No such node",
        "The cluster has no node with that name."
    );
    public static readonly ProblemKind ClusterRefused = new(
        "cluster-refused",
        409,
        "Conflict with the cluster's state",
        "The request conflicts with the current state of the cluster. `detail` gives the reason."
    );
    public static readonly ProblemKind CalendarNotFound = new(
        "calendar-not-found",
        404,
        "No such calendar",
        "The calendar does not exist."
    );
    public static readonly ProblemKind CalendarRefused = new(
        "calendar-refused",
        409,
        "Calendar conflict",
        "A job refers to the calendar, or there are too many calendars or dates. `detail` gives the jobs or the limit."
    );
    public static readonly ProblemKind ChannelNotFound = new(
        "channel-not-found",
        404,
        "No such channel",
        "The notification channel does not exist."
    );
    public static readonly ProblemKind PauseNotFound = new(
        "pause-not-found",
        404,
        "No such pause",
        "The pause does not exist. It may have expired."
    );
    public static readonly ProblemKind SilenceNotFound = new(
        "silence-not-found",
        404,
        "No such silence",
        "The silence does not exist. It may have expired."
    );
    public static readonly ProblemKind BackfillNotFound = new(
        "backfill-not-found",
        404,
        "No such backfill",
        "The job has never been backfilled."
    );
    public static readonly ProblemKind ChangeNotFound = new(
        "change-not-found",
        404,
        "No such change",
        "The change was made by a caller with more permissions, or it is too old to be kept."
    );
    public static readonly ProblemKind PathNotFound = new(
        "path-not-found",
        404,
        "Path not found",
        "No endpoint exists at this path."
    );
    public static readonly ProblemKind MethodNotAllowed = new(
        "method-not-allowed",
        405,
        "Method not allowed",
        "The path does not support this method. `Allow` lists the supported methods."
    );
    public static readonly ProblemKind Refused = new(
        "refused",
        409,
        "Conflict with the job's state",
        "The request conflicts with the current state of the job. `detail` gives the reason."
    );
    public static readonly ProblemKind OpsRefused = new(
        "ops-refused",
        409,
        "Operator command rejected",
        "The operator command is unknown or cannot be run. `detail` gives the reason."
    );
    public static readonly ProblemKind PreconditionFailed = new(
        "precondition-failed",
        412,
        "Precondition failed",
        "The job does not satisfy `If-Match` or `If-None-Match`. `detail` gives its current state. Fetch the job again before retrying."
    );
    public static readonly ProblemKind BodyTooLarge = new(
        "body-too-large",
        413,
        "Request body too large",
        "The body exceeds 1 MiB. For `jobs:apply`, the limits are 1 GiB for the body and 1 MiB for each document."
    );
    public static readonly ProblemKind UnsupportedMediaType = new(
        "unsupported-media-type",
        415,
        "Unsupported media type",
        "The `Content-Type` is wrong, or the body is compressed. Requests take UTF-8 JSON, except for iCalendar imports."
    );
    public static readonly ProblemKind TooManyRequests = new(
        "too-many-requests",
        429,
        "Too many requests at once",
        "This address has too many concurrent requests (`dcron.http.requests-per-client`). `Retry-After` says when to retry."
    );
    public static readonly ProblemKind Internal = new(
        "internal",
        500,
        "Internal error",
        "An internal error in Dcron, not caused by the request. Search the node's log for `traceId`."
    );
    public static readonly ProblemKind SchedulerUnavailable = new(
        "scheduler-unavailable",
        503,
        "Scheduler unavailable",
        "The active scheduler or the history did not respond in time. A change may or may not have been applied. `Retry-After` says when to retry."
    );

    public static readonly IReadOnlyList<ProblemKind> All =
    [
        InvalidName,
        InvalidQuery,
        InvalidJson,
        InvalidDocument,
        BadRequest,
        ForeignHost,
        CrossOrigin,
        JobNotFound,
        ExecutionNotFound,
        AttemptNotFound,
        NodeNotFound,
        ClusterRefused,
        CalendarNotFound,
        CalendarRefused,
        PauseNotFound,
        BackfillNotFound,
        PathNotFound,
        MethodNotAllowed,
        Refused,
        OpsRefused,
        PreconditionFailed,
        BodyTooLarge,
        UnsupportedMediaType,
        TooManyRequests,
        Internal,
        SchedulerUnavailable,
        Unauthenticated,
        Forbidden,
        TooManyAttempts,
        TokenNotFound,
        TokenRefused,
        ChangeNotFound,
        ChannelNotFound,
        SilenceNotFound,
    ];

    public string Type => "urn:dcron:problem:" + Name;
}
