using Dcron.Actors.Projection;
using Dcron.Core.Jobs;
using Dcron.Ui.Now;
using Microsoft.AspNetCore.Components.Web.Virtualization;

namespace Dcron.Ui.Jobs;

/// <summary>
/// The jobs that one browser looks at. What is said of each is always the latest; their places change less often than they could, and hardly at
/// all while somebody reaches for one of them.
/// </summary>
internal sealed class ShownJobs(IJobProjection jobs, JobSummaries summaries, TimeProvider clock)
{
    /// <summary>Drawn with the page itself, before any browser says how much of the list it has room for.</summary>
    public const int First = 40;

    /// <summary>A state that the read model does not know, because it depends on the nodes.</summary>
    public const string Failing = "failing";

    private static readonly TimeSpan PaceWhenHeld = TimeSpan.FromMinutes(1);

    private readonly HashSet<string> expanded = [];
    private JobReadModel order = JobReadModel.Empty;
    private JobQuery selection = JobQuery.All;
    private long ordered;

    // Null without plain crontab lines: then only the visible part of the list has to be sorted.
    private List<JobListRow>? grouped;

    public JobQuery Query { get; private set; } = JobQuery.All;

    public IReadOnlyList<JobListRow> Top { get; private set; } = [];

    /// <summary>How many jobs the query finds.</summary>
    public int Total { get; private set; }

    public int RowCount => grouped?.Count ?? Total;

    /// <summary>Nobody should have to aim at a row that moves.</summary>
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

    /// <summary>Takes over the places of the latest picture when it is time to. True: they may have changed.</summary>
    public bool Follow()
    {
        var latest = jobs.Current;
        // To find the places of a hundred thousand jobs takes some milliseconds, for each who looks.
        var pace = !order.Complete ? TimeSpan.Zero : Held ? PaceWhenHeld : TimeSpan.FromSeconds(latest.Count / 50_000d);
        // A job can begin to fail without a change of its own, when its node goes.
        if (clock.GetElapsedTime(ordered) < pace + TimeSpan.FromSeconds(latest.Version == order.Version ? 2 : 0)) return false;
        Order();
        return true;
    }

    /// <summary>As it is now; as it was, where it has been deleted since.</summary>
    public JobListRow Latest(JobListRow row) => row with { Jobs = [.. row.Jobs.Select(job => jobs.Current.Find(job.Definition.Name) ?? job)] };

    /// <summary>Every job that the query finds, now.</summary>
    public IReadOnlyList<JobView> All() => Total == 0 ? [] : jobs.Current.Select(selection, 0, int.MaxValue).Items;

    /// <summary>Those after <see cref="Top"/>.</summary>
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
