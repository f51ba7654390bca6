using Dcron.Application.Changes;
using Dcron.Core.Changes;
using Dcron.Ui.Access;
using Dcron.Ui.Live;
using MudBlazor;

namespace Dcron.Ui.Changes;

/// <summary>Applies a single change after a <see cref="NextDay"/> preview, then shows a snackbar that offers
/// undo.</summary>
internal sealed class ChangePrompt(
    ChangeService changeService,
    UndoService undoService,
    IDialogService dialogs,
    ISnackbar snackbar,
    ClusterWatch cluster
)
{
    private const int UndoSnackbarDurationMs = 20_000;

    /// <summary>Previews the change and applies it if the user confirms. Returns whether it was applied.</summary>
    /// <inheritdoc cref="ApplyAsync"/>
    public async Task<bool> ConfirmAndApplyAsync(Proposal proposal, string done)
    {
        var parameters = new DialogParameters<ConfirmDialog>
        {
            { d => d.Proposal, proposal },
            { d => d.ApplyChange, () => ApplyAsync(proposal, done) },
        };
        return await (await dialogs.ShowAsync<ConfirmDialog>(proposal.Title, parameters)).Result is { Canceled: false };
    }

    /// <summary>Applies the change for a form that shows its own <see cref="NextDay"/> preview.</summary>
    /// <returns>The error, or null on success.</returns>
    /// <param name="done">The snackbar's success message, without a final period.</param>
    public async Task<string?> ApplyAsync(Proposal proposal, string done)
    {
        var request = new RequestTracker();
        await request.RunAsync(async () =>
        {
            var by = proposal.Steps is [ChangeStep.Hold { After: { } hold }] ? hold.By : "";
            var change = await changeService.Start(proposal, by: by).Completion;
            request.Error = await GetErrorOrRefreshAsync(change);
            if (request.Error is null)
                ShowResult(done, change.LatestProgress, change.CanUndo ? () => UndoAsync(change) : null);
        });
        return request.Error;
    }

    private async Task UndoAsync(ChangeSummary change)
    {
        var request = new RequestTracker();
        await request.RunAsync(async () =>
        {
            change = await (await undoService.UndoAsync(change.Header.Id, CancellationToken.None)).Completion;
            request.Error = await GetErrorOrRefreshAsync(change);
        });
        if (request.Error is { } why)
        {
            var verdict = change.IsPartlyReverted ? "Partly undone" : "Undo failed";
            snackbar.Add($"{verdict}: {why.TrimEnd('.')}.", Severity.Warning, note => note.RequireInteraction = true);
            return;
        }

        ShowResult($"Undone: {change.Title}", change.LatestProgress, undo: null);
    }

    private async Task<string?> GetErrorOrRefreshAsync(ChangeSummary change)
    {
        if (change.LatestProgress.Refused is [var refused, ..])
            return refused.Text;
        await cluster.RefreshAsync();
        return null;
    }

    private void ShowResult(string done, ChangeProgress run, Func<Task>? undo)
    {
        var but = ChangeFormatter.DescribeUnconfirmedNodes(run);
        snackbar.Add(
            but is null ? $"{done}." : $"{done}, but {but}.",
            but is null ? Severity.Success : Severity.Warning,
            note =>
            {
                if (undo is null)
                    return;
                note.Action = "Undo";
                note.ActionColor = Color.Inherit;
                note.ActionVariant = Variant.Outlined;
                note.RequireInteraction = false;
                note.VisibleStateDuration = UndoSnackbarDurationMs;
                note.OnClick = _ => undo();
            }
        );
    }
}
