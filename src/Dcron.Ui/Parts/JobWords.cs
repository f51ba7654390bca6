using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;

namespace Dcron.Ui.Parts;

/// <summary>What is said of a job's state.</summary>
internal static class JobWords
{
    /// <param name="hindrance">Why it cannot run; null: it can.</param>
    public static string Kind(JobView job, string? hindrance = null) => job.State switch
    {
        "quarantined" => "bad",
        "running" => "run",
        "paused" => "stopped",
        _ when hindrance is not null => "warn",
        "idle" => "skip",
        _ => Failed(job) ? "warn" : "ok",
    };

    public static string State(JobView job, string? hindrance = null) => job.State switch
    {
        "quarantined" => "Quarantined",
        "running" => "Running",
        "paused" => "Paused",
        _ when hindrance is not null => Hindered(hindrance),
        "idle" => "Idle",
        _ => Failed(job) ? "Scheduled, last run did not succeed" : "Scheduled",
    };

    public static string Hindered(string hindrance) => Unreported.IsReason(hindrance) ? "Unreported" : "Cannot run";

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
