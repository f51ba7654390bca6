using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Executions;

/// <summary>Completes a list of executions on a terminal with the due times that never got one.</summary>
internal static class MissedDueTimes
{
    /// <param name="job">Null for a list of all jobs.</param>
    public static async Task PrintAsync(Session session, string? job, CancellationToken cancel)
    {
        if (!SummaryList.IsWanted(session))
            return;
        if (job is null)
        {
            session.Terminal.PrintNote("Missed due times have no execution. 'dcron report 1d' lists them.");
            return;
        }

        var grid = new Grid("Recently missed", "Reason") { HasReasonColumn = true };
        try
        {
            foreach (var due in (await session.Api.ExplainJobAsync(job, null, null, null, cancel)).Value.Items)
                if (
                    due is { Outcome: nameof(Outcome.Skipped), ExecutionId: null }
                    && StatusWords.ForOutcome(Outcome.Skipped, due.Reason) == StatusWords.DidNotRun
                )
                    grid.AddRow(Instants.Format(due.Due), due.Reason);
        }
        catch (Failure)
        {
            // The history is also readable for a deleted job, and without a scheduler.
        }

        if (grid.RowCount == 0)
            return;
        session.Terminal.Out.WriteLine();
        grid.Print(session.Terminal);
    }
}
