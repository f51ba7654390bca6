using Dcron.Actors.Projection;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Night;
using Dcron.Ui.Live;
using Microsoft.AspNetCore.Components;

namespace Dcron.Ui.Night;

/// <summary>How the jobs of a label are, or all. It reads the picture of the jobs and never the history, so it may stay open for months.</summary>
public sealed partial class WallPage
{
    private const int MaxTiles = 6;
    private const int MaxStallTiles = 2;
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

    // Green must never mean that nobody knows, or that nothing runs.
    private string? Doubt =>
        Projection.Current is not { Complete: true, StaleSince: null } || Cluster.Problem is not null ? "No scheduler is reachable"
        : !Cluster.Stalls.IsEmpty ? null
        : health.Failing is [{ Fate: Fate.Unknown }, ..] ? "Crontab lines are unreported"
        : health.Total == 0 ? AskedLabel is null ? "No jobs" : "No jobs have this label"
        : health.Paused == health.Total ? "All jobs are paused"
        : Cluster.Current is null && health.Failing.IsEmpty ? "Checking the cluster…"
        : null;

    private bool IsWell => health.Failing.IsEmpty && Cluster.Stalls.IsEmpty;

    private string Verdict => !Cluster.Stalls.IsEmpty
        ? "Jobs are stalled"
        : health.Failing.Length switch { 0 => "No jobs are failing", 1 => "1 job is failing", var many => $"{many:N0} jobs are failing" };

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
