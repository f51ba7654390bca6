using Dcron.Core.History;
using Dcron.Ui.Charts;
using Dcron.Ui.Live;
using Microsoft.AspNetCore.Components;

namespace Dcron.Ui.Pages;

/// <summary>Shows the past and planned runs of a day, an hour or a minute.</summary>
public sealed partial class TimelinePage
{
    private const int MaxListed = 50;
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RefreshInterval = TimeSpan.FromSeconds(10);

    private TimeWindow? window;
    private (TimeWindow, TimelineFilter)? loadedQuery;
    private TimelineFilter filter = TimelineFilter.None;
    private IReadOnlyList<JobId?> jobs = [null];
    private TimelineStep? sum;
    private string? parameterError;
    private string? problem;
    private TimelineView? view;
    private IReadOnlyList<TimelineStep> bars = [];
    private ImmutableArray<ExecutionView> ended = [];
    private IReadOnlyList<ExecutionView> running = [];
    private ImmutableArray<JobDue> due = [];
    private DateTimeOffset readAt;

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

    private TimeWindow Window => window ?? TimeWindow.Parse(null, null, null, Clock.GetUtcNow(), Viewer)!;

    private TimeSpan BarWidth => Window.Date is null ? Window.Step : TimeSpan.FromMinutes(15);

    private TimeSpan AxisLabelInterval => Window.Date is not null ? TimeSpan.FromHours(3) : Window.Step * 15;

    private string CountsText =>
        filter.Outcome is null
            ? FormattableString.Invariant($"{running.Count:N0} running, {sum!.Planned:N0} planned")
            : "";

    protected override IDisposable? Subscribe() =>
        Ticker.Watch(() =>
            Window.To > readAt && Clock.GetUtcNow() - readAt > RefreshInterval ? RerenderAsync() : Task.CompletedTask
        );

    protected override Task OnParametersSetAsync()
    {
        window = TimeWindow.Parse(DayText, HourText, MinuteText, Clock.GetUtcNow(), Viewer);
        filter = TimelineFilter.Parse(JobText, LabelText, OutcomeText, out parameterError);
        jobs = filter.GetJobsToQuery(Jobs.Current);
        if (jobs.Count > TimelineFilter.MaxJobs)
        {
            parameterError = $"{filter.Label} matches over {TimelineFilter.MaxJobs} jobs, too many to count";
            filter = filter with { Label = null };
            jobs = [null];
        }
        if (window is null)
            parameterError = $"'{MinuteText ?? HourText ?? DayText}' is not a valid date or time";
        return ReadAsync();
    }

    protected override Task RefreshAsync()
    {
        // The default window moves to the next day at midnight.
        if (DayText is null && HourText is null && MinuteText is null)
            window = TimeWindow.Parse(null, null, null, Clock.GetUtcNow(), Viewer);
        return ReadAsync();
    }

    private async Task ReadAsync()
    {
        var asked = Window;
        var only = filter;
        var of = jobs;
        // Querying many jobs is slow, so each job postpones the next refresh.
        readAt = Clock.GetUtcNow().AddSeconds(of.Count / 2);
        try
        {
            var read = await Timelines.SumAsync(asked, of);
            var (ran, comes) = ShowsRunList ? await ListAsync(asked, of, only.Outcome) : ([], []);
            if (asked != Window || only != filter)
                return;
            sum = StepWords.Merge([.. read.Steps]);
            view = read with { Steps = [.. read.Steps.Select(only.FilterByOutcome)] };
            ended = ran;
            due = comes;
            problem = null;
            loadedQuery = (asked, only);
            running = only.Outcome is null
                ? [.. of.SelectMany(job => asked.GetRunningExecutions(Jobs.Current, job))]
                : [];
            bars = asked.Date is null ? view.Steps : view.Steps.MergeEvery((int)(BarWidth / read.Step));
        }
        catch (Exception e) when (e is SchedulerUnavailableException or RefusalException)
        {
            if (asked != Window || only != filter)
                return;
            problem = e.Message;
            // Discard earlier data if it belongs to another window or filter.
            if (loadedQuery != (asked, only))
                view = null;
        }
    }

    private async Task<(ImmutableArray<ExecutionView> Ended, ImmutableArray<JobDue> Due)> ListAsync(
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
                Outcomes = outcome is { } one ? [one] : [],
            };
            ran.AddRange((await Client.FindExecutionsAsync(query, null, MaxListed, CancellationToken.None)).Items);
            if (outcome is null)
                comes.AddRange(
                    await Timeline.ListDueJobsAsync(asked.From, asked.To, job, MaxListed, CancellationToken.None)
                );
        }

        return (
            [.. ran.OrderByDescending(run => run.Id.Due).Take(MaxListed)],
            [.. comes.OrderBy(job => job.First).Take(MaxListed)]
        );
    }

    private string WithFilter(string address) => filter.AddTo(address);
}
