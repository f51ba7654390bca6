namespace Dcron.Core.Primitives;

/// <summary>Why a due time does not run: a problem unless <see cref="MissReasons.IsIntended"/> lists it.</summary>
public enum MissReason
{
    /// <summary>A text or code that this release does not classify.</summary>
    Unclassified = 0,
    Paused,
    Calendar,
    Drained,
    Cooldown,

    /// <summary>A single overlap. A run that blocks several due times is <see cref="Hung"/>.</summary>
    Overlap,

    /// <summary>An upstream job ran, but this job is not part of that run, or is outside its active period.</summary>
    NotRequired,

    /// <summary>An imported job runs the crontab line instead.</summary>
    Duplicate,
    NoNode,
    Misfire,

    /// <summary>The job has reached its limit of waiting executions.</summary>
    QueueFull,

    /// <summary>An upstream job did not meet the dependency condition.</summary>
    Upstream,
    UpstreamMissing,
    Quarantined,

    /// <summary>The crontab line has an error, or its file is refused or unreadable.</summary>
    LineInactive,

    /// <summary>The node of a per-node crontab line does not report it.</summary>
    Unreported,

    /// <summary>A due time has neither an execution nor a skip.</summary>
    NoRecord,

    /// <summary>An execution exists, but nothing reported its start.</summary>
    NotStarted,

    /// <summary>An execution has waited for a concurrency limit while later due times passed.</summary>
    LimitFull,
    Hung,

    /// <summary>The clock was set back, so the job's cursor is far ahead of it, and the due times before the cursor
    /// must not run again.</summary>
    ClockSetBack,

    /// <summary>A store rollback lost the record of whether it ran.</summary>
    MayHaveRun,

    /// <summary>An execution succeeded, but some of its nodes were absent or skipped.</summary>
    NodesSkipped,
}

public static class MissReasons
{
    private static readonly Dictionary<string, MissReason> ByCode = Enum.GetValues<MissReason>().ToDictionary(ToCode);

    public static bool IsIntended(this MissReason reason) =>
        reason
            is MissReason.Paused
                or MissReason.Calendar
                or MissReason.Drained
                or MissReason.Cooldown
                or MissReason.Overlap
                or MissReason.NotRequired
                or MissReason.Duplicate;

    /// <summary>The reason's code, such as <c>line-inactive</c>. Codes appear in the API and in stored alerts, so
    /// released ones must not change.</summary>
    public static string ToCode(this MissReason reason) =>
        JsonNamingPolicy.KebabCaseLower.ConvertName(reason.ToString());

    public static MissReason FromCode(string code) => ByCode.GetValueOrDefault(code);

    /// <summary>The next step for an operator.</summary>
    public static string GetRemedy(this MissReason reason, string job) =>
        reason switch
        {
            MissReason.Drained => "It runs again after 'dcron node undrain'.",
            MissReason.NoNode =>
                "Start or undrain a matching node, or correct target.tags of the job or dcron.node.tags of a node.",
            MissReason.Misfire => $"If the run is still needed, start it with 'dcron rerun {job}'.",
            MissReason.MayHaveRun =>
                $"Check its effects before you rerun or backfill it. If it did run, end this with 'dcron alert close {job}'.",
            MissReason.NodesSkipped =>
                $"Retire those nodes with 'dcron node retire NAME', or repair them and run 'dcron rerun {job}'.",
            MissReason.QueueFull => "Schedule the job less often, or give it more capacity.",
            MissReason.Upstream => "Repair and rerun the upstream job, with 'dcron rerun JOB'.",
            MissReason.UpstreamMissing =>
                "Create the missing job ('dcron job restore' restores a deleted one), or remove it from `after`.",
            MissReason.Quarantined =>
                "Edit or delete the job, or install a missing time zone. The log of the active scheduler has the error.",
            MissReason.LineInactive => "Correct the crontab or its directory, or remove the line.",
            MissReason.Unreported =>
                "Check that dcrond runs there and can reach the cluster. Read its log, then restart it.",
            MissReason.NoRecord =>
                "Check the logs of the job's node and of the active scheduler. If it continues, restart them.",
            MissReason.NotStarted =>
                "If 'dcron doctor' reports its node as stalled, follow that remedy. Otherwise read the node's log, and restart it.",
            MissReason.LimitFull =>
                "Find the runs that hold the limit with 'dcron job list --state running'; pending retries hold it too. "
                    + "Kill one, or raise the limit in dcron.limits.",
            MissReason.Hung =>
                $"Kill the run with 'dcron job kill {job}' and give the job a timeout or a shorter retry.delay, or schedule it less often.",
            MissReason.ClockSetBack => "If the clock is correct now, run 'dcron cluster reset-clock'.",
            _ => $"Run 'dcron why {job}' for its latest due times.",
        };
}
