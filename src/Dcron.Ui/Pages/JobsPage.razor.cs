using Dcron.Core.Rules;
using Dcron.Ui.Jobs;
using Dcron.Ui.Live;
using Dcron.Ui.Parts;
using Dcron.Ui.Pausing;
using Microsoft.AspNetCore.Components.Web.Virtualization;
using MudBlazor;

namespace Dcron.Ui.Pages;

/// <summary>The job list, with search, filters and bulk actions.</summary>
public sealed partial class JobsPage
{
    // Virtualize moves its window when it detects that rows were inserted above. That leaves a gap after the initial
    // rows, which it does not know of, so this comparer turns the detection off.
    private static readonly EqualityComparer<JobListRow> AllRowsEqual = EqualityComparer<JobListRow>.Create(
        (_, _) => true
    );

    private readonly HashSet<JobId> selectedJobIds = [];
    private readonly Queue<string> pendingUrls = new();
    private JobListViewModel jobList = null!;
    private Virtualize<JobListRow>? virtualizedRows;
    private DateTimeOffset now;
    private bool isPointerOverList;
    private JobBlockers blockers = JobBlockers.None;

    // Makes the page render on any change of the query string, which JobListUrl parses.
    [SupplyParameterFromQuery]
    private string? Label { get; set; }

    private bool CanSelectJobs => Jobs.Current.IsFullyLoaded && CallerContext.HasPermission(Right.Operate);

    private IEnumerable<BulkKind> BulkActions =>
        Enum.GetValues<BulkKind>()
            .Where(kind => kind is not (BulkKind.Edit or BulkKind.Delete) || CallerContext.HasPermission(Right.Edit));

    private bool HasNoJobs => Jobs.Current is { IsFullyLoaded: true, Count: 0 };

    private (string? State, int Count)[] JobCountsByState
    {
        get
        {
            var summary = Summaries.GetSummary(jobList.Query.Label);
            return
            [
                (null, summary.Health.TotalCount),
                (JobListViewModel.FailingStateName, summary.FailingJobNames.Count),
                ("running", summary.RunningCount),
                ("paused", summary.PausedCount),
            ];
        }
    }

    private string MatchCountText =>
        jobList.Query == JobQuery.All with { Sort = jobList.Query.Sort, Descending = jobList.Query.Descending }
            ? ""
            : $"{FormatCount(jobList.MatchingJobCount)} of {FormatCount(Jobs.Current.Count)}";

    protected override void OnInitialized()
    {
        jobList = new JobListViewModel(Jobs, Summaries, Clock);
        blockers = Cluster.GetBlockers(Jobs.Current, Clock.GetUtcNow());
        now = GetNowTruncatedToSeconds();
    }

    protected override Task OnParametersSetAsync()
    {
        // Ignore the page's own navigations, which can arrive after the next keystroke and would revert it.
        var mine = pendingUrls.Contains(Navigation.Uri);
        while (mine && pendingUrls.Dequeue() != Navigation.Uri)
        {
            // Discard the URLs that the page requested before the current one.
        }

        if (!mine)
            ApplyQuery(JobListUrl.Parse(Navigation.Uri));
        return virtualizedRows?.RefreshDataAsync() ?? Task.CompletedTask;
    }

    protected override IDisposable? Subscribe() => Jobs.Watch(RerenderAsync).CombineWith(Ticker.Watch(RerenderAsync));

    protected override async Task RefreshAsync()
    {
        now = GetNowTruncatedToSeconds();
        blockers = Cluster.GetBlockers(Jobs.Current, Clock.GetUtcNow());
        jobList.IsOrderFrozen = isPointerOverList || selectedJobIds.Count > 0;
        if (jobList.ReorderIfDue() && virtualizedRows is not null)
            await virtualizedRows.RefreshDataAsync();
    }

    private void NavigateToQuery(JobQuery query)
    {
        // Typing replaces the history entry instead of adding one per keystroke.
        var typing = query with { SearchText = null } == jobList.Query with { SearchText = null };
        ApplyQuery(query);
        var address = Navigation.ToAbsoluteUri(JobListUrl.FromQuery(query)).AbsoluteUri;
        if (address == Navigation.Uri)
            return;
        pendingUrls.Enqueue(address);
        Navigation.NavigateTo(address, replace: typing);
    }

    private void ApplyQuery(JobQuery query)
    {
        var before = jobList.Query;
        jobList.SetQuery(query);
        // Deselect jobs that the filter hides, so that a bulk action does not change them.
        if (selectedJobIds.Count > 0 && query with { Sort = before.Sort, Descending = before.Descending } != before)
            selectedJobIds.IntersectWith(jobList.GetMatchingJobs().Select(j => j.Definition.Name));
    }

    private Task ToggleGroupAsync(JobListRow group)
    {
        jobList.ToggleGroup(group);
        return virtualizedRows?.RefreshDataAsync() ?? Task.CompletedTask;
    }

    private bool IsRowSelected(JobListRow row) => row.Jobs.All(j => selectedJobIds.Contains(j.Definition.Name));

    private void SetRowSelected(JobListRow row, bool on)
    {
        if (on)
            selectedJobIds.UnionWith(row.Jobs.Select(j => j.Definition.Name));
        else
            selectedJobIds.ExceptWith(row.Jobs.Select(j => j.Definition.Name));
    }

    private void SetInitialRowsSelected(ChangeEventArgs change)
    {
        if (change.Value is true)
            selectedJobIds.UnionWith(jobList.InitialRows.SelectMany(row => row.Jobs).Select(j => j.Definition.Name));
        else
            selectedJobIds.Clear();
    }

    private void SelectAllMatchingJobs() =>
        selectedJobIds.UnionWith(jobList.GetMatchingJobs().Select(j => j.Definition.Name));

    private async Task ShowBulkDialogAsync(BulkKind kind)
    {
        var readModel = Jobs.Current;
        var jobs = selectedJobIds.Order().Select(readModel.Find).OfType<JobView>().ToList();
        var parameters = new DialogParameters<BulkDialog> { { d => d.Kind, kind }, { d => d.Jobs, jobs } };
        var dialog = await Dialogs.ShowAsync<BulkDialog>(
            BulkActionFormatter.GetDialogTitle(kind, jobs.Count),
            parameters
        );
        if (await dialog.Result is { Canceled: false })
            selectedJobIds.Clear();
    }

    private Task ShowPauseDialogAsync(bool all) =>
        Dialogs.ShowAsync<PauseDialog>(
            all ? "Pause all jobs" : "Pause by label",
            new DialogParameters<PauseDialog> { { d => d.PausesAllJobs, all } }
        );

    // Truncated to seconds, so that rows do not render again within the same second.
    private DateTimeOffset GetNowTruncatedToSeconds() =>
        DateTimeOffset.FromUnixTimeSeconds(Clock.GetUtcNow().ToUnixTimeSeconds());

    private static string FormatCount(int count) => count.ToString("N0", CultureInfo.InvariantCulture);
}
