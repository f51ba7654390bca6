using Dcron.Core.Health;
using static Dcron.Core.Findings.Severity;
using static Dcron.Core.Primitives.AlertKind;

namespace Dcron.Core.Findings;

/// <summary>Every condition that a health check can find, and what follows from it. Released names must not change.
/// Codes share a name where a release used it for several conditions.</summary>
public sealed class FindingCode
{
    private const string JobsRun = "Jobs still run",
        NodeAlert = "Leads to `node-gone`",
        StoreAlert = "Leads to an outage alert",
        Fixed = "The cause is corrected",
        Accepted = "`dcron store accept`",
        Responds = "It responds",
        Returns = "The node returns",
        ReturnsOrRetires = "The node returns or is retired",
        Succeeds = "A run succeeds",
        StoreWorks = "The store works";

    private static readonly List<FindingCode> Declared = [];

    public static readonly FindingCode Passed = Quiet("", "ok", Ok, JobsRun, "The check fails"),
        SchedulerSilent = Outage("scheduler", "no-response", Critical, NoScheduler, Responds),
        CannotJoin = Outage("scheduler", "not-joined", Critical, NoScheduler, "The node joins"),
        ConfigurationInvalid = Outage("scheduler", "configuration-invalid", Critical, NoScheduler, Fixed),
        AlertingStopped = Outage("alerts", "alerting-stopped", Critical, NoScheduler, "An evaluation completes"),
        StoreUnusable = Outage("store", "store-unusable", Critical, StoreTrouble, StoreWorks),
        StoreDown = Outage("store", "store-unhealthy", Critical, StoreTrouble, StoreWorks),
        JournalDown = Outage("journal", "journal-down", Critical, StoreTrouble, StoreWorks),
        StateUnavailable = Outage("state", "state-unavailable", Critical, StoreTrouble, "The stream recovers"),
        StoreEmptied = Outage("store", "store-emptied", Critical, StoreTrouble, Accepted),
        HistoryFailing = Outage("history", "history-failing", Warning, StoreTrouble, StoreWorks),
        NoExecutor = Outage("nodes", "no-executor", Critical, Degraded, "An executor joins"),
        RestoreUnfinished = Outage("restore", "restore-unfinished", Critical, Degraded, "The restore finishes"),
        StoreAtRisk = new("store", "store-unhealthy", Warning, StoreTrouble, Fixed),
        StoreRolledBack = new("store", "store-rollback", Warning, Degraded, Accepted),
        SnapshotMissing = new("state", "snapshot-missing", Warning, Degraded, "A scheduler recovers from a snapshot"),
        HistoryIncomplete = new("history", "history-incomplete", Warning, Degraded, Fixed),
        NodeMissing = new("nodes", "node-gone", Warning, NodeGone, ReturnsOrRetires),
        ClockSkew = new("clocks", "clock-skew", Warning, Degraded, "The clocks agree"),
        NameClash = new("names", "name-clash", Warning, Degraded, "One machine has the name"),
        CrontabsProblem = new("crontabs", "crontabs-problem", Warning, Degraded, Fixed),
        ReloadProblem = new("reload", "reload-problem", Warning, Degraded, "A reload or restart succeeds"),
        ShimProblem = new("shim", "shim-problem", Warning, Degraded, Fixed),
        NodeProblem = new("nodes", "node-problem", Warning, Degraded, Fixed),
        CertificateExpiring = new("certificates", "certificate-expiring", Warning, Degraded, "It is renewed"),
        TokenExpiring = new("tokens", "token-expiring", Warning, Degraded, "It is revoked, or 3 days past expiry"),
        NoResponse = Quiet("", "no-response", Critical, StoreAlert, Responds),
        AlertsSilent = Quiet("alerts", "no-response", Warning, "Leads to `alerting-stopped`", Responds),
        NotJoined = Quiet("cluster", "not-joined", Critical, StoreAlert, "The node joins"),
        NoValidLine = Quiet("cron", "no-valid-line", Critical, "Leads to `crontabs-problem`", Fixed),
        StoreUnreachable = Quiet("format", "store-unreachable", Warning, StoreAlert, Responds),
        HistoryUnreachable = Quiet("history", "history-unreachable", Warning, StoreAlert, Responds),
        NodesAway = Quiet("cluster", "nodes-away", Warning, NodeAlert, Returns),
        NodeUnreachable = Quiet("nodes", "node-unreachable", Warning, NodeAlert, Returns),
        NodeDowned = Quiet(
            "nodes",
            "node-downed",
            Warning,
            NodeAlert,
            "The node returns or is retired, or a day passes"
        ),
        NodeAbsent = Quiet("nodes", "node-absent", Warning, NodeAlert, ReturnsOrRetires),
        NodeAwaited = Quiet("awaited", "node-awaited", Warning, NodeAlert, "The node returns, or the wait ends"),
        AllPaused = Quiet("pause", "all-paused", Warning, "Intended", "The cluster is resumed"),
        SettingsDiffer = Quiet("settings", "settings-differ", Warning, "Normal in a rollout", "They match"),
        VersionsDiffer = Quiet("versions", "versions-differ", Warning, "Normal in a rollout", "They match"),
        StallsUnknown = Quiet("work", "stalls-unknown", Warning, "Normal in a rollout", "The scheduler is upgraded"),
        ChannelBroken = Quiet("channels", "channel-broken", Warning, "The channel cannot send it", Fixed),
        ChannelFailing = Quiet("channels", "channel-failing", Warning, "The channel cannot send it", "It delivers"),
        AlertsFiring = Quiet("alerts", "alerts-firing", Warning, "A summary", "The alerts end"),
        MoreJobs = Quiet("", "more-jobs", Warning, "A summary", "Fewer jobs are affected"),
        ClockUnknown = Quiet("clocks", "clock-unknown", Advice, JobsRun, "It is measured"),
        SnapshotDamaged = Quiet("state", "snapshot-damaged", Advice, JobsRun, "The scheduler restarts"),
        GapCheckMissing = Quiet("state", "gap-check-missing", Advice, JobsRun, Fixed),
        NoChannel = Quiet("channels", "no-channel", Advice, JobsRun, "One is added"),
        SecurityProblem = Quiet("security", "security-problem", Advice, JobsRun, Fixed),
        EnvironmentInherited = Quiet("environment", "environment-inherited", Advice, JobsRun, Fixed),
        AdoptionOff = Quiet("adoption", "adoption-off", Advice, JobsRun, Fixed),
        CronFlavor = Quiet("cron", "cron-flavor", Advice, JobsRun, Fixed),
        FileSkipped = Quiet("cron", "file-skipped", Advice, "Leads to `crontabs-problem`", Fixed),
        UpstreamUnused = Quiet("parents", "upstream-missing", Advice, JobsRun, Fixed),
        ScheduleSuspect = Quiet("schedules", "schedule-suspect", Advice, JobsRun, Fixed);

