namespace Dcron.Contracts.Responses;

public sealed record CauseResponse(
    [Description("Such as `failed` or `timed out`.")] string Status,
    string Cause,
    [Description("For the first job.")] string Remedy,
    [Description("The first job's runbook, or empty.")] string Runbook,
    IReadOnlyList<string> Jobs,
    [Description("The dependent jobs that did not run as a result.")] IReadOnlyList<string> Blocked
);

public sealed record RerunPreviewResponse(
    string Job,
    string? DueTime,
    [Description("Null if the due time can be rerun.")] string? Refusal,
    [Description("Why the work might be done twice.")] IReadOnlyList<string> Warnings
);

public sealed record JobRedactedResponse(
    int Executions,
    [Description("Unfinished executions. Repeat the request when they have ended.")] IReadOnlyList<string> Running,
    int AuditEntries,
    [Description("Entries that only an administrator can redact.")] int AuditEntriesLeft
);
