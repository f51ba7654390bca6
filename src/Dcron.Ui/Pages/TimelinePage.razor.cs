using Dcron.Core.History;
using Dcron.Ui.Charts;
using Dcron.Ui.Live;

namespace Dcron.Ui.Pages;

/// <summary>Shows the past and planned runs of a day, an hour or a minute.</summary>
public sealed partial class TimelinePage
{
    private const int MaxListedRuns = 50;
    private static readonly TimeSpan OneMinute = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RefreshInterval = TimeSpan.FromSeconds(10);

    private TimeWindow? parsedWindow;
    private (TimeWindow, TimelineFilter)? loadedQuery;
    private TimelineFilter filter = TimelineFilter.None;
    private IReadOnlyList<JobId?> jobsToQuery = [null];
    private TimelineStep? windowTotals;
    private string? parameterError;
    private string? loadError;
    private TimelineView? timelineView;
    private IReadOnlyList<TimelineStep> chartBars = [];
    private ImmutableArray<ExecutionView> finishedExecutions = [];
    private IReadOnlyList<ExecutionView> runningExecutions = [];
    private ImmutableArray<JobDue> dueJobs = [];
    private DateTimeOffset lastLoadedAt;

    [SupplyParameterFromQuery(Name = "day")]
    private string? DayText { get; set; }

    [SupplyParameterFromQuery(Name = "hour")]
    private string? HourText { get; set; }

    [SupplyParameterFromQuery(Name = "minute")]
    private string? MinuteText { get; set; }

    [SupplyParameterFromQuery(Name = "job")]
    private string? JobText { get; set; }

    [SupplyParameterFromQuery(Name = "label")]
    private string? LabelText { get; set; }

    [SupplyParameterFromQuery(Name = "outcome")]
    private string? OutcomeText { get; set; }

    private bool ShowsRunList => Window.Date is null || filter.Outcome is not null;

    private TimeWindow Window => parsedWindow ?? TimeWindow.Parse(null, null, null, Clock.GetUtcNow(), Viewer)!;

    private TimeSpan BarDuration => Window.Date is null ? Window.StepDuration : TimeSpan.FromMinutes(15);

    private TimeSpan AxisLabelInterval => Window.Date is not null ? TimeSpan.FromHours(3) : Window.StepDuration * 15;

    private string CountsText =>
        filter.Outcome is null
            ? FormattableString.Invariant(
                $"{runningExecutions.Count:N0} running, {windowTotals!.FutureDueTimeCount:N0} planned"
            )
            : "";

    private bool IsStale => Window.To > lastLoadedAt && Clock.GetUtcNow() - lastLoadedAt > RefreshInterval;

    protected override IDisposable? Subscribe() => Ticker.Watch(() => IsStale ? RerenderAsync() : Task.CompletedTask);

    protected override Task OnParametersSetAsync()
    {
        parsedWindow = TimeWindow.Parse(DayText, HourText, MinuteText, Clock.GetUtcNow(), Viewer);
        filter = TimelineFilter.Parse(JobText, LabelText, OutcomeText, out parameterError);
        jobsToQuery = filter.GetJobsToQuery(Jobs.Current);
        if (jobsToQuery.Count > TimelineFilter.MaxJobsPerLabel)
        {
            parameterError = $"{filter.Label} matches over {TimelineFilter.MaxJobsPerLabel} jobs, too many to count";
            filter = filter with { Label = null };
            jobsToQuery = [null];
        }
        if (parsedWindow is null)
            parameterError = $"'{MinuteText ?? HourText ?? DayText}' is not a valid date or time";
        return LoadTimelineAsync();
    }

    protected override Task RefreshAsync()
    {
        // The default window moves to the next day at midnight.
        if (DayText is null && HourText is null && MinuteText is null)
            parsedWindow = TimeWindow.Parse(null, null, null, Clock.GetUtcNow(), Viewer);
        return LoadTimelineAsync();
    }

    private async Task LoadTimelineAsync()
    {
        var asked = Window;
        var only = filter;
        var of = jobsToQuery;
        // Querying many jobs is slow, so postpone the next refresh by half a second per job.
        lastLoadedAt = Clock.GetUtcNow().AddSeconds(of.Count / 2);
        try
        {
            var read = await Timelines.ReadTotalsAsync(asked, of);
            var (ran, comes) = ShowsRunList ? await ListFinishedAndDueRunsAsync(asked, of, only.Outcome) : ([], []);
            if (asked != Window || only != filter)
                return;
            windowTotals = TimelineStepFormatter.Merge([.. read.Steps]);
            timelineView = read with { Steps = [.. read.Steps.Select(only.FilterByOutcome)] };
            finishedExecutions = ran;
            dueJobs = comes;
            loadError = null;
            loadedQuery = (asked, only);
            runningExecutions = only.Outcome is null
                ? [.. of.SelectMany(job => asked.GetRunningExecutions(Jobs.Current, job))]
                : [];
            chartBars = asked.Date is null
                ? timelineView.Steps
                : timelineView.Steps.MergeInGroupsOf((int)(BarDuration / read.StepDuration));
        }
        catch (Exception e) when (e is SchedulerUnavailableException or RefusalException)
        {
            if (asked != Window || only != filter)
                return;
            loadError = e.Message;
            // Discard earlier data if it belongs to another window or filter.
            if (loadedQuery != (asked, only))
                timelineView = null;
        }
    }

    private async Task<(ImmutableArray<ExecutionView> Ended, ImmutableArray<JobDue> Due)> ListFinishedAndDueRunsAsync(
        TimeWindow asked,
        IEnumerable<JobId?> of,
        Outcome? outcome
    )
    {
        var ran = new List<ExecutionView>();
        var comes = new List<JobDue>();
        foreach (var job in of)
        {
            var query = new ExecutionQuery
            {
                Job = job,
                From = asked.From,
                To = asked.To.AddSeconds(-1),
                Summarized = true,
                Outcomes = outcome is { } one ? [one] : [],
            };
            ran.AddRange(
                (await Client.SearchExecutionsAsync(query, null, MaxListedRuns, CancellationToken.None)).Items
            );
            if (outcome is null)
                comes.AddRange(
                    await Timeline.ListDueJobsAsync(asked.From, asked.To, job, MaxListedRuns, CancellationToken.None)
                );
        }

        return (
            [.. ran.OrderByDescending(run => run.Id.Due).Take(MaxListedRuns)],
            [.. comes.OrderBy(job => job.FirstDueTime).Take(MaxListedRuns)]
        );
    }

    private string AddFilterToUrl(string address) => filter.AddToUrl(address);
}
