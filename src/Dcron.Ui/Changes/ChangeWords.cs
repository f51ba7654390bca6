using Dcron.Core.Changes;
using Dcron.Ui.Parts;

namespace Dcron.Ui.Changes;

/// <summary>What became of a change, for whoever made it.</summary>
internal static class ChangeWords
{
    /// <param name="change">Null: the run is no bulk change and no undo.</param>
    public static string Summary(ChangeProgress run, ChangeSummary? change)
    {
        if (change is { IsAboutJobs: false }) return change.State.Capital();
        var verb = change?.Undoing is null ? "done" : "reverted";
        var partly = run.Refused.Count(remark => remark.IsPartial);
        return $"{BulkWords.Jobs(run.Done)} {verb}"
            + (partly > 0 ? $", {partly:N0} partly {verb}" : "")
            + (run.Answered > run.Done + partly ? $", {run.Answered - run.Done - partly:N0} not {verb}" : "")
            + (run.Count > run.Answered ? $"; {(run.IsOver ? "stopped" : "interrupted")} with {run.Count - run.Answered:N0} remaining" : "");
    }

    /// <summary>Null: all have confirmed.</summary>
    public static string? Unreached(ChangeProgress run) =>
        run.Unreached is { Length: > 0 } nodes
            ? $"{NameList.Some(nodes)} did not confirm in time and may still start assigned attempts and watched crontab lines"
            : null;
}
