using Dcron.Application.Changes;
using Dcron.Core.Changes;
using Dcron.Ui.Access;
using Dcron.Ui.Live;
using MudBlazor;

namespace Dcron.Ui.Changes;

/// <summary>Applies a single change after a <see cref="NextDay"/> preview, then shows a snackbar that offers undo.</summary>
internal sealed class ChangePrompt(ChangeService service, UndoService undos, IDialogService dialogs, ISnackbar snackbar, ClusterWatch cluster)
{
    private const int OfferedMilliseconds = 20_000;

    /// <summary>Previews the change and applies it if the user confirms. Returns whether it was applied.</summary>
    /// <inheritdoc cref="MakeAsync"/>
    public async Task<bool> ConfirmAsync(Proposal proposal, string done)
    {
        var parameters = new DialogParameters<ConfirmDialog> { { d => d.Proposal, proposal }, { d => d.Make, () => MakeAsync(proposal, done) } };
        return await (await dialogs.ShowAsync<ConfirmDialog>(proposal.Title, parameters)).Result is { Canceled: false };
    }

    /// <summary>Applies the change for a form that shows its own <see cref="NextDay"/> preview. Returns the error, or null on success.</summary>
    /// <param name="done">The snackbar's success message, without a final period.</param>
    public async Task<string?> MakeAsync(Proposal proposal, string done)
    {
        var request = new PendingRequest();
        await request.RunAsync(async () =>
        {
            var change = await service.Make(proposal, by: proposal.Steps is [ChangeStep.Hold { After: { } hold }] ? hold.By : "").Ended;
            request.Problem = await EndAsync(change);
            if (request.Problem is null) Tell(done, change.Latest, change.CanUndo ? () => UndoAsync(change) : null);
        });
        return request.Problem;
    }

    private async Task UndoAsync(ChangeSummary change)
    {
        var request = new PendingRequest();
        await request.RunAsync(async () =>
        {
            change = await (await undos.UndoAsync(change.Header.Id, CancellationToken.None)).Ended;
            request.Problem = await EndAsync(change);
        });
        if (request.Problem is { } why)
        {
            var verdict = change.IsPartlyReverted ? "Partly undone" : "Undo failed";
            snackbar.Add($"{verdict}: {why.TrimEnd('.')}.", Severity.Warning, note => note.RequireInteraction = true);
            return;
        }

        Tell($"Undone: {change.Title}", change.Latest, undo: null);
    }

    private async Task<string?> EndAsync(ChangeSummary change)
    {
        if (change.Latest.Refused is [var refused, ..]) return refused.Text;
        await cluster.LookAsync();
        return null;
    }

    private void Tell(string done, ChangeProgress run, Func<Task>? undo)
    {
        var but = ChangeWords.Unreached(run);
        snackbar.Add(but is null ? $"{done}." : $"{done}, but {but}.", but is null ? Severity.Success : Severity.Warning, note =>
        {
            if (undo is null) return;
            (note.Action, note.ActionColor, note.ActionVariant) = ("Undo", Color.Inherit, Variant.Outlined);
            (note.RequireInteraction, note.VisibleStateDuration) = (false, OfferedMilliseconds);
            note.OnClick = _ => undo();
        });
    }
}
