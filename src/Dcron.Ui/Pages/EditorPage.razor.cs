using Dcron.Application.Changes;
using Dcron.Ui.Changes;
using Dcron.Ui.Editor;
using Dcron.Ui.Live;
using Dcron.Ui.Parts;
using Microsoft.AspNetCore.Components.Routing;

namespace Dcron.Ui.Pages;

/// <summary>Creates or edits a job, in a form and as YAML.</summary>
public sealed partial class EditorPage
{
    private JobDraft? draft;
    private (string? Name, string? From, long? Revision) draftSource;
    private JobView? baseJobVersion;
    private JobView? latestJobVersion;
    private bool isJobDeleted;
    private string initialYaml = "";
    private string? missingJobName;
    private CrontabSource? crontabSource;
    private (string Yaml, string Why)? lastSaveError;
    private bool isSaving;
    private bool hasCheckedSavedDraft;
    private bool isSaved;

    /// <summary>The job to edit, or null for a new job.</summary>
    [Parameter]
    public string? Name { get; set; }

    /// <summary>The job to duplicate.</summary>
    [SupplyParameterFromQuery]
    private string? From { get; set; }

    /// <summary>An earlier revision to start from.</summary>
    [SupplyParameterFromQuery]
    private long? Revision { get; set; }

    private Proposal? EditProposal =>
        baseJobVersion is not null && draft?.Definition is { } job && IsDirty && !HasConflict
            ? Proposal.EditJob(baseJobVersion, job)
            : null;

    private bool IsDirty => draft is not null && !isSaved && draft.Yaml != initialYaml;

    // The error is shown only until the next edit, which may fix it.
    private string? VisibleSaveError => lastSaveError is { } error && error.Yaml == draft?.Yaml ? error.Why : null;

    // Only a newer version is a conflict, because a lagging read model may still hold an older one. No conflict is
    // reported during a save, when the read model may already contain this page's own change.
    private bool HasConflict
    {
        get
        {
            if (baseJobVersion is null || isSaving || isSaved)
                return false;
            return isJobDeleted
                || latestJobVersion?.CreatedAt > baseJobVersion.CreatedAt
                || latestJobVersion?.Revision > baseJobVersion.Revision;
        }
    }

    private string ChangeCountText
    {
        get
        {
            if (baseJobVersion is null || draft!.YamlError is not null)
                return "";
            var count = DocumentChanges.Between(JobDraft.ToJsonObject(baseJobVersion.Definition), draft.Document).Count;
            return count == 0 ? "No changes yet"
                : count == 1 ? "1 change"
                : $"{count} changes";
        }
    }

    protected override async Task OnParametersSetAsync()
    {
        if (draft is not null && draftSource == (Name, From, Revision))
            return;

        // Blazor reuses the page between "Edit" and "New job".
        draftSource = (Name, From, Revision);
        draft = null;
        baseJobVersion = latestJobVersion = null;
        isJobDeleted = false;
        missingJobName = null;
        crontabSource = null;
        if ((Name ?? From) is not { Length: > 0 } wanted)
        {
            SetDraft(JobDraft.ForNewJob(Viewer.TimeZoneId, IsNameTaken, LabelsOfNewJob));
            return;
        }

        var view = JobId.TryParse(wanted, out var job) ? await Client.FindJobAsync(job, CancellationToken.None) : null;
        if (view is null)
            missingJobName = wanted;
        else if (view.Definition.Crontab is { } source)
            crontabSource = source;
        else if (Name is not null)
            await StartEditingRevisionAsync(view);
        else
            SetDraft(JobDraft.CopyOf(view.Definition, FindUnusedName(job), IsNameTaken));
    }

    // Includes the current label filter, so that the new job appears in the filtered view.
    private IEnumerable<JobLabel> LabelsOfNewJob =>
        CallerContext.Caller!.Labels.UnionBy(Navigation.GetSelectedLabel() is { } chosen ? [chosen] : [], label =>
            label.Name
        );

    protected override IDisposable? Subscribe() => Jobs.Watch(RerenderAsync);

    protected override async Task OnAfterRenderAsync(bool firstRender)
    {
        if (hasCheckedSavedDraft || draft is null)
            return;
        hasCheckedSavedDraft = true;
        var kept = await Script.InvokeAsync<SavedDraft?>("dcron.takeSavedDraft", "dcron-draft");
        if (kept is null || kept.Text == draft.Yaml)
            return;
        if (baseJobVersion is { } now && kept.Revision < now.Revision)
            await LoadBaseRevisionAsync(now, kept.Revision.Value);
        draft.SetYaml(kept.Text);
        Snackbar.Add("Your unsaved draft was restored.", MudBlazor.Severity.Info);
        StateHasChanged();
    }

    // The job changed after the draft was saved. Load the draft's base revision, so that the page shows the conflict.
    private async Task LoadBaseRevisionAsync(JobView now, long revision)
    {
        var name = now.Definition.Name;
        var revisions = await Client.ListEarlierDefinitionsAsync(name, CancellationToken.None) ?? [];
        var earlier = revisions.FirstOrDefault(one => one.Revision == revision);
        using var document = earlier is null ? null : JsonDocument.Parse(earlier.Document.AsMemory());
        if (document is not null && JobDocument.TryReadStored(document.RootElement, name, out var definition, out _))
        {
            baseJobVersion = now with { Definition = definition, Revision = revision };
            latestJobVersion = now;
        }
        else
            ShowWarning("Someone else changed this job. Compare the versions before you save.");
    }

