using Dcron.Core.Jobs;

namespace Dcron.Ui.Parts;

/// <summary>Answers to commands, in words for whoever gave them.</summary>
internal static class Replies
{
    /// <summary>Null: it was done.</summary>
    public static string? WhyNot(JobReply reply) => reply switch
    {
        JobReply.NotFound => "it has been deleted",
        JobReply.Changed { Present: var present } when present == JobVersion.Absent => "it has been deleted",
        JobReply.Changed => "somebody has changed it meanwhile; look at it again",
        JobReply.Refused refused => refused.Reason,
        _ => null,
    };

    /// <summary>What to know of it though it was done; empty: nothing.</summary>
    public static string Note(JobReply reply) => reply is JobReply.Accepted { Unreached: { Count: > 0 } nodes }
        ? $"{string.Join(", ", nodes)} did not confirm in time, and may still start what was handed out before"
        : "";
}
