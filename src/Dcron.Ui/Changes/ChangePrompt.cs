using Dcron.Application.Changes;
using Dcron.Core.Changes;
using Dcron.Ui.Access;
using Dcron.Ui.Live;
using MudBlazor;

namespace Dcron.Ui.Changes;

/// <summary>How a page changes one thing: after a look at the <see cref="NextDay"/>, and with a note that offers to undo it.</summary>
internal sealed class ChangePrompt(ChangeService service, UndoService undos, IDialogService dialogs, ISnackbar snackbar, ClusterWatch cluster)
{
    private const int OfferedMilliseconds = 20_000;

    /// <summary>Shows what it would do, and makes it if the person still wants it. False: it was not made.</summary>
    /// <inheritdoc cref="MakeAsync"/>
    public async Task<bool> ConfirmAsync(Proposal proposal, string done)
    {
        var parameters = new DialogParameters<ConfirmDialog> { { d => d.Proposal, proposal }, { d => d.Make, () => MakeAsync(proposal, done) } };
        return await (await dialogs.ShowAsync<ConfirmDialog>(proposal.Title, parameters)).Result is { Canceled: false };
    }

    /// <summary>For a form that shows the <see cref="NextDay"/> itself. Gives why it was not made; null: it was.</summary>
    /// <param name="done">What the note says, without a full stop.</param>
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
