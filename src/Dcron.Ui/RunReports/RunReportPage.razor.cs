using Dcron.Application.RunReports;
using Dcron.Core.RunReports;
using Dcron.Ui.Live;

namespace Dcron.Ui.RunReports;

/// <summary>The run report: the outcomes of all due times in a window. The window is fixed when the page opens, and its
/// outcomes update live.</summary>
public sealed partial class RunReportPage
{
    private const int MaxSuggestedOwners = 200;

    private static readonly string[] PresetRanges = ["Last night", "Today", "Since Friday"];
    private static readonly TimeSpan IdleRefreshInterval = TimeSpan.FromMinutes(1);

    // Keeps the order stable, so that a card does not move during a repair.
    private readonly Dictionary<ExecutionId, int> cardOrder = [];

    private RunReportQuery? reportQuery;
    private RunReport? report;
    private (string?, string?, string?)? loadedParameters;
    private string? errorMessage,
        timeRangeInput,
        ownerInput;
    private List<string> suggestedOwners = [];
    private DateTimeOffset nextRefreshAt = DateTimeOffset.MaxValue,
        lastRepairAt;
    private int latestRequestId;
    private bool isCustomRangeFormOpen;

    [SupplyParameterFromQuery(Name = "when")]
    private string? AskedWhen { get; set; }

    [SupplyParameterFromQuery(Name = "label")]
    private string? AskedLabel { get; set; }

    [SupplyParameterFromQuery(Name = "owner")]
    private string? AskedOwner { get; set; }

    private string LabelQueryString =>
        reportQuery?.Label is { } label ? "?label=" + Uri.EscapeDataString(label.ToString()) : "";

    protected override IDisposable? Subscribe() =>
        Ticker.Watch(() => Clock.GetUtcNow() >= nextRefreshAt ? RerenderAsync() : Task.CompletedTask);

    protected override async Task OnParametersSetAsync()
    {
        if (loadedParameters == (AskedWhen, AskedLabel, AskedOwner))
            return;
        loadedParameters = (timeRangeInput, _, ownerInput) = (AskedWhen, AskedLabel, AskedOwner);
        reportQuery = null;
        report = null;
        errorMessage = null;
        cardOrder.Clear();
        JobLabel? label = JobLabel.TryParse(AskedLabel ?? "", out var read) ? read : null;
        var owner = AskedOwner is { Length: > 0 } ? AskedOwner : null;
        var now = Clock.GetUtcNow();
        if (!RunReportWindow.TryParse(AskedWhen ?? "", now, Viewer.TimeZone, out var window, out var wrong))
            errorMessage = wrong + ".";
        else if (label is null && AskedLabel is { Length: > 0 })
            errorMessage = $"'{AskedLabel}' is not a valid label. Use name=value, such as team=billing.";
        else
            reportQuery = new RunReportQuery(window) { Label = label, Owner = owner };
        if (reportQuery is null && !isCustomRangeFormOpen)
            ToggleCustomRangeForm();
        // Skip prerendering, which would load the report twice.
        if (RendererInfo.IsInteractive)
            await RefreshAsync();
    }

    protected override async Task RefreshAsync()
    {
        var read = ++latestRequestId;
        var began = Clock.GetUtcNow();
        nextRefreshAt = DateTimeOffset.MaxValue;
        if (reportQuery is not { } wanted)
            return;
        try
        {
            var jobs = await Projection.GetSyncedWithSchedulerAsync(CancellationToken.None);
            var reader = new RunReportReader(Client, Audit.ListForJobAsync, Clock) { AlertClient = Alerts };
            var found = await reader.ReadAsync(wanted, jobs, CancellationToken.None);
            if (read != latestRequestId)
                return;
            report = found;
            errorMessage = null;
            foreach (var group in found.CauseGroups)
                cardOrder.TryAdd(group.PrimaryFailure.RerunTarget, cardOrder.Count);
        }
        catch (Exception e) when (e is SchedulerUnavailableException or RefusalException)
        {
            if (read != latestRequestId)
                return;
            errorMessage = e.Message;
        }

        // Reports that take longer to load are refreshed less often.
        var now = Clock.GetUtcNow();
        var loadTime = now - began;
        if (errorMessage is not null || now - lastRepairAt < IdleRefreshInterval)
        {
            nextRefreshAt = now + loadTime;
            return;
        }

        var hasUnfinishedRuns =
            report!.Counts[Fate.Open] > 0
            || report.CauseGroups.SelectMany(group => group.RerunTargets).Any(Queue.Contains);
        nextRefreshAt = hasUnfinishedRuns
            ? now + (IdleRefreshInterval / 20) + (10 * loadTime)
            : now + IdleRefreshInterval + (100 * loadTime);
    }

    private Task RefreshAfterRepairAsync()
    {
        lastRepairAt = Clock.GetUtcNow();
        return RefreshAsync();
    }

    private void ToggleCustomRangeForm()
    {
        isCustomRangeFormOpen = !isCustomRangeFormOpen;
        var owners = Projection.Current.Jobs.Select(job => job.Definition.Owner);
        var names = owners.Select(who => who.Name == "" ? who.Email : who.Name);
        suggestedOwners = [.. names.Except([""]).Take(MaxSuggestedOwners)];
    }

    private void SubmitCustomRangeForm() =>
        Navigation.NavigateTo(RunReportDigest.GetPagePath(timeRangeInput?.Trim(), AskedLabel, ownerInput?.Trim()));
}
