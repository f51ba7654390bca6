using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Dcron.Core.Access;
using Dcron.Core.Alerts;
using Dcron.Core.Calendars;
using Dcron.Core.Channels;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;

namespace Dcron.Core.Backups;

/// <summary>The numbers are a wire contract.</summary>
public enum BackupPart
{
    Drains = 1,
    Pauses = 2,
    Trash = 3,
    Jobs = 4,
    Troubles = 5,
    Channels = 8,
}

/// <summary>Client to scheduler; answered by a <see cref="BackupPage"/>.</summary>
/// <param name="Partition">Of jobs and trash.</param>
/// <param name="After">The <see cref="BackupPage.Next"/> of the page before; null: the first.</param>
public sealed record ReadBackup(BackupPart Part, int Partition = 0, JobId? After = null);

/// <summary>Client to scheduler: these troubles have been told, so only their end is news.</summary>
public sealed record RestoreIncidents(ImmutableArray<Watch> Troubles) : AlertQuestion;

/// <summary>As much of a backup as fits into a message. Restored in their order, no page needs a later one.</summary>
public sealed record BackupPage
{
    public ImmutableArray<Drain> Drains { get; init; } = [];

    public ImmutableArray<PauseRule> Pauses { get; init; } = [];

    public ImmutableArray<AccessToken> Tokens { get; init; } = [];

    public ImmutableArray<CalendarDefinition> Calendars { get; init; } = [];

    /// <summary>With their credentials encrypted, and without the keys.</summary>
    public ImmutableArray<ManagedChannel> Channels { get; init; } = [];

    /// <summary>As <see cref="SavedJobs"/> makes them, also of the trash.</summary>
    public ImmutableArray<JobState> Jobs { get; init; } = [];

    /// <summary>Of each job the first of <see cref="SavedJobs.UnderWay"/>.</summary>
    public ImmutableArray<ExecutionId> UnderWay { get; init; } = [];

    /// <summary>The open alerts of jobs.</summary>
    public ImmutableArray<Watch> Troubles { get; init; } = [];

    /// <summary>Null: it is the last of its part.</summary>
    public JobId? Next { get; init; }
}

/// <summary>How much of each kind a backup holds.</summary>
public readonly record struct BackupContents(int Jobs, int DeletedJobs, int Calendars, int Pauses, int DrainedNodes, int Tokens, int OpenAlerts)
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Channels { get; init; }

    public BackupContents With(BackupPage page) => new(
        Jobs + page.Jobs.Count(job => !job.Deleted),
        DeletedJobs + page.Jobs.Count(job => job.Deleted),
        Calendars + page.Calendars.Length,
        Pauses + page.Pauses.Length,
        DrainedNodes + page.Drains.Length,
        Tokens + page.Tokens.Length,
        OpenAlerts + page.Troubles.Sum(watch => watch.Open.Length)) { Channels = Channels + page.Channels.Length };
}
