using Dcron.Ui.Parts;

namespace Dcron.Ui.Changes;

/// <summary>Formats the result of a change for the user.</summary>
internal static class ChangeFormatter
{
    /// <param name="change">Null if the run is neither a bulk change nor an undo.</param>
    public static string FormatSummary(ChangeProgress run, ChangeSummary? change)
    {
        if (change is { IsAboutJobs: false })
            return change.State.Capitalize();
        var verb = change?.Undoing is null ? "done" : "reverted";
        var partly = run.Refused.Count(remark => remark.IsPartial);
        var stop = run.IsOver ? "stopped" : "interrupted";
        return $"{BulkActionFormatter.FormatJobCount(run.Done)} {verb}"
            + (partly > 0 ? $", {partly:N0} partly {verb}" : "")
            + (run.Answered > run.Done + partly ? $", {run.Answered - run.Done - partly:N0} not {verb}" : "")
            + (run.Count > run.Answered ? $"; {stop} with {run.Count - run.Answered:N0} remaining" : "");
    }

    /// <summary>Null if all nodes have confirmed the change.</summary>
    public static string? DescribeUnconfirmedNodes(ChangeProgress run) =>
        run.Unreached is { Length: > 0 } nodes
            ? $"{NameList.Summarize(nodes)} did not confirm in time and may still start armed attempts and watched crontab lines"
            : null;
}
