namespace Dcron.Contracts.Errors;

/// <summary>The kinds of refusal, by the names that programs may rely on. Names are never changed or reused.</summary>
/// <param name="Meaning">When it is answered and what to do, for the pages that list the kinds.</param>
public sealed record ProblemKind(string Name, int Status, string Title, string Meaning)
{
    public static readonly ProblemKind InvalidName = new("invalid-name", 400, "Not a valid name",
        "The path has no valid job name, calendar name or execution id. `errors` has the rule.");
    public static readonly ProblemKind InvalidQuery = new("invalid-query", 400, "The query is not acceptable",
        "A parameter is unknown, missing, given twice or not acceptable; also a cursor of another list.");
    public static readonly ProblemKind InvalidJson = new("invalid-json", 400, "The body is not acceptable JSON",
        "The body is empty, not JSON, not UTF-8, not an object, or too deep. `detail` says at which line and byte.");
    public static readonly ProblemKind InvalidDocument = new("invalid-document", 400, "The document is not acceptable",
        "Fields of the body are unknown, missing or not acceptable. `errors` lists all of them at once.");
    public static readonly ProblemKind BadRequest = new("bad-request", 400, "The request is malformed",
        "The request is malformed as HTTP, or a header has no acceptable value. Its status may be any 4xx.");
    public static readonly ProblemKind ForeignHost = new("foreign-host", 403, "The request is addressed to another host",
        "The `Host` of the request is a name that this node does not answer to. Use its address, or set `dcron.http.public-url` to the address of the proxy before it.");
    public static readonly ProblemKind CrossOrigin = new("cross-origin", 403, "Requests from other sites' pages are refused",
        "A page of another site made the request in a browser. Programs send no `Origin` and are not affected.");
    public static readonly ProblemKind Unauthenticated = new("unauthenticated", 401, "It is not known who is asking",
        "The request has no token, or one that is cut, unknown, expired or revoked; `detail` says which.");
    public static readonly ProblemKind Forbidden = new("forbidden", 403, "The caller may not do this",
        "The caller's role or labels do not allow it; `detail` says what it takes.");
    public static readonly ProblemKind TooManyAttempts = new("too-many-attempts", 429, "Too many attempts have failed",
        "Ten tokens from this address were refused within a minute, and this one is, too. A valid token is still accepted.");
    public static readonly ProblemKind TokenNotFound = new("token-not-found", 404, "No such token",
        "There is no such token, or it is not the caller's.");
    public static readonly ProblemKind TokenRefused = new("token-refused", 409, "The tokens that there are forbid it",
        "A token has that name already, or there are too many.");
    public static readonly ProblemKind JobNotFound = new("job-not-found", 404, "No such job",
        "There is no such job.");
    public static readonly ProblemKind ExecutionNotFound = new("execution-not-found", 404, "No such execution",
        "Nothing is known of that execution: it never was, or its history has been trimmed.");
    public static readonly ProblemKind AttemptNotFound = new("attempt-not-found", 404, "No such attempt",
        "The execution has no such attempt, or none yet.");
    public static readonly ProblemKind NodeNotFound = new("node-not-found", 404, "No such node",
        "No node of that name is in the cluster.");
    public static readonly ProblemKind ClusterRefused = new("cluster-refused", 409, "The cluster's present state forbids it",
        "The present state of the cluster forbids it; `detail` says why.");
    public static readonly ProblemKind CalendarNotFound = new("calendar-not-found", 404, "No such calendar",
        "There is no such calendar.");
    public static readonly ProblemKind CalendarRefused = new("calendar-refused", 409, "The calendars' present state forbids it",
        "A job names the calendar, or there are too many calendars or dates. `detail` says which jobs, or how many.");
    public static readonly ProblemKind PauseNotFound = new("pause-not-found", 404, "No such pause",
        "There is no such pause; it may have ended by itself.");
    public static readonly ProblemKind BackfillNotFound = new("backfill-not-found", 404, "The job has had no backfill",
        "The job has had no backfill.");
    public static readonly ProblemKind ChangeNotFound = new("change-not-found", 404, "No such change",
        "The change was made through another node, before this one started, or by a caller with wider rights; or it is no longer among the latest.");
    public static readonly ProblemKind PathNotFound = new("path-not-found", 404, "Nothing is at this path",
        "Nothing is at this path.");
    public static readonly ProblemKind MethodNotAllowed = new("method-not-allowed", 405, "The path does not take this method",
        "The path does not take this method; `Allow` says which it takes.");
    public static readonly ProblemKind Refused = new("refused", 409, "The job's present state forbids it",
        "The job's present state forbids it; `detail` says why.");
    public static readonly ProblemKind OpsRefused = new("ops-refused", 409, "The command cannot be carried out",
        "A command for operators is none, or cannot be carried out; `detail` says why.");
    public static readonly ProblemKind PreconditionFailed = new("precondition-failed", 412, "The job is not what the request expects",
        "The job is not what `If-Match` or `If-None-Match` expects; `detail` says what it is. Read it again, and then decide.");
    public static readonly ProblemKind BodyTooLarge = new("body-too-large", 413, "The body is too large",
        "The body is over 1 MiB; that of `jobs:apply` over 1 GiB, or one of its documents over 1 MiB.");
    public static readonly ProblemKind UnsupportedMediaType = new("unsupported-media-type", 415, "The body must be JSON",
        "The body is not declared as what the request takes, which is JSON in UTF-8 but for an iCalendar file, or it is compressed.");
    public static readonly ProblemKind TooManyRequests = new("too-many-requests", 429, "Too many requests at once",
        "Too many requests of this address are being worked on (`dcron.http.requests-per-client`). `Retry-After` says when to ask again.");
    public static readonly ProblemKind Internal = new("internal", 500, "A fault in Dcron",
        "A fault in Dcron, not in the request. `traceId` finds it in the node's log.");
    public static readonly ProblemKind SchedulerUnavailable = new("scheduler-unavailable", 503, "No scheduler answers",
        "No scheduler, or no history, answered in time. `Retry-After` says when to ask again; whether a change was carried out is not known.");

    public static readonly IReadOnlyList<ProblemKind> All =
    [
        InvalidName, InvalidQuery, InvalidJson, InvalidDocument, BadRequest, ForeignHost, CrossOrigin, JobNotFound, ExecutionNotFound, AttemptNotFound, NodeNotFound, ClusterRefused, CalendarNotFound, CalendarRefused,
        PauseNotFound, BackfillNotFound, PathNotFound, MethodNotAllowed, Refused, OpsRefused, PreconditionFailed, BodyTooLarge, UnsupportedMediaType, TooManyRequests, Internal, SchedulerUnavailable,
        Unauthenticated, Forbidden, TooManyAttempts, TokenNotFound, TokenRefused, ChangeNotFound,
    ];

    public string Type => "urn:dcron:problem:" + Name;
}
