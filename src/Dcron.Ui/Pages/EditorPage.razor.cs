using System.Text.Json;
using System.Text.Json.Nodes;
using Dcron.Actors.Client;
using Dcron.Actors.Projection;
using Dcron.Actors.Protocol;
using Dcron.Application.Access;
using Dcron.Application.Changes;
using Dcron.Application.Errors;
using Dcron.Core.Changes;
using Dcron.Core.Definitions;
using Dcron.Core.Documents;
using Dcron.Core.Jobs;
using Dcron.Ui.Changes;
using Dcron.Ui.Editor;
using Dcron.Ui.Live;
using Dcron.Ui.Parts;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Routing;
using Microsoft.JSInterop;
using MudBlazor;

namespace Dcron.Ui.Pages;

/// <summary>Creates or edits a job, in a form and as YAML.</summary>
public sealed partial class EditorPage
{
    private JobDraft? draft;
    private JobView? present;
    private JobView? theirs;
    private bool deleted;
    private string begun = "";
    private string? missing;
    private CrontabSource? watched;
    private (string Yaml, string Why)? refusal;
    private bool saving;
    private bool hasAsked;
    private bool saved;

    /// <summary>The job to edit, or null for a new job.</summary>
    [Parameter]
    public string? Name { get; set; }

    /// <summary>The job to duplicate.</summary>
    [SupplyParameterFromQuery]
    private string? From { get; set; }

    /// <summary>An earlier revision to start from.</summary>
    [SupplyParameterFromQuery]
    private long? Revision { get; set; }

    [Inject]
    private CallerContext CallerContext { get; set; } = null!;

    [Inject]
    private IDcronClient Client { get; set; } = null!;

    [Inject]
    private IJobProjection Jobs { get; set; } = null!;

    [Inject]
    private IJSRuntime Script { get; set; } = null!;

    [Inject]
    private NavigationManager Navigation { get; set; } = null!;

    [Inject]
    private IDialogService Dialogs { get; set; } = null!;

    [Inject]
    private ISnackbar Snackbar { get; set; } = null!;

    [Inject]
    private ChangePrompt ChangePrompt { get; set; } = null!;

    private Proposal? Edited => present is not null && draft?.Definition is { } job && IsDirty && !IsOvertaken ? Proposal.Edit(present, job) : null;

    private bool IsDirty => draft is not null && !saved && draft.Yaml != begun;

    // The error is shown only until the next edit, which may fix it.
    private string? Refusal => refusal is { } told && told.Yaml == draft?.Yaml ? told.Why : null;

    // Compares with '>' because the read model may lag. During a save, it may already contain this page's own change.
    private bool IsOvertaken
    {
        get
        {
            if (present is null || saving || saved) return false;
            return deleted || theirs?.CreatedAt > present.CreatedAt || theirs?.Revision > present.Revision;
        }
    }

    private string ChangedWords
    {
        get
        {
            if (present is null || draft!.Unreadable is not null) return "";
            var count = DocumentChanges.Between(JobDraft.Parse(present.Definition), draft.Document).Count;
            return count == 0 ? "No changes yet" : count == 1 ? "1 change" : $"{count} changes";
        }
    }

    protected override async Task OnParametersSetAsync()
    {
        if (draft is not null) return;
        watched = null;
        if ((Name ?? From) is not { Length: > 0 } wanted)
        {
            Begin(JobDraft.New(Viewer.Zone, IsTaken, LabelsOfNewJob));
            return;
        }

        var view = JobId.TryOf(wanted, out var job) ? await Client.FindJobAsync(job, CancellationToken.None) : null;
        if (view is null) missing = wanted;
        else if (view.Definition.Crontab is { } source) watched = source;
        else if (Name is not null) await BeginAsync(view);
        else Begin(JobDraft.CopyOf(view.Definition, FreeName(job), IsTaken));
    }

    // Includes the selected label, or the new job would be missing from the view that it was created in.
    private IEnumerable<JobLabel> LabelsOfNewJob =>
        CallerContext.Caller!.Labels.UnionBy(Navigation.Label() is { } chosen ? [chosen] : [], label => label.Name);

    protected override IDisposable? Subscribe() => Jobs.Watch(ShowAsync);

    protected override async Task OnAfterRenderAsync(bool firstRender)
    {
        if (hasAsked || draft is null) return;
        hasAsked = true;
        if (await Script.InvokeAsync<KeptDraft?>("dcron.kept", "dcron-draft") is not { } kept || kept.Text == draft.Yaml) return;
        if (present is { } now && kept.Revision < now.Revision) await BeginFromAsync(now, kept.Revision.Value);
        draft.Write(kept.Text);
        Snackbar.Add("Your unsaved draft was restored.", MudBlazor.Severity.Info);
        StateHasChanged();
    }