    private static readonly Dictionary<AlertKind, FindingCode> ByKind = new FindingCode[]
    {
        new("jobs", "failed", Warning, Failed, Succeeds) { StatusText = StatusWords.Failed },
        new("jobs", "lost", Warning, Lost, Succeeds) { StatusText = StatusWords.Lost },
        new("work", "paused", Warning, Paused, "The job is resumed") { BlocksJob = true },
        new("work", "late", Warning, Late, "A run meets the SLA") { StatusText = "missed start time" },
        new("jobs", "overdue", Warning, Overdue, Succeeds) { StatusText = "missed deadline" },
        new("jobs", "too-long", Warning, TooLong, "A run meets the SLA") { StatusText = "exceeded max duration" },
        new("jobs", "too-short", Warning, TooShort, "A run meets the SLA") { StatusText = "finished too quickly" },
    }.ToDictionary(code => code.Alert!.Value);

    private static readonly Dictionary<MissReason, (FindingCode Ongoing, FindingCode Missed)> ByReason =
        Enum.GetValues<MissReason>().Where(reason => !reason.IsIntended()).ToDictionary(reason => reason, Declare);

    private static readonly Dictionary<string, FindingCode> ByStallCause = StallCauses.All.ToDictionary(
        cause => cause,
        DeclareStall
    );

    private FindingCode(string check, string name, Severity severity, AlertKind? alert, string endsWhen)
    {
        (CheckName, Name, Severity, Alert, EndsWhen) = (check, name, severity, alert, endsWhen);
        Declared.Add(this);
    }

    public static IReadOnlyList<FindingCode> All => Declared;

    /// <summary>The row in <c>dcron doctor</c>. Empty if any check can have this code.</summary>
    public string CheckName { get; }
    public string Name { get; }
    public Severity Severity { get; }
    public AlertKind? Alert { get; }
    public string? WhyNoAlert { get; private init; }
    public bool StopsHeartbeat { get; private init; }
    public string EndsWhen { get; }

    /// <summary>Whether the job cannot run at all, as opposed to failing or waiting.</summary>
    public bool BlocksJob { get; private init; }

    /// <summary>A job's short status.</summary>
    public string StatusText { get; private init; } = "cannot run";

    public static FindingCode ForRuns(AlertKind kind) => ByKind.GetValueOrDefault(kind, ByKind[Failed]);

    public static (FindingCode Ongoing, FindingCode Missed) ForReason(MissReason reason) =>
        ByReason.GetValueOrDefault(reason, ByReason[MissReason.Unclassified]);

    public static FindingCode ForStall(string cause) =>
        ByStallCause.GetValueOrDefault(cause, ByStallCause[StallCauses.NotStarting]);

    public override string ToString() => Name;

    private static FindingCode Outage(string check, string name, Severity severity, AlertKind alert, string ends) =>
        new(check, name, severity, alert, ends) { StopsHeartbeat = true };

    private static FindingCode Quiet(string check, string name, Severity severity, string why, string ends) =>
        new(check, name, severity, null, ends) { WhyNoAlert = why };

    private static FindingCode DeclareStall(string cause) =>
        new("work", cause, Critical, Stalled, "Work starts") { StopsHeartbeat = cause != StallCauses.JobQuarantined };

    private static (FindingCode, FindingCode) Declare(MissReason reason)
    {
        var (check, severity, status) = reason switch
        {
            MissReason.NoNode => ("targets", Warning, null),
            MissReason.UpstreamMissing => ("parents", Warning, null),
            MissReason.Unreported => ("reports", Warning, "unreported"),
            MissReason.Hung => ("work", Warning, "overlapping"),
            MissReason.NotStarted or MissReason.LimitFull or MissReason.QueueFull => ("work", Warning, "not starting"),
            _ => ("work", Critical, (string?)null),
        };
        var (name, kind) = (reason.ToCode(), reason == MissReason.NoNode ? NoNode : Skipped);
        return (
            new(check, name, severity, kind, Fixed) { StatusText = status ?? "cannot run", BlocksJob = status is null },
            new("work", name, Warning, kind, Succeeds)
            {
                StatusText = reason switch
                {
                    MissReason.MayHaveRun or MissReason.NoRecord => "may have run",
                    MissReason.NodesSkipped => "skipped nodes",
                    _ => StatusWords.DidNotRun,
                },
            }
        );
    }
}
