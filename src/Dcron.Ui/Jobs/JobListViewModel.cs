using Dcron.Ui.Now;
using Microsoft.AspNetCore.Components.Web.Virtualization;

namespace Dcron.Ui.Jobs;

/// <summary>The job list of one browser. Row contents are always current, but reordering is throttled, and nearly stops
/// while the user interacts with the list.</summary>
internal sealed class JobListViewModel(IJobProjection jobs, JobSummaries summaries, TimeProvider clock)
{
    /// <summary>The rows rendered with the page, before the browser reports its viewport size.</summary>
    public const int InitialRowCount = 40;

    /// <summary>A filter value that the read model cannot evaluate, because it depends on node status.</summary>
    public const string FailingStateName = "failing";

    private static readonly TimeSpan ReorderIntervalWhenFrozen = TimeSpan.FromMinutes(1);

    private readonly HashSet<string> expandedGroupKeys = [];
    private JobReadModel modelAtLastReorder = JobReadModel.Empty;
    private JobQuery effectiveQuery = JobQuery.All;
    private long lastReorderTimestamp;

    // Null if there are no per-node crontab lines. In that case only the visible rows need sorting.
    private List<JobListRow>? groupedRows;

    public JobQuery Query { get; private set; } = JobQuery.All;

    public IReadOnlyList<JobListRow> InitialRows { get; private set; } = [];

    public int MatchingJobCount { get; private set; }

    public int RowCount => groupedRows?.Count ?? MatchingJobCount;

    /// <summary>Set while the user interacts with the list, so that rows do not move under the pointer.</summary>
    public bool IsOrderFrozen { get; set; }

    public void SetQuery(JobQuery query)
    {
        if (query == Query && modelAtLastReorder.Version > 0)
            return;
        Query = query;
        Reorder();
    }

    public void ToggleGroup(JobListRow group)
    {
        if (!expandedGroupKeys.Remove(group.Key))
            expandedGroupKeys.Add(group.Key);
        RebuildRows();
    }

    /// <summary>Reorders the rows if the throttle interval has passed. Returns true if it did.</summary>
    public bool ReorderIfDue()
    {
        var latest = jobs.Current;
        // Reorder longer lists less often, because sorting 100,000 jobs takes several milliseconds per viewer.
        var pace =
            !modelAtLastReorder.IsFullyLoaded ? TimeSpan.Zero
            : IsOrderFrozen ? ReorderIntervalWhenFrozen
            : TimeSpan.FromSeconds(latest.Count / 50_000d);
        // Reorder even if the read model is unchanged, because a job can start failing when its node goes down.
        var idleDelay = TimeSpan.FromSeconds(latest.Version == modelAtLastReorder.Version ? 2 : 0);
        if (clock.GetElapsedTime(lastReorderTimestamp) < pace + idleDelay)
            return false;
        Reorder();
        return true;
    }

    /// <summary>Updates the row's jobs from the read model. A deleted job keeps its last known state.</summary>
    public JobListRow WithCurrentJobs(JobListRow row) =>
        row with
        {
            Jobs = [.. row.Jobs.Select(job => jobs.Current.Find(job.Definition.Name) ?? job)],
        };

    public IReadOnlyList<JobView> GetMatchingJobs() =>
        MatchingJobCount == 0 ? [] : jobs.Current.SelectPage(effectiveQuery, 0, int.MaxValue).Items;

    /// <summary>Provides the virtualized rows that follow <see cref="InitialRows"/>.</summary>
    public ValueTask<ItemsProviderResult<JobListRow>> GetRemainingRowsAsync(ItemsProviderRequest request)
    {
        var rest = Math.Max(0, RowCount - InitialRowCount);
        var items = request.Count == 0 || rest == 0 ? [] : GetRows(InitialRowCount + request.StartIndex, request.Count);
        return ValueTask.FromResult(new ItemsProviderResult<JobListRow>(items, rest));
    }

    private void Reorder()
    {
        var failing = summaries.GetSummary(Query.Label).FailingJobNames;
        effectiveQuery = Query;
        if (Query.State == FailingStateName)
            effectiveQuery = Query with { State = null, ExtraFilter = job => failing.Contains(job.Definition.Name) };
        // A paused job can still be running, which its state does not say.
        else if (Query.State == "running")
            effectiveQuery = Query with { State = null, ExtraFilter = job => job.IsRunning };
        else if (Query is { Sort: JobSort.Name, Descending: false } && failing.Count > 0)
            effectiveQuery = Query with { PinnedJobs = failing };
        modelAtLastReorder = jobs.Current;
        lastReorderTimestamp = clock.GetTimestamp();
        RebuildRows();
    }

    private void RebuildRows()
    {
        groupedRows = null;
        if (modelAtLastReorder.Jobs.Any(job => job.Definition.IsLocal))
        {
            var matching = modelAtLastReorder.SelectPage(effectiveQuery, 0, int.MaxValue).Items;
            groupedRows = [.. JobListRow.BuildGroupedRows(matching, expandedGroupKeys)];
        }
        InitialRows = GetRows(0, InitialRowCount);
        MatchingJobCount = modelAtLastReorder.SelectPage(effectiveQuery, 0, InitialRowCount).Total;
    }

    private List<JobListRow> GetRows(int offset, int count) =>
        [
            .. groupedRows?.Skip(offset).Take(count)
                ?? modelAtLastReorder.SelectPage(effectiveQuery, offset, count).Items.Select(JobListRow.ForJob),
        ];
}
