using System.Globalization;
using Dcron.Actors.Projection;
using Dcron.Application.Access;
using Dcron.Core.Identity;
using Dcron.Core.Jobs;
using Dcron.Core.Rules;
using Dcron.Ui.Jobs;
using Dcron.Ui.Live;
using Dcron.Ui.Now;
using Dcron.Ui.Parts;
using Dcron.Ui.Pausing;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Web.Virtualization;
using MudBlazor;

namespace Dcron.Ui.Pages;

/// <summary>The job list, with search, filters and bulk actions.</summary>
public sealed partial class JobsPage
{
    private readonly HashSet<JobId> picked = [];
    private readonly Queue<string> asked = new();
    private ShownJobs shown = null!;
    private Virtualize<JobListRow>? rest;
    private DateTimeOffset now;
    private bool reaching;
    private JobBlockers hindrances = JobBlockers.None;

    [Inject]
    private CallerContext CallerContext { get; set; } = null!;

    [Inject]
    private IJobProjection Jobs { get; set; } = null!;

    [Inject]
    private ClusterWatch Cluster { get; set; } = null!;

    [Inject]
    private TimeProvider Clock { get; set; } = null!;

    [Inject]
    private Ticker Ticker { get; set; } = null!;

    [Inject]
    private NavigationManager Navigation { get; set; } = null!;

    [Inject]
    private IDialogService Dialogs { get; set; } = null!;

    [Inject]
    private JobSummaries Summaries { get; set; } = null!;

    // Makes the page render on any change of the query string, which JobsAddress parses.
    [SupplyParameterFromQuery]
    private string? Label { get; set; }

    private bool MayPick => CallerContext.May(Right.Operate);

    private IEnumerable<BulkKind> Orders =>
        Enum.GetValues<BulkKind>().Where(kind => kind is not (BulkKind.Edit or BulkKind.Delete) || CallerContext.May(Right.Edit));

    private bool IsEmpty => Jobs.Current is { Complete: true, Count: 0 };

    private (string? State, int Count)[] Counts
    {
        get
        {
            var summary = Summaries.Of(shown.Query.Label);
            var running = summary.ByState.GetValueOrDefault("running");
            return [(null, summary.Health.Total), (ShownJobs.Failing, summary.Failing.Count), ("running", running), ("paused", summary.Paused)];
        }
    }

    private string Found => shown.Query == JobQuery.All with { Sort = shown.Query.Sort, Descending = shown.Query.Descending } ? "" : $"{Number(shown.Total)} of {Number(Jobs.Current.Count)}";

    protected override void OnInitialized()
    {
        shown = new ShownJobs(Jobs, Summaries, Clock);
        hindrances = Cluster.BlockersOf(Jobs.Current, Clock.GetUtcNow());
        now = ThisSecond();
    }

    protected override Task OnParametersSetAsync()
    {
        // Ignore the page's own navigations, which can arrive after the next keystroke and would revert it.
        var mine = asked.Contains(Navigation.Uri);
        while (mine && asked.Dequeue() != Navigation.Uri)
        {
            // Earlier URLs are superseded.
        }

        if (!mine) Show(JobsAddress.Read(Navigation.Uri));
        return rest?.RefreshDataAsync() ?? Task.CompletedTask;
    }

    protected override IDisposable? Subscribe() => Jobs.Watch(ShowAsync).And(Ticker.Watch(ShowAsync));

    protected override async Task RefreshAsync()
    {
        now = ThisSecond();
        hindrances = Cluster.BlockersOf(Jobs.Current, Clock.GetUtcNow());
        shown.Held = reaching || picked.Count > 0;
        if (shown.Follow() && rest is not null) await rest.RefreshDataAsync();
    }

    private void Go(JobQuery query)
    {
        // Typing replaces the history entry instead of adding one per keystroke.
        var typing = query with { Text = null } == shown.Query with { Text = null };
        Show(query);
        var address = Navigation.ToAbsoluteUri(JobsAddress.Of(query)).AbsoluteUri;
        if (address == Navigation.Uri) return;
        asked.Enqueue(address);
        Navigation.NavigateTo(address, replace: typing);
    }

    private void Show(JobQuery query)
    {
        var before = shown.Query;
        shown.Show(query);
        // Deselect jobs that the filter hides, so that a bulk action does not change them.
        if (picked.Count > 0 && query with { Sort = before.Sort, Descending = before.Descending } != before) picked.IntersectWith(shown.All().Select(j => j.Definition.Name));
    }

    private Task ToggleAsync(JobListRow group)
    {
        shown.Toggle(group);
        return rest?.RefreshDataAsync() ?? Task.CompletedTask;
    }

    private bool IsPicked(JobListRow row) => row.Jobs.All(j => picked.Contains(j.Definition.Name));

    private void Pick(JobListRow row, bool on)
    {
        if (on) picked.UnionWith(row.Jobs.Select(j => j.Definition.Name));
        else picked.ExceptWith(row.Jobs.Select(j => j.Definition.Name));
    }

    private void PickTop(ChangeEventArgs change)
    {
        if (change.Value is true) picked.UnionWith(shown.Top.SelectMany(row => row.Jobs).Select(j => j.Definition.Name));
        else picked.Clear();
    }

    private void PickAll() => picked.UnionWith(shown.All().Select(j => j.Definition.Name));

    private async Task OrderAsync(BulkKind kind)
    {
        var picture = Jobs.Current;
        var jobs = picked.Order().Select(picture.Find).OfType<JobView>().ToList();
        var parameters = new DialogParameters<BulkDialog> { { d => d.Kind, kind }, { d => d.Jobs, jobs } };
        var dialog = await Dialogs.ShowAsync<BulkDialog>(BulkWords.Title(kind, jobs.Count), parameters);
        if (await dialog.Result is { Canceled: false }) picked.Clear();
    }

    private Task PauseAsync(bool all) =>
        Dialogs.ShowAsync<PauseDialog>(all ? "Pause all jobs" : "Pause by label", new DialogParameters<PauseDialog> { { d => d.OfAll, all } });

    // Truncated to seconds, so that rows do not render again within the same second.
    private DateTimeOffset ThisSecond() => DateTimeOffset.FromUnixTimeSeconds(Clock.GetUtcNow().ToUnixTimeSeconds());

    private static string Number(int count) => count.ToString("N0", CultureInfo.InvariantCulture);
}