    // The job changed after the draft was saved. Load the draft's base revision, so that the page shows the conflict.
    private async Task BeginFromAsync(JobView now, long revision)
    {
        var earlier = (await Client.ListEarlierAsync(now.Definition.Name, CancellationToken.None) ?? []).FirstOrDefault(one => one.Revision == revision);
        using var document = earlier is null ? null : JsonDocument.Parse(earlier.Document.AsMemory());
        if (document is not null && JobDocument.TryRead(document.RootElement, now.Definition.Name, out var definition, out _))
            (present, theirs) = (now with { Definition = definition, Revision = revision }, now);
        else
            Snackbar.Add("Someone else changed this job. Compare the versions before you save.", MudBlazor.Severity.Warning);
    }

    /// <param name="Revision">The revision that the draft is based on, or null for a new job.</param>
    private sealed record KeptDraft(long? Revision, string Text);

    protected override Task RefreshAsync()
    {
        if (present is null) return Task.CompletedTask;
        var latest = Jobs.Current.Find(present.Definition.Name);
        // A job that the read model has never contained is new, not deleted.
        deleted = latest is null && theirs is not null && Jobs.Current.Complete;
        theirs = latest ?? theirs;
        return Task.CompletedTask;
    }

    private void Begin(JobView view)
    {
        (present, refusal) = (view, null);
        Begin(JobDraft.Of(view.Definition));
    }

    private async Task BeginAsync(JobView view)
    {
        Begin(view);
        if (Revision is null) return;
        var earlier = (await Client.ListEarlierAsync(view.Definition.Name, CancellationToken.None) ?? []).FirstOrDefault(one => one.Revision == Revision);
        if (earlier is null) Snackbar.Add($"Revision {Revision} is no longer stored. Showing the current one.", MudBlazor.Severity.Warning);
        else draft = new JobDraft((JsonObject)JsonNode.Parse(earlier.Document.AsSpan())!, view.Definition.Name);
    }

    private void Begin(JobDraft from) => (draft, begun) = (from, from.Yaml);

    // Applies the user's changes to the latest version. The user still has to review and save the result.
    private void Join()
    {
        draft!.Finish();
        var mine = DocumentChanges.Between(JobDraft.Parse(present!.Definition), draft!.Document);
        Begin(theirs!);
        draft = new JobDraft(DocumentChanges.Apply(draft!.Document, mine), theirs!.Definition.Name);
    }

    private void Revive() => (draft, present, theirs, deleted) = (new JobDraft(draft!.Document, null), null, null, false);

    private async Task SaveAsync()
    {
        // A second click may arrive before the button is disabled.
        if (saving || saved) return;
        draft!.Finish();
        draft.BeginAll();
        refusal = null;
        if (draft.Definition is not { } job)
        {
            Refuse(draft.Unreadable ?? "Correct the highlighted fields.");
            return;
        }

        saving = true;
        if (present is null) await CreateAsync(job);
        else if (await ChangePrompt.MakeAsync(Proposal.Edit(present, job), $"{job.Name} saved") is { } whyNot) Refuse($"{whyNot.TrimEnd('.')}.");
        else Leave(job);
        saving = false;
    }

    private async Task CreateAsync(JobDefinition job)
    {
        try
        {
            var reply = await Client.SendAsync(new JobCommand.Put(job) { Expected = JobVersion.Absent }, CancellationToken.None);
            if (reply is JobReply.Accepted) Leave(job, reply);
            else Refuse(reply is JobReply.Changed ? $"Job {job.Name} already exists. Choose another name or edit the existing job."
                : $"{JobReplies.WhyNot(reply)}.");
        }
        catch (RefusalException e)
        {
            Refuse(e.Message);
        }
        catch (SchedulerUnavailableException e)
        {
            Refuse($"No scheduler responded, so the job may or may not have been saved. It is safe to save again. {e.Message}");
        }
    }

    private void Refuse(string why) => refusal = (draft!.Yaml, why);

    private void Leave(JobDefinition job, JobReply reply)
    {
        var note = JobReplies.Note(reply);
        Snackbar.Add($"{job.Name} saved{(note.Length > 0 ? ", but " + note : "")}.", note.Length > 0 ? MudBlazor.Severity.Warning : MudBlazor.Severity.Success);
        Leave(job);
    }

    private void Leave(JobDefinition job)
    {
        saved = true;
        Navigation.NavigateInScope(Address(job.Name.Value));
    }

    private async Task AskAsync(LocationChangingContext change)
    {
        draft?.Finish();
        if (!IsDirty) return;
        var leave = await Dialogs.ShowMessageBoxAsync("Leave without saving?", "Your changes will be lost.", yesText: "Leave", cancelText: "Stay");
        if (leave != true) change.PreventNavigation();
    }

    private JobId FreeName(JobId job)
    {
        for (var number = 2; ; number++)
        {
            var suffix = $"-{number}";
            var name = JobId.Of(job.Value[..Math.Min(job.Value.Length, JobId.MaxLength - suffix.Length)] + suffix);
            if (!IsTaken(name)) return name;
        }
    }

    private bool IsTaken(JobId name) => Jobs.Current.Find(name) is not null;

    private static string Address(string job) => "jobs/" + Uri.EscapeDataString(job);
}
