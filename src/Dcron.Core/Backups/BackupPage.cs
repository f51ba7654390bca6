using System.Text.Json.Serialization;
using Dcron.Core.Access;
using Dcron.Core.Alerts;
using Dcron.Core.Calendars;
using Dcron.Core.Channels;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;

namespace Dcron.Core.Backups;

/// <summary>The numeric values are part of the wire format.</summary>
public enum BackupPart
{
    Drains = 1,
    Pauses = 2,
    Trash = 3,
    Jobs = 4,
    Troubles = 5,
    Channels = 8,
}

/// <summary>Requests a <see cref="BackupPage"/> from the scheduler.</summary>
/// <param name="Partition">The partition to read, for jobs and the trash.</param>
/// <param name="AfterJob">The previous page's <see cref="BackupPage.Next"/>, or null for the first page.</param>
public sealed record ReadBackup(BackupPart Part, int Partition = 0, JobId? AfterJob = null);

/// <summary>Restores firing alerts that were already notified, so that only their recovery is sent.</summary>
public sealed record RestoreIncidents(ImmutableArray<Watch> Incidents) : AlertQuestion;

/// <summary>A part of a backup that fits in one message. Pages are restored in order, and none depends on a later
/// one.</summary>
public sealed record BackupPage
{
    public ImmutableArray<Drain> Drains { get; init; } = [];

    public ImmutableArray<PauseRule> Pauses { get; init; } = [];

    public ImmutableArray<AccessToken> Tokens { get; init; } = [];

    public ImmutableArray<CalendarDefinition> Calendars { get; init; } = [];

    /// <summary>The managed channels. Their credentials are encrypted, and the backup does not include the
    /// keys.</summary>
    public ImmutableArray<ManagedChannel> Channels { get; init; } = [];

    /// <summary>Jobs, including deleted ones, as produced by <see cref="JobBackupRules"/>.</summary>
    public ImmutableArray<JobState> Jobs { get; init; } = [];

    /// <summary>The executions that may have started, from <see cref="JobBackupRules.GetPossiblyStartedExecutions"/>.
    /// Their number per job is limited.</summary>
    public ImmutableArray<ExecutionId> UnderWay { get; init; } = [];

    /// <summary>The firing alerts of jobs.</summary>
    public ImmutableArray<Watch> Troubles { get; init; } = [];

    /// <summary>Null on the last page of a part.</summary>
    public JobId? Next { get; init; }
}

/// <summary>The number of items of each kind in a backup.</summary>
public readonly record struct BackupContents(
    int Jobs,
    int DeletedJobs,
    int Calendars,
    int Pauses,
    int DrainedNodes,
    int Tokens,
    int OpenAlerts
)
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Channels { get; init; }

    public BackupContents AddPage(BackupPage page) =>
        new(
            Jobs + page.Jobs.Count(job => !job.Deleted),
            DeletedJobs + page.Jobs.Count(job => job.Deleted),
            Calendars + page.Calendars.Length,
            Pauses + page.Pauses.Length,
            DrainedNodes + page.Drains.Length,
            Tokens + page.Tokens.Length,
            OpenAlerts + page.Troubles.Sum(watch => watch.Open.Length)
        )
        {
            Channels = Channels + page.Channels.Length,
        };
}
