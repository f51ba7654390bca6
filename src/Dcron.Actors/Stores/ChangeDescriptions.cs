using Dcron.Actors.Protocol;

namespace Dcron.Actors.Stores;

/// <summary>Names the changes in a journal entry that a user would have to repeat if the entry were lost. The texts
/// hold no values, because nodes keep them on disk.</summary>
internal static class ChangeDescriptions
{
    /// <summary>Each change, with the job that it may have caused to run.</summary>
    public static IEnumerable<(string Text, string Job)> ForEvents(IEnumerable<JobEvent> events) =>
        from e in events
        let text = DescribeEvent(e)
        where text is not null
        select (text, e is JobEvent.Deleted or JobEvent.Paused ? "" : e.Job.Value);

    public static IEnumerable<string> ForClusterEntry(object entry) =>
        entry switch
        {
            PauseRules => ["a cluster or label pause"],
            CalendarEntry => ["a calendar"],
            ChannelEntry => ["a notification channel"],
            Drains => ["a node drain"],
            AlertEntry { Silences.IsEmpty: false } => ["a silence"],
            TokenEntry x => from token in x.Kept
            where token.Use == TokenUse.Api && (token.RevokedAt is not null || token.LastUsedAt is null)
            select $"{(token.RevokedAt is null ? "create" : "revoke")} token {token.Holder.Name}",
            _ => [],
        };

    private static string? DescribeEvent(JobEvent e) =>
        e switch
        {
            JobEvent.Put { Definition.Crontab: null } x => $"{(x.Revision == 1 ? "create" : "edit")} {e.Job}",
            JobEvent.Deleted => $"delete {e.Job}",
            JobEvent.Paused { Rule: null } => $"pause {e.Job}",
            JobEvent.Resumed => $"resume {e.Job}",
            JobEvent.MarkedSucceeded => $"mark {e.Job} as succeeded",
            JobEvent.BackfillBegan => $"backfill {e.Job}",
            JobEvent.ExecutionPlanned { Trigger: Trigger.Manual } => $"manual run of {e.Job}",
            _ => null,
        };
}
