using Dcron.Core.Crontabs;
using Dcron.Core.Findings;

namespace Dcron.Ui.Parts;

/// <summary>Display texts for a job's state.</summary>
internal static class JobFormatter
{
    /// <summary>The style and text of a job's status badge.</summary>
    /// <param name="hindrance">Why the job cannot run, or null if it can.</param>
    public static (string Kind, string Words) GetStatusBadge(
        JobView job,
        JobProblem? hindrance = null,
        bool isUpstreamPaused = false
    ) =>
        (job.State, JobFindings.Evaluate(job, null)) switch
        {
            ("quarantined", _) => ("bad", "Quarantined"),
            ("paused", null) => ("stopped", "Paused"),
            ("paused", _) => ("bad", "Paused automatically"),
            ("running", null) => ("run", "Running"),
            ("running", { Finding.Code.Alert: AlertKind.Failed or AlertKind.Lost }) => ("bad", "Running again"),
            ("running", { } problem) => ("bad", problem.StatusText.Capitalize()),
            _ when hindrance is not null => ("warn", GetBlockerLabel(hindrance)),
            (_, { } problem) => (FindingStyles.GetCssClass(problem), problem.StatusText.Capitalize()),
            _ when isUpstreamPaused => ("stopped", "Upstream job paused"),
            _ when job.IsFlapping => ("warn", "Flapping"),
            ("idle", _) => ("skip", "Idle"),
            _ => HasLastRunFailed(job) ? ("warn", "Last run failed") : ("ok", "Scheduled"),
        };

    /// <summary>The reason for the status, or empty if there is none.</summary>
    public static string GetStatusReason(JobView job, JobProblem? hindrance)
    {
        if (job.Pause is { } pause && job.QuarantineReason is null)
            return DescribePause(pause);
        if ((JobFindings.Evaluate(job, hindrance)?.Finding.Cause ?? hindrance?.Cause) is { } cause)
            return cause;
        return job.IsFlapping ? DescribeFlapping(job) : "";
    }

    /// <summary>Describes a failing job's current activity, because an alert outlasts the run that caused it.</summary>
    public static string DescribeActivity(JobView job, DateTimeOffset now) =>
        job switch
        {
            { IsRunning: true } =>
                $"running for {TimeFormatter.FormatDuration(job.OpenExecutions.Max(run => RunFormatter.GetDuration(run, now)) ?? TimeSpan.Zero)}",
            _ when job.LastOutcomes.FirstOrDefault(last => last.Outcome != Outcome.Skipped)
                    is { Outcome: Outcome.Cancelled } => "killed; listed until a run succeeds",
            _ when job.IsFlapping => "flapping",
            { ConsecutiveFailures: > 1 and var count } => $"{count:N0} failures in a row",
            _ => "",
        };

    public static string DescribeFlapping(JobView job) =>
        $"failed {job.RecentOutcomes.CountFailures()} of its last {job.RecentOutcomes.Count} runs";

    /// <summary>The display name, which omits the hash of a watched crontab line.</summary>
    public static string GetDisplayName(JobDefinition job) =>
        job.Crontab is null ? job.Name.Value : WatchedNames.GetShortName(job.Name.Value);

    public static string GetBlockerLabel(JobProblem hindrance) =>
        hindrance.Reason == MissReason.Unreported ? "Unreported" : "Cannot run";

    public static string DescribeSchedule(JobDefinition job) =>
        job is { IsLocal: true, Schedule: ClusterStartSchedule }
            ? "when its machine boots"
            : ScheduleDescriber.Describe(job.Schedule);

    // Skipped and cancelled runs do not count as failures.
    public static bool HasLastRunFailed(JobView job) =>
        job.LastOutcomes is [{ Outcome: Outcome.Failed or Outcome.TimedOut or Outcome.Lost }, ..]
        && !job.HasExpectedFailures;

    public static string DescribePause(Pause pause)
    {
        var paused = pause.By.Length > 0 ? $"Paused by {pause.By}" : "Paused";
        return pause.Reason.Length > 0 ? $"{paused}: {StoredReason.ToDisplayText(pause.Reason)}" : paused;
    }

    public static string DescribeMisfirePolicy(MisfirePolicy misfire) =>
        misfire.Policy switch
        {
            CatchUp.Skip => "missed runs are skipped",
            CatchUp.Latest => "the latest missed run is caught up",
            CatchUp.All => "all missed runs are caught up",
            _ => misfire.Policy.ToString(),
        };
}
