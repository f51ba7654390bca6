using Dcron.Core.Rules;
using Dcron.Ui.Jobs;
using Dcron.Ui.Live;
using Dcron.Ui.Parts;
using Dcron.Ui.Runs;
using MudBlazor;

namespace Dcron.Ui.Pages;

/// <summary>Shows a job's schedule, status and run history.</summary>
public sealed partial class JobPage
{
    private static readonly (string Key, string Words)[] AllTabs =
    [
        ("", "Runs"),
        ("why", "Why"),
        ("grid", "Run grid"),
        ("backfill", "Backfill"),
        ("definition", "Definition"),
    ];

    // How long an audit record may lag behind the change that it describes.
    private static readonly TimeSpan MaxAuditDelay = TimeSpan.FromSeconds(3);

    private JobView? job;
    private MudMenu? moreMenu;
    private JobProblem? blocker;
    private ImmutableArray<JobId> pausedUpstreamJobs = [];
    private bool hasLoaded;

    [Parameter]
    public string Name { get; set; } = "";

    [SupplyParameterFromQuery(Name = "tab")]
    private string? AskedTab { get; set; }

    [SupplyParameterFromQuery]
    private long? Revision { get; set; }

    [SupplyParameterFromQuery]
    private string? Before { get; set; }

    /// <summary>The time that the Why tab explains.</summary>
    [SupplyParameterFromQuery(Name = "at")]
    private string? AskedAt { get; set; }

    private IEnumerable<(string Key, string Words)> VisibleTabs =>
        AllTabs.Where(tab =>
            tab.Key switch
            {
                "backfill" => job?.Backfill is not null || CanBackfill,
                "grid" => AskedTab == "grid"
                    || job is { Dependents.IsEmpty: false } or { Definition.Schedule: AfterSchedule },
                _ => true,
            }
        );

    private bool CanBackfill =>
        job?.Definition
            is not ({ IsLocal: true } or { Schedule: AfterSchedule or ManualSchedule or ClusterStartSchedule });

    private string SelectedTabKey => VisibleTabs.Any(t => t.Key == AskedTab) ? AskedTab! : "";

    private JobId ParsedJobId { get; set; }

    private string EscapedName => Uri.EscapeDataString(Name);

    protected override IDisposable? Subscribe() => Jobs.Watch(RerenderAsync).CombineWith(Ticker.Watch(RerenderAsync));

    // Uses the read model, and asks the scheduler only for a job that is not in it yet.
    protected override async Task OnParametersSetAsync()
    {
        if (!JobId.TryParse(Name, out var id))
        {
            ParsedJobId = default;
            job = null;
            hasLoaded = true;
            return;
        }

        ParsedJobId = id;
        job = Jobs.Current.Find(id);
        if (job is null)
        {
            try
            {
                job = await Client.FindJobAsync(id, CancellationToken.None);
            }
            catch (SchedulerUnavailableException)
            {
                // No scheduler is reachable, so treat a job that is missing from the read model as not found.
            }
        }

        hasLoaded = true;
        UpdateBlockers();
    }

    private void UpdateBlockers()
    {
        blocker = job is null ? null : Cluster.GetBlockers(Jobs.Current, Clock.GetUtcNow()).FindBlockingProblem(job);
        pausedUpstreamJobs = job is null ? [] : PausedUpstream.FindPausedUpstreamJobs(job, Jobs.Current.Find);
    }

    protected override Task RefreshAsync()
    {
        if (ParsedJobId.Value is null)
            return Task.CompletedTask;
        // A job that was just created may not be in the read model yet.
        var isSettled = job?.UpdatedAt < Clock.GetUtcNow().AddSeconds(-10);
        if (Jobs.Current.Find(ParsedJobId) is { } found)
            job = found;
        else if (isSettled && Jobs.Current is { IsFullyLoaded: true, StaleSince: null })
            job = null;
        UpdateBlockers();
        return Task.CompletedTask;
    }

    // The audit list reloads when this becomes true, because a change's outcome is recorded shortly after the change
    // becomes visible.
    private bool HasAuditDelayElapsed => Clock.GetUtcNow() - job?.UpdatedAt > MaxAuditDelay;

    private string GetTabUrl(string key) => $"jobs/{EscapedName}{(key.Length == 0 ? "" : "?tab=" + key)}";

    private Task ShowRunDialogAsync() =>
        Dialogs.ShowAsync<RunDialog>($"Run {Name}", new DialogParameters<RunDialog> { { d => d.Job, job! } });

    // A menu closes by itself only after its item's handler, which here waits for a dialog.
    private async Task DeleteOutputAsync()
    {
        await moreMenu!.CloseMenuAsync();
        await DeleteOutputDialog.ShowAsync(Dialogs, Navigation, ParsedJobId, null);
    }

    private async Task DeleteJobAsync()
    {
        await moreMenu!.CloseMenuAsync();
        await ShowActionDialogAsync(BulkKind.Delete);
    }

    private async Task ShowActionDialogAsync(BulkKind kind)
    {
        var parameters = new DialogParameters<BulkDialog> { { d => d.Kind, kind }, { d => d.Jobs, [job!] } };
        var dialog = await Dialogs.ShowAsync<BulkDialog>(BulkActionFormatter.GetDialogTitle(kind, 1), parameters);
        if (kind == BulkKind.Delete && await dialog.Result is { Data: true })
            Navigation.NavigateInScope("jobs");
    }
}
