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
        return $"{BulkWords.Jobs(run.Done)} {(change?.Undoing is null ? "done" : "as before")}"
            + (run.Answered > run.Done ? $", {run.Answered - run.Done:N0} not" : "")
            + (run.Count > run.Answered ? $"; it was stopped before the other {run.Count - run.Answered:N0}" : "");
    }

    /// <summary>Null: all have confirmed.</summary>
    public static string? Unreached(ChangeRun run) =>
        run.Unreached is { Count: > 0 } nodes ? $"{NameList.Some(nodes)} did not confirm in time, and may still start what was handed out before" : null;
}
