namespace Dcron.Application.Changes;

/// <summary>User-facing descriptions of replies to job commands.</summary>
public static class JobReplies
{
    internal const string DeletedMessage = "it has been deleted";
    internal const string ConflictMessage = "it was changed by someone else in the meantime; review it and try again";

    /// <summary>Returns null if the command succeeded.</summary>
    public static string? GetError(JobReply reply) =>
        reply switch
        {
            JobReply.NotFound => DeletedMessage,
            JobReply.Changed { Present: var present } when present == JobVersion.Absent => DeletedMessage,
            JobReply.Changed => ConflictMessage,
            JobReply.Refused refused => StoredReason.ToDisplayText(refused.Reason),
            _ => null,
        };

    /// <summary>Returns a warning about a successful command, or an empty string.</summary>
    public static string GetWarning(JobReply reply) =>
        reply is JobReply.Accepted { Unreached: { Count: > 0 } nodes }
            ? $"{string.Join(", ", nodes)} did not confirm in time and may still start assigned attempts and watched crontab lines"
            : "";
}
