using System.Collections.Immutable;
using Dcron.Actors.Client;
using Dcron.Actors.Projection;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Jobs.Rules;
using Dcron.Core.Schedules;
using Dcron.Node.Access;
using Dcron.Node.Ui.Charts;
using Dcron.Node.Ui.Layout;
using Dcron.Node.Ui.Parts;
using Microsoft.AspNetCore.Components;

namespace Dcron.Node.Ui.Pages;

/// <summary>A day, past and planned; closer, an hour or a minute, and what ran and will run in it.</summary>
public sealed partial class TimelinePage
{
    private const int MaxListed = 50;
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan BetweenReads = TimeSpan.FromSeconds(10);

    private TimeWindow? window;
    private TimeWindow? drawn;
    private JobId? job;
    private string? wrong;
    private string? problem;
    private TimelineView? view;
    private IReadOnlyList<TimelineStep> bars = [];
    private ImmutableArray<ExecutionView> ended = [];
    private IReadOnlyList<ExecutionView> running = [];
    private ImmutableArray<JobDue> due = [];
    private DateTimeOffset readAt;

    [Inject]
    private SharedTimeline Timelines { get; set; } = null!;

    [Inject]
    private Timeline Timeline { get; set; } = null!;

    [Inject]
    private IDcronClient Client { get; set; } = null!;

    [Inject]
    private IJobProjection Jobs { get; set; } = null!;

    [Inject]
    private Ticker Ticker { get; set; } = null!;

    [Inject]
    private TimeProvider Clock { get; set; } = null!;

    [SupplyParameterFromQuery(Name = "day")]
    private string? DayText { get; set; }

    [SupplyParameterFromQuery(Name = "hour")]
    private string? HourText { get; set; }

    [SupplyParameterFromQuery(Name = "minute")]
    private string? MinuteText { get; set; }

    [SupplyParameterFromQuery(Name = "job")]
    private string? JobText { get; set; }

    private TimeWindow Window => window ?? TimeWindow.Of(null, null, null, Clock.GetUtcNow(), Viewer)!;

    private TimeSpan BarWidth => Window.Date is null ? Window.Step : TimeSpan.FromMinutes(15);

    private TimeSpan Marks => Window.Date is not null ? TimeSpan.FromHours(3) : Window.Step * 15;

    private string Numbers => (running.Count > 0 ? $"{running.Count} running, " : "") + StepWords.Counts(view!.Steps.Joined(view.Steps.Length)[0]);

    protected override IDisposable? Subscribe() => Ticker.Watch(() => Window.To > readAt && Clock.GetUtcNow() - readAt > BetweenReads ? ShowAsync() : Task.CompletedTask);

    protected override Task OnParametersSetAsync()
    {
        window = TimeWindow.Of(DayText, HourText, MinuteText, Clock.GetUtcNow(), Viewer);
        job = JobId.TryOf(JobText, out var name) ? name : null;
        wrong = window is null ? $"'{MinuteText ?? HourText ?? DayText}' is no time of the timeline" : JobText is not null && job is null ? $"'{JobText}' is not a job name" : null;
        return ReadAsync();
    }

    protected override Task RefreshAsync()
    {
        // Today is another day after midnight.
        if (DayText is null && HourText is null && MinuteText is null) window = TimeWindow.Of(null, null, null, Clock.GetUtcNow(), Viewer);
        return ReadAsync();
    }

    private async Task ReadAsync()
    {
        var (asked, of) = (Window, job);
        readAt = Clock.GetUtcNow();
        try
        {
            var read = await Timelines.ReadAsync(asked, of);
            var (ran, comes) = asked.Date is null ? await ListAsync(asked, of) : ([], []);
            if (asked != Window || of != job) return;
            (view, ended, due, problem, drawn) = (read, ran, comes, null, asked);
            running = asked.RunningIn(Jobs.Current, of);
            bars = asked.Date is null ? read.Steps : read.Steps.Joined((int)(BarWidth / read.Step));
        }
        catch (Exception e) when (e is SchedulerUnavailableException or AccessDeniedException)
        {
            if (asked != Window || of != job) return;
            problem = e.Message;
            // What was read before is of another time.
            if (asked != drawn) view = null;
        }
    }

    private async Task<(ImmutableArray<ExecutionView> Ended, ImmutableArray<JobDue> Due)> ListAsync(TimeWindow asked, JobId? of)
    {
        var query = new ExecutionQuery { Job = of, From = asked.From, To = asked.To.AddSeconds(-1) };
        var ran = await Client.FindExecutionsAsync(query, null, MaxListed, CancellationToken.None);
        return (ran.Items, await Timeline.DueAsync(asked.From, asked.To, of, MaxListed, CancellationToken.None));
    }

    /// <summary>The address with the job that the page is about.</summary>
    private string With(string address) => job is not { } one ? address : $"{address}{(address.Contains('?', StringComparison.Ordinal) ? '&' : '?')}job={Uri.EscapeDataString(one.Value)}";
}
