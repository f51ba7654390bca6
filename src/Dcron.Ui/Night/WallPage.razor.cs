using System.Collections.Immutable;
using Dcron.Actors.Projection;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Findings;
using Dcron.Ui.Live;
using Microsoft.AspNetCore.Components;

namespace Dcron.Ui.Night;

/// <summary>How the jobs of a label are, or all. It reads the picture of the jobs and never the history, so it may stay open for months.</summary>
public sealed partial class WallPage
{
    private const int MaxTiles = 6;
    private const int MaxOtherTiles = 2;
    private const int MaxLines = 5;

    private static readonly TimeSpan BetweenLooks = TimeSpan.FromSeconds(1.5);

    private JobsHealth health = new(0, 0, []);
    private List<(JobId Job, DateTimeOffset At)> running = [], next = [];
    private DateTimeOffset now, lookedAt;

    [SupplyParameterFromQuery(Name = "label")]
    private string? AskedLabel { get; set; }

    [Inject]
    private IJobProjection Projection { get; set; } = null!;

    [Inject]
    private ClusterWatch Cluster { get; set; } = null!;

    [Inject]
    private Ticker Ticker { get; set; } = null!;

    [Inject]
    private TimeProvider Clock { get; set; } = null!;

    private ImmutableArray<Finding> Others => Cluster.Health?.BesidesJobs(isOfLabel: AskedLabel is not null) ?? [];

    private bool IsStalled => Others is [{ Severity: Severity.Critical }, ..];

    // Green must never mean that nobody knows, or that nothing runs.
    private string? Doubt => Projection.Current is not { Complete: true, StaleSince: null } || Cluster.Problem is not null ? "No scheduler is reachable"
        : IsStalled ? null
        : health.Failing is [var first, ..] ? first.IsUnreported ? "Crontab lines are unreported" : null
        : !Others.IsEmpty ? "The cluster is degraded"
        : health.Total == 0 ? AskedLabel is null ? "No jobs" : "No jobs have this label"
        : health.Paused == health.Total ? "All jobs are paused"
        : Cluster.Health is null ? "Checking the cluster…"
        : null;

    private bool IsWell => health.Failing.IsEmpty && Others.IsEmpty;

    private string Verdict => IsStalled ? "Jobs are stalled" : health.Failing.Length == 1 ? "1 job is failing"
        : health.Failing.IsEmpty ? "No jobs are failing" : $"{health.Failing.Length:N0} jobs are failing";

    protected override IDisposable? Subscribe() => Cluster.Watch(ShowAsync).And(Ticker.Watch(ShowAsync));

    protected override Task OnParametersSetAsync()
    {
        lookedAt = default;
        return RefreshAsync();
    }

    protected override Task RefreshAsync()
    {
        now = Clock.GetUtcNow();
        if ((now - lookedAt).Duration() < BetweenLooks) return Task.CompletedTask;
        var isLabel = JobLabel.TryParse(AskedLabel ?? "", out var label);
        var jobs = Projection.Current.Jobs.Where(job => AskedLabel is null || (isLabel && label.IsOn(job.Definition))).ToList();
        var attempts = jobs.SelectMany(job => job.Open).SelectMany(open => open.Attempts).Where(attempt => attempt.State == AttemptState.Running);
        (health, lookedAt) = (JobsHealth.Of(jobs, Cluster.BlockersOf(Projection.Current, now)), now);
        running = [.. attempts.OrderBy(attempt => attempt.Since).Select(attempt => (attempt.Id.Execution.Job, attempt.Since))];
        next = [.. jobs.Where(job => !job.Next.IsEmpty).OrderBy(job => job.Next[0]).Take(MaxLines).Select(job => (job.Definition.Name, job.Next[0]))];
        return Task.CompletedTask;
    }
}
