using Dcron.Core.RunReports;
using Dcron.Ui.Live;
using Dcron.Ui.Parts;
using Dcron.Ui.Runs;
using MudBlazor;

namespace Dcron.Ui.Pages;

/// <summary>Shows an execution's attempts and their output.</summary>
public sealed partial class ExecutionPage
{
    // How long the history may lag after the read model reports the execution as finished.
    private static readonly TimeSpan MaxHistoryDelay = TimeSpan.FromSeconds(30);

    private ExecutionView? execution;
    private JobView? job;
    private string? loadError;
    private string? loadedExecutionName;
    private string? lastAttemptStates;
    private bool hasLoaded;
    private bool isSkipped;

    // Stays true once set, so that the failure cause remains visible while a repaired workflow step reruns under the
    // same ID.
    private bool hasEverFailed;
    private int expectedAttemptCount;
    private DateTimeOffset lastSeenUnfinishedAt;
    private AttemptId selectedAttemptId;

    [Parameter]
    public string Name { get; set; } = "";

    /// <summary>The attempt whose output is shown, as <c>node/number</c>.</summary>
    [SupplyParameterFromQuery(Name = "attempt")]
    private string? Asked { get; set; }

    [SupplyParameterFromQuery(Name = "node")]
    private string? NodeParameter { get; set; }

    private string? AskedNode => Asked?.LastIndexOf('/') is > 0 and var end ? Asked[..end] : NodeParameter;

    private string? SelectedNode => AskedNode ?? execution!.Summary?.PrimaryNode;

    private bool IsLarge => execution!.Summary?.AttemptCount > ExecutionSummaries.MaxListedAttempts;

    private IEnumerable<AttemptView> ShownAttempts =>
        IsLarge && SelectedNode is { } node ? execution!.Attempts.Where(a => a.Id.Node == node) : execution!.Attempts;

    private string Title =>
        (job is null ? execution!.Id.Job.Value : JobFormatter.GetDisplayName(job.Definition))
        + $" at {TimeFormatter.FormatShort(execution!.Id.Due, Clock.GetUtcNow(), Viewer)}";

    private ExecutionId OriginalExecutionId => execution!.InPlaceOf ?? execution.Id;

    private AttemptView? SelectedAttempt => StartedAttempts.FirstOrDefault(a => a.Id == selectedAttemptId);

    private bool HasResourceUsage => execution!.Attempts.Any(a => a.Result?.Usage is not null);

    private IEnumerable<AttemptView> StartedAttempts =>
        ShownAttempts.Where(a => a.StartedAt is not null && a.Id.Node == (SelectedNode ?? a.Id.Node));

    protected override IDisposable? Subscribe() =>
        Jobs.Watch(RerenderAsync)
            .CombineWith(Ticker.Watch(() => !IsFullyRecorded ? RerenderAsync() : Task.CompletedTask));

    private bool IsFullyRecorded =>
        execution is { Outcome: not null }
        && (
            (execution.Summary?.AttemptCount ?? execution.Attempts.Length) >= expectedAttemptCount
            || Clock.GetUtcNow() - lastSeenUnfinishedAt > MaxHistoryDelay
        );

    protected override async Task OnParametersSetAsync()
    {
        // Blazor reuses the component when the user navigates to another execution.
        if (Name != loadedExecutionName)
        {
            execution = null;
            job = null;
            lastAttemptStates = null;
            loadError = null;
            hasLoaded = false;
            expectedAttemptCount = 0;
            hasEverFailed = false;
            isSkipped = false;
        }
        loadedExecutionName = Name;
        await LoadExecutionAsync();
        hasLoaded = true;
    }

    // Reloads whenever an attempt's state changes, until the execution is fully recorded.
    protected override async Task RefreshAsync()
    {
        if (IsFullyRecorded)
            return;
        var open = ExecutionId.TryParse(Name, out var id)
            ? Jobs.Current.Find(id.Job)?.OpenExecutions.FirstOrDefault(o => o.Id == id)
            : null;
        var now = open is null ? "" : string.Join(",", open.Attempts.Select(a => $"{a.Id.Number}{a.State}"));
        if (open is not null)
        {
            expectedAttemptCount = Math.Max(expectedAttemptCount, open.Attempts.Length);
            lastSeenUnfinishedAt = Clock.GetUtcNow();
        }
        if (now == lastAttemptStates && execution is not null && open is not null)
            return;
        lastAttemptStates = now;
        await LoadExecutionAsync();
    }

    private async Task LoadExecutionAsync()
    {
        var asked = Name;
        if (!ExecutionId.TryParse(asked, out var id))
            return;
        try
        {
            var node = AskedNode;
            var found = await Client.FindExecutionAsync(id, CancellationToken.None, new(node ?? ""));
            if (Name != asked || node != AskedNode)
                return;
            execution = found ?? execution;
            if (execution is not null)
                SelectAttempt();
            hasEverFailed |=
                execution
                    is { OutcomeSoFar: not (null or Outcome.Succeeded) }
                        or { Outcome: not null, Summary.NeedsRerun: true };
            job = Jobs.Current.Find(id.Job);
            loadError = null;
        }
        catch (SchedulerUnavailableException e)
        {
            loadError = e.Message;
        }
    }

    private Task HandleOutcomeChangedAsync(DueFate due)
    {
        isSkipped = due.Fate is Fate.NeverRan or Fate.LeftOut || due.IsRerun;
        return LoadExecutionAsync();
    }

    // Keeps the selected attempt until a later one starts.
    private void SelectAttempt()
    {
        var begun = StartedAttempts.ToList();
        var latest = begun.Count == 0 ? 0 : begun.Max(a => a.Id.Number);
        var isOutdated = SelectedAttempt is null || selectedAttemptId.Number < latest;
        if (begun.Find(a => $"{a.Id.Node}/{a.Id.Number}" == Asked) is { } asked)
            selectedAttemptId = asked.Id;
        else if (isOutdated && (begun.Find(a => a.Result is null) ?? begun.LastOrDefault()) is { } now)
            selectedAttemptId = now.Id;
    }

    private string GetAttemptUrl(AttemptId attempt) =>
        $"executions/{Uri.EscapeDataString(Name)}?attempt={Uri.EscapeDataString($"{attempt.Node}/{attempt.Number}")}";

    private Task KillAsync() => KillDialog.ShowAsync(Dialogs, execution!.Id);

    private Task DeleteOutputAsync() =>
        DeleteOutputDialog.ShowAsync(Dialogs, Navigation, execution!.Id.Job, execution.Id);

    private Task RunAgainAsync() =>
        Dialogs.ShowAsync<RunDialog>(
            $"Run {execution!.Id.Job}",
            new DialogParameters<RunDialog>
            {
                { d => d.Job, job! },
                { d => d.InitialOverrides, execution.Request.Overrides.WithSecretsMasked() },
                { d => d.ExecutionToRerun, execution.Outcome is null ? null : OriginalExecutionId },
            }
        );
}