    /// <param name="Revision">The revision that the draft is based on, or null for a new job.</param>
    private sealed record SavedDraft(long? Revision, string Text);

    protected override Task RefreshAsync()
    {
        if (baseJobVersion is null)
            return Task.CompletedTask;
        var latest = Jobs.Current.Find(baseJobVersion.Definition.Name);
        // A job that the read model has never contained is newly created, not deleted.
        isJobDeleted = latest is null && latestJobVersion is not null && Jobs.Current.IsFullyLoaded;
        latestJobVersion = latest ?? latestJobVersion;
        return Task.CompletedTask;
    }

    private void StartEditing(JobView view)
    {
        baseJobVersion = view;
        lastSaveError = null;
        SetDraft(JobDraft.ForEdit(view.Definition));
    }

    private async Task StartEditingRevisionAsync(JobView view)
    {
        StartEditing(view);
        if (Revision is null)
            return;
        var revisions = await Client.ListEarlierDefinitionsAsync(view.Definition.Name, CancellationToken.None) ?? [];
        var earlier = revisions.FirstOrDefault(one => one.Revision == Revision);
        if (earlier is null)
            ShowWarning($"Revision {Revision} is no longer stored. Showing the current one.");
        else
            draft = new JobDraft((JsonObject)JsonNode.Parse(earlier.Document.AsSpan())!, view.Definition.Name);
    }

    private void SetDraft(JobDraft from)
    {
        draft = from;
        initialYaml = from.Yaml;
    }

    // Applies the user's changes to the latest version. The user still has to review and save the result.
    private void RebaseDraft()
    {
        var mine = DocumentChanges.Between(JobDraft.ToJsonObject(baseJobVersion!.Definition), draft!.Document);
        StartEditing(latestJobVersion!);
        draft = new JobDraft(DocumentChanges.Apply(draft!.Document, mine), latestJobVersion!.Definition.Name);
    }

    private void RecreateFromDraft()
    {
        draft = new JobDraft(draft!.Document, null);
        baseJobVersion = null;
        latestJobVersion = null;
        isJobDeleted = false;
    }

    private async Task SaveAsync()
    {
        // A second click may arrive before the button is disabled.
        if (isSaving || isSaved)
            return;
        draft!.MarkAllTouched();
        lastSaveError = null;
        if (draft.Definition is not { } job)
        {
            ShowSaveError(draft.YamlError ?? "Correct the highlighted fields.");
            return;
        }

        isSaving = true;
        if (baseJobVersion is null)
            await CreateAsync(job);
        else if (
            await ChangePrompt.ApplyAsync(Proposal.EditJob(baseJobVersion, job), $"{job.Name} saved") is { } whyNot
        )
            ShowSaveError($"{whyNot.TrimEnd('.')}.");
        else
            OpenSavedJob(job);
        isSaving = false;
    }

    private async Task CreateAsync(JobDefinition job)
    {
        try
        {
            var put = new JobCommand.Put(job) { Expected = JobVersion.Absent };
            var reply = await Client.SendAsync(put, CancellationToken.None);
            if (reply is JobReply.Accepted)
                ShowSavedAndOpenJob(job, reply);
            else if (reply is JobReply.Changed)
                ShowSaveError($"Job {job.Name} already exists. Choose another name or edit the existing job.");
            else
                ShowSaveError($"{JobReplies.GetError(reply)}.");
        }
        catch (RefusalException e)
        {
            ShowSaveError(e.Message);
        }
        catch (SchedulerUnavailableException e)
        {
            ShowSaveError(
                $"No scheduler responded, so the job may or may not have been saved. It is safe to save again. {e.Message}"
            );
        }
    }

    private void ShowSaveError(string why) => lastSaveError = (draft!.Yaml, why);

    private void ShowWarning(string message) => Snackbar.Add(message, MudBlazor.Severity.Warning);

    private void ShowSavedAndOpenJob(JobDefinition job, JobReply reply)
    {
        var note = JobReplies.GetWarning(reply);
        if (note.Length > 0)
            ShowWarning($"{job.Name} saved, but {note}.");
        else
            Snackbar.Add($"{job.Name} saved.", MudBlazor.Severity.Success);
        OpenSavedJob(job);
    }

    private void OpenSavedJob(JobDefinition job)
    {
        isSaved = true;
        Navigation.NavigateInScope(GetJobUrl(job.Name.Value));
    }

    private async Task ConfirmLeaveAsync(LocationChangingContext change)
    {
        if (!IsDirty || Navigation.ChangesOnlyLabel(change.TargetLocation))
            return;
        const string title = "Leave without saving?";
        const string warning = "Your changes will be lost.";
        if (await Dialogs.ShowMessageBoxAsync(title, warning, yesText: "Leave", cancelText: "Stay") != true)
            change.PreventNavigation();
    }

    private JobId FindUnusedName(JobId job)
    {
        for (var number = 2; ; number++)
        {
            var suffix = $"-{number}";
            var name = JobId.Parse(job.Value[..Math.Min(job.Value.Length, JobId.MaxLength - suffix.Length)] + suffix);
            if (!IsNameTaken(name))
                return name;
        }
    }

    private bool IsNameTaken(JobId name) => Jobs.Current.Find(name) is not null;

    private static string GetJobUrl(string job) => "jobs/" + Uri.EscapeDataString(job);
}
