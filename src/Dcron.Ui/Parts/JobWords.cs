using Dcron.Core.Alerts;
using Dcron.Core.Definitions;
using Dcron.Core.Findings;
using Dcron.Core.Jobs;
using Dcron.Core.Schedules;

namespace Dcron.Ui.Parts;

/// <summary>What is said of a job's state.</summary>
internal static class JobWords
{
    /// <summary>The style and the words of a job's status badge.</summary>
    /// <param name="hindrance">Why it cannot run; null: it can.</param>
    public static (string Kind, string Words) Status(JobView job, JobProblem? hindrance = null, bool isUpstreamPaused = false) =>
        (job.State, JobFindings.Of(job, null)) switch
        {
            ("quarantined", _) => ("bad", "Quarantined"),
            ("paused", null) => ("stopped", "Paused"),
            ("paused", _) => ("bad", "Paused automatically"),
            ("running", null) => ("run", "Running"),
            ("running", { } problem) => ("bad", $"Running; failing: {problem.What}"),
            _ when hindrance is not null => ("warn", Hindered(hindrance)),
            (_, { } problem) => ("bad", $"Failing: {problem.What}"),
            _ when isUpstreamPaused => ("stopped", "Upstream job paused"),
            ("idle", _) => ("skip", "Idle"),
            _ => Failed(job) ? ("warn", "Scheduled, last run did not succeed") : ("ok", "Scheduled"),
        };

    /// <summary>The job's problem, if an SLA alert is part of it. The outcome of the last run does not show those.</summary>
    public static FailingJob? SlaProblem(JobView job) =>
        job.Alerts.Any(alert => AlertWords.KindOf(alert.Kind).IsSlaBreach()) && job.Pause is null
            ? JobFindings.Of(job with { Alerts = job.Alerts.RemoveAll(alert => !AlertWords.KindOf(alert.Kind).IsSlaBreach()) }, null)
            : null;

    public static string Hindered(JobProblem hindrance) => hindrance.Reason == MissReason.Unreported ? "Unreported" : "Cannot run";

    public static string Schedule(JobDefinition job) =>
        job is { IsLocal: true, Schedule: ClusterStartSchedule } ? "when its machine boots" : ScheduleWords.Of(job.Schedule);

    // What was skipped or ended on purpose needs no look.
    public static bool Failed(JobView job) => job.Last is [{ Outcome: Outcome.Failed or Outcome.TimedOut or Outcome.Lost }, ..];

    public static string Why(JobView job) =>
        StoredReason.Display(job.Fault) ?? (job.Pause is { } pause ? Paused(pause) : job.Last is [var last, ..] ? StoredReason.Display(last.Reason) : "");

    public static string Paused(Pause pause) =>
        (pause.By.Length > 0 ? $"Paused by {pause.By}" : "Paused") + (pause.Reason.Length > 0 ? $": {StoredReason.Display(pause.Reason)}" : "");

    public static string Misfires(MisfirePolicy misfire) => misfire.Policy switch
    {
        CatchUp.Skip => "missed runs are skipped",
        CatchUp.Latest => "the latest missed run is caught up",
        CatchUp.All => "all missed runs are caught up",
        _ => misfire.Policy.ToString(),
    };
}
