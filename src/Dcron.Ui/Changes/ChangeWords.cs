using Dcron.Application.Changes;
using Dcron.Core.Changes;
using Dcron.Ui.Parts;

namespace Dcron.Ui.Changes;

/// <summary>What became of a change, for whoever made it.</summary>
internal static class ChangeWords
{
    /// <param name="change">Null: the run has no undo.</param>
    public static string Summary(ChangeRun run, MadeChange? change)
    {
        if (change?.Proposal.Steps is [not (ChangeStep.Job or ChangeStep.JobPause)]) return change.State.Capital();
        var verb = change?.Undoing is null ? "done" : "reverted";
        return $"{BulkWords.Jobs(run.Done)} {verb}"
            + (run.Answered > run.Done ? $", {run.Answered - run.Done:N0} not {verb}" : "")
            + (run.Count > run.Answered ? $"; stopped with {run.Count - run.Answered:N0} remaining" : "");
    }

    /// <summary>Null: all have confirmed.</summary>
    public static string? Unreached(ChangeRun run) =>
        run.Unreached is { Count: > 0 } nodes
            ? $"{NameList.Some(nodes)} did not confirm in time and may still start assigned attempts and watched crontab lines"
            : null;
}
