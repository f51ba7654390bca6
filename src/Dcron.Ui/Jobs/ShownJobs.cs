using Dcron.Actors.Projection;
using Dcron.Core.Jobs;
using Dcron.Ui.Now;
using Microsoft.AspNetCore.Components.Web.Virtualization;

namespace Dcron.Ui.Jobs;

/// <summary>The job list of one browser. Row contents are always current, but reordering is throttled, and nearly stops while the user interacts with the list.</summary>
internal sealed class ShownJobs(IJobProjection jobs, JobSummaries summaries, TimeProvider clock)
{
    /// <summary>The number of rows rendered with the page, before the browser reports its viewport size.</summary>
    public const int First = 40;

    /// <summary>A state that the read model does not know, because it depends on the nodes.</summary>
    public const string Failing = "failing";

    private static readonly TimeSpan PaceWhenHeld = TimeSpan.FromMinutes(1);

    private readonly HashSet<string> expanded = [];
    private JobReadModel order = JobReadModel.Empty;
    private JobQuery selection = JobQuery.All;
    private long ordered;

    // Null if there are no per-node crontab lines. Only the visible part of the list must then be sorted.
    private List<JobListRow>? grouped;

    public JobQuery Query { get; private set; } = JobQuery.All;

    public IReadOnlyList<JobListRow> Top { get; private set; } = [];

    /// <summary>The number of jobs that match the query.</summary>
    public int Total { get; private set; }

    public int RowCount => grouped?.Count ?? Total;

    /// <summary>Set while the user interacts with the list, so that rows do not move under the pointer.</summary>
    public bool Held { get; set; }

    public void Show(JobQuery query)
    {
        if (query == Query && order.Version > 0) return;
        Query = query;
        Order();
    }

    public void Toggle(JobListRow group)
    {
        if (!expanded.Remove(group.Key)) expanded.Add(group.Key);
        Arrange();
    }

    /// <summary>Reorders the rows from the latest read model if that is due. Returns true if the order may have changed.</summary>
    public bool Follow()
    {
        var latest = jobs.Current;
        // Sorting 100,000 jobs takes several milliseconds per viewer.
        var pace = !order.Complete ? TimeSpan.Zero : Held ? PaceWhenHeld : TimeSpan.FromSeconds(latest.Count / 50_000d);
        // Reorder even if the read model is unchanged, because a job can start failing when its node goes down.
        if (clock.GetElapsedTime(ordered) < pace + TimeSpan.FromSeconds(latest.Version == order.Version ? 2 : 0)) return false;
        Order();
        return true;
    }

    /// <summary>Updates the row's jobs from the read model. A deleted job keeps its last known state.</summary>
    public JobListRow Latest(JobListRow row) => row with { Jobs = [.. row.Jobs.Select(job => jobs.Current.Find(job.Definition.Name) ?? job)] };

    /// <summary>All jobs that currently match the query.</summary>
    public IReadOnlyList<JobView> All() => Total == 0 ? [] : jobs.Current.Select(selection, 0, int.MaxValue).Items;

    /// <summary>Provides the virtualized rows that follow <see cref="Top"/>.</summary>
    public ValueTask<ItemsProviderResult<JobListRow>> RestAsync(ItemsProviderRequest request)
    {
        var rest = Math.Max(0, RowCount - First);
        var items = request.Count == 0 || rest == 0 ? [] : Rows(First + request.StartIndex, request.Count);
        return ValueTask.FromResult(new ItemsProviderResult<JobListRow>(items, rest));
    }

    private void Order()
    {
        var failing = summaries.Of(Query.Label).Failing;
        selection = Query.State == Failing ? Query with { State = null, Where = job => failing.Contains(job.Definition.Name) }
            : Query is { Sort: JobSort.Name, Descending: false } && failing.Count > 0 ? Query with { First = failing }
            : Query;
        order = jobs.Current;
        ordered = clock.GetTimestamp();
        Arrange();
    }

    private void Arrange()
    {
        grouped = order.Jobs.Any(job => job.Definition.IsLocal) ? [.. JobListRow.Grouped(order.Select(selection, 0, int.MaxValue).Items, expanded)] : null;
        (Top, Total) = (Rows(0, First), order.Select(selection, 0, First).Total);
    }

    private List<JobListRow> Rows(int offset, int count) =>
        [.. grouped?.Skip(offset).Take(count) ?? order.Select(selection, offset, count).Items.Select(JobListRow.Of)];
}
