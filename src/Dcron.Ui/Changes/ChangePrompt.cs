using Dcron.Application.Changes;
using Dcron.Core.Changes;
using Dcron.Ui.Access;
using Dcron.Ui.Live;
using MudBlazor;

namespace Dcron.Ui.Changes;

/// <summary>How a page changes one thing: after a look at the <see cref="NextDay"/>, and with a note that offers to undo it.</summary>
internal sealed class ChangePrompt(ChangeService service, IDialogService dialogs, ISnackbar snackbar, ClusterWatch cluster)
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
            var change = service.Make(proposal, by: proposal.Steps is [ChangeStep.Hold { After: { } hold }] ? hold.By : "");
            request.Problem = await EndAsync(change.Doing);
            if (request.Problem is null) Tell(done, change.Doing, change.CanUndo ? () => UndoAsync(change) : null);
        });
        return request.Problem;
    }

    private async Task UndoAsync(MadeChange change)
    {
        var request = new PendingRequest();
        await request.RunAsync(async () => request.Problem = await EndAsync(await service.UndoAsync(change)));
        if (request.Problem is { } why) snackbar.Add($"Undo failed: {why.TrimEnd('.')}.", Severity.Warning, note => note.RequireInteraction = true);
        else Tell($"Undone: {change.Proposal.Title}", change.Latest, undo: null);
    }

    private async Task<string?> EndAsync(ChangeRun run)
    {
        await run.Ended;
        if (run.Refused is [var refused, ..]) return refused.Text;
        await cluster.LookAsync();
        return null;
    }

    private void Tell(string done, ChangeRun run, Func<Task>? undo)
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
