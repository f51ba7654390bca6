using Dcron.Core.Calendars;
using Dcron.Core.Connectors;
using Dcron.Core.Nodes;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Core.Definitions;

/// <summary>The user-supplied definition of a job: its work, schedule, target and failure handling. It never holds
/// runtime state.</summary>
/// <remarks>Declaration order decides which field a storage format error names first.</remarks>
public sealed record JobDefinition
{
    public static readonly TimeSpan DefaultKillGrace = TimeSpan.FromSeconds(10);

    private readonly RareFields rare = RareFields.None;

    /// <summary>The distinct calendars whose days and windows the job must not run in.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, SupportsFastPath = true, AffectsWhatRuns = false)]
    public ImmutableArray<CalendarId> Calendars
    {
        get => rare.Calendars;
        init => rare = value.IsDefaultOrEmpty && Calendars.IsDefaultOrEmpty ? rare : rare with { Calendars = value };
    }

    [JobField(Secrecy.Public, OnEdit.Rearm, SupportsFastPath = true, AffectsWhatRuns = false)]
    public OnExcluded OnExcluded { get; init; } = OnExcluded.Skip;

    /// <summary>Exempts the job from blackout calendars that it does not name.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, SupportsFastPath = true, AffectsWhatRuns = false)]
    public bool IgnoreBlackouts { get; init; }

    /// <summary>The maximum start delay after a due time, in whole seconds. The actual delay is derived from the
    /// execution ID. Zero disables it.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, SupportsFastPath = true, AffectsWhatRuns = false)]
    public TimeSpan Jitter
    {
        get => rare.Jitter;
        init => rare = value == Jitter ? rare : rare with { Jitter = value };
    }

    /// <summary>Whether each node has its own offset within <see cref="Jitter"/>. It has no effect on a job that runs
    /// on one node, so such a job can still use the scheduler's fast path.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, SupportsFastPath = true, AffectsWhatRuns = false, MinStorageFormat = 3)]
    public bool JitterPerNode { get; init; }

    [JobField(Secrecy.Public, OnEdit.KeepArmed, SupportsFastPath = true)]
    public required JobId Name { get; init; }

    [JobField(Secrecy.Public, OnEdit.KeepArmed, SupportsFastPath = true, AffectsWhatRuns = false)]
    public string Description { get; init; } = "";

    [JobField(Secrecy.Public, OnEdit.KeepArmed, SupportsFastPath = true, AffectsWhatRuns = false)]
    public ImmutableSortedDictionary<string, string> Labels
    {
        get;
        init => field = LabelCache.Share(value);
    } = ImmutableSortedDictionary<string, string>.Empty;

    public Owner Owner
    {
        get => rare.Owner;
        init => rare = value == Owner ? rare : rare with { Owner = value };
    }

    /// <summary>The HTTP or HTTPS URL of the instructions for responding to an alert. Empty if there is none.</summary>
    [JobField(Secrecy.Public, OnEdit.KeepArmed, SupportsFastPath = true, AffectsWhatRuns = false, MinStorageFormat = 3)]
    public string Runbook
    {
        get => rare.Runbook;
        init => rare = value == Runbook ? rare : rare with { Runbook = value };
    }

    /// <summary>When the job is due, including its time zone.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, SupportsFastPath = true, AffectsWhatRuns = false)]
    public required Schedule Schedule { get; init; }

    public required WorkSpec Work { get; init; }

    /// <summary>The values that a manual run prompts for.</summary>
    public ImmutableArray<JobInput> Inputs
    {
        get => rare.Inputs;
        init => rare = value.IsDefaultOrEmpty && Inputs.IsDefaultOrEmpty ? rare : rare with { Inputs = value };
    }

    /// <summary>The work as sent to executors, with the input defaults applied.</summary>
    public WorkSpec WorkToRun => Inputs.IsEmpty ? Work : InputRules.WithDefaults(Inputs, Work);

    /// <summary>The target used for node selection, narrowed to the nodes that have the job's crontab line or
    /// connector.</summary>
    public Target EffectiveTarget
    {
        get
        {
            if (Crontab is { } source)
                return Target with { AllowedNodes = source.Nodes };

            return Work is ConnectorWork ? ConnectorTag.AddTo(Target) : Target;
        }
    }

    /// <summary>Null unless a watched crontab defines the job. Its schedule then follows
    /// <see cref="Schedule.WithCronDaylightSaving"/>.</summary>
    public CrontabSource? Crontab { get; init; }

    /// <inheritdoc cref="CrontabSource.IsLocal"/>
    public bool IsLocal => Crontab is { IsLocal: true };

    public Target Target { get; init; } = Target.AnyOneNode;

    [JobField(Secrecy.Public, OnEdit.Rearm, SupportsFastPath = true)]
    public OverlapPolicy Overlap { get; init; } = OverlapPolicy.Allow;

    /// <summary>Due times within this period after the previous run ends are skipped. Zero disables it. It requires the
    /// overlap policy <c>skip</c>.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, MinStorageFormat = 3)]
    public TimeSpan Cooldown
    {
        get => rare.Cooldown;
        init => rare = value == Cooldown ? rare : rare with { Cooldown = value };
    }

    public MisfirePolicy Misfire { get; init; } = MisfirePolicy.Default;
    public RetryPolicy Retry { get; init; } = RetryPolicy.None;

    /// <summary>How long one attempt may run before it is stopped. Null for no limit.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, SupportsFastPath = true)]
    public TimeSpan? Timeout { get; init; }

    /// <summary>The delay between SIGTERM and SIGKILL when an attempt is stopped.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, SupportsFastPath = true)]
    public TimeSpan KillGrace { get; init; } = DefaultKillGrace;

    [JobField(Secrecy.Public, OnEdit.KeepArmed, SupportsFastPath = true)]
    public OnLost OnLost { get; init; } = OnLost.Mark;

    /// <summary>The job is paused after this many consecutive failed executions. Zero disables it.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, AffectsWhatRuns = false, MinStorageFormat = 3)]
    public int PauseAfterFailures { get; init; }

    /// <summary>Due times before this instant are ignored.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, SupportsFastPath = true, AffectsWhatRuns = false)]
    public DateTimeOffset? StartsAt
    {
        get => rare.StartsAt;
        init => rare = value == StartsAt ? rare : rare with { StartsAt = value };
    }

    /// <summary>Due times at or after this instant are ignored.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, SupportsFastPath = true, AffectsWhatRuns = false)]
    public DateTimeOffset? ExpiresAt
    {
        get => rare.ExpiresAt;
        init => rare = value == ExpiresAt ? rare : rare with { ExpiresAt = value };
    }

    /// <summary>Whether the job is deleted after its first successful execution.</summary>
    [JobField(Secrecy.Public, OnEdit.KeepArmed)]
    public bool Ephemeral { get; init; }

    public HistoryPolicy History
    {
        get;
        init => field = value.Share();
    } = HistoryPolicy.Default;

    /// <summary>Where the output of each attempt goes besides the history.</summary>
    public ImmutableArray<OutputCopy> CopyOutput
    {
        get => rare.CopyOutput;
        init => rare = value.IsDefaultOrEmpty && CopyOutput.IsDefaultOrEmpty ? rare : rare with { CopyOutput = value };
    }

    /// <summary>From -100 to 100. Under a concurrency limit, the job with the higher priority gets a slot
    /// first.</summary>
    [JobField(Secrecy.Public, OnEdit.KeepArmed, SupportsFastPath = true)]
    public int Priority { get; init; }

    public Expectations Expect
    {
        get => rare.Expect;
        init => rare = value == Expect ? rare : rare with { Expect = value };
    }

    public AlertOptions Alerts
    {
        get => rare.Alerts;
        init => rare = value == Alerts ? rare : rare with { Alerts = value };
    }

    /// <summary>Data from other schedulers that Dcron has no field for, keyed by scheduler name. Their clients can read
    /// it back, and it does not affect runs.</summary>
    [JobField(Secrecy.Secret, OnEdit.KeepArmed, SupportsFastPath = true)]
    public ImmutableSortedDictionary<string, string> Foreign
    {
        get => rare.Foreign;
        init => rare = ReferenceEquals(value, Foreign) ? rare : rare with { Foreign = value };
    }

    /// <summary>Whether <see cref="JitterPerNode"/> takes effect.</summary>
    public bool HasNodeOffsets => JitterPerNode && Jitter > TimeSpan.Zero && Target.Nodes != 1;

    /// <summary>The calendar exclusions, set by <see cref="BindCalendars"/>. They are not part of the definition, so
    /// they are neither compared nor stored.</summary>
    internal Exclusions? Exclusions { get; private init; }

    /// <summary>Returns the definition with its calendars resolved, so that its due times respect them.</summary>
    public JobDefinition BindCalendars(CalendarCatalogue known)
    {
        var applied = known.GetApplicable(this);
        if (Exclusions is null ? applied.IsEmpty : Exclusions.WasBuiltFor(this, applied))
            return this;
        return this with { Exclusions = applied.IsEmpty ? null : new Exclusions(this, applied) };
    }

    /// <summary>The calendars that apply. Empty until <see cref="BindCalendars"/> is called.</summary>
    public ImmutableArray<CalendarDefinition> AppliedCalendars => Exclusions?.Calendars ?? [];

    /// <summary>Why this node cannot interpret the job's schedule, calendars or deadline, or null if it can. Such a job
    /// has no due times.</summary>
    public string? WhyUninterpretable() =>
        Schedule.Fault
        ?? Exclusions?.Fault
        ?? (Expect.DoneBy is null ? null : TimeZones.GetStored(Expect.TimeZone ?? Schedule.TimeZone).Fault);

    /// <summary>Why the job's calendars skip a due time, or null if they do not.</summary>
    public string? WhyExcluded(DateTimeOffset due) => ExclusionAt(due).Reason;

    /// <summary>Why the job's calendars exclude an instant (null if they do not), and the earliest time at which that
    /// can change.</summary>
    public (string? Reason, DateTimeOffset Until) ExclusionAt(DateTimeOffset instant) =>
        Exclusions?.GetExclusionAt(instant) ?? (null, DateTimeOffset.MaxValue);

    /// <summary>The planned start for a due time, including jitter. Each attempt adds its
    /// <see cref="GetNodeStartDelay"/>.</summary>
    public DateTimeOffset GetPlannedStart(DateTimeOffset due)
    {
        if (HasNodeOffsets)
            return due;
        var seconds = Jitter.Ticks / TimeSpan.TicksPerSecond;
        // Use the upper half of the hash, because the lower half chooses the node.
        return seconds < 2
            ? due
            : due.AddSeconds((StableHash.Compute(ExecutionId.Scheduled(Name, due).ToString()) >> 32) % (ulong)seconds);
    }

    /// <summary>A node's delay after the start of a scheduled execution. It is the same for every due time, so each
    /// node keeps a regular interval.</summary>
    public TimeSpan GetNodeStartDelay(string node)
    {
        var seconds = Jitter.Ticks / TimeSpan.TicksPerSecond;
        return HasNodeOffsets && seconds > 1
            ? TimeSpan.FromSeconds((long)(StableHash.Compute($"{Name} {node}") % (ulong)seconds))
            : TimeSpan.Zero;
    }

    /// <summary>
    /// The first due time strictly after <paramref name="after"/>, within <see cref="StartsAt"/> and
    /// <see cref="ExpiresAt"/>. Due times that a calendar moves are returned at their new time. Those that it skips are
    /// still returned.
    /// </summary>
    public DateTimeOffset? NextDue(DateTimeOffset after)
    {
        if (WhyUninterpretable() is not null)
            return null;
        if (StartsAt is { } starts && after < starts)
            after = starts.AddTicks(-1);
        var next = Exclusions is null ? Schedule.GetNextDueTime(after) : Exclusions.NextDue(Schedule, after);
        return next is { } due && ExpiresAt is { } expires && due >= expires ? null : next;
    }

    /// <summary>Whether both definitions launch the same work at the same times, so that an edit need not revoke armed
    /// attempts.</summary>
    /// <remarks>Inputs affect a launch only through the default values in <see cref="WorkToRun"/>, so that property is
    /// compared.</remarks>
    public bool HasSameWorkAndTiming(JobDefinition other) =>
        JobFields.RearmingOnEdit.AreEqual(this with { Work = WorkToRun }, other with { Work = other.WorkToRun });

    /// <summary>Whether <see cref="NextDue"/> is the same for both. Calendars matter only if they postpone due times, and
    /// labels select the blackout calendars.</summary>
    internal bool HasSameDueTimes(JobDefinition other) =>
        Schedule.Equals(other.Schedule)
        && (StartsAt, ExpiresAt, OnExcluded) == (other.StartsAt, other.ExpiresAt, other.OnExcluded)
        && (
            OnExcluded == OnExcluded.Skip
            || (
                Calendars.SequenceEqual(other.Calendars)
                && IgnoreBlackouts == other.IgnoreBlackouts
                && Labels.SequenceEqual(other.Labels)
            )
        );

    public bool Equals(JobDefinition? other) => JobFields.All.AreEqual(this, other);

    public override int GetHashCode() => HashCode.Combine(Name, Schedule, Work);

    /// <summary>The fields that most jobs never set. Those jobs share one instance, to save memory.</summary>
    private sealed record RareFields
    {
        public static readonly RareFields None = new();

        public ImmutableArray<CalendarId> Calendars { get; init; } = [];
        public TimeSpan Jitter { get; init; } = TimeSpan.Zero;
        public Owner Owner { get; init; } = Owner.None;
        public string Runbook { get; init; } = "";
        public ImmutableArray<JobInput> Inputs { get; init; } = [];
        public TimeSpan Cooldown { get; init; }
        public DateTimeOffset? StartsAt { get; init; }
        public DateTimeOffset? ExpiresAt { get; init; }
        public ImmutableArray<OutputCopy> CopyOutput { get; init; } = [];
        public Expectations Expect { get; init; } = Expectations.None;
        public AlertOptions Alerts { get; init; } = AlertOptions.None;
        public ImmutableSortedDictionary<string, string> Foreign { get; init; } =
            ImmutableSortedDictionary<string, string>.Empty;
    }
}

/// <summary>The person or team responsible for a job.</summary>
[JobPart]
public sealed record Owner(
    [property: JobField(Secrecy.Public, OnEdit.KeepArmed, SupportsFastPath = true, AffectsWhatRuns = false)]
        string Name,
    [property: JobField(Secrecy.Public, OnEdit.KeepArmed, SupportsFastPath = true, AffectsWhatRuns = false)]
        string Email
)
{
    public static readonly Owner None = new("", "");
}

/// <summary>What happens when a job is due while one of its executions is unfinished.</summary>
public enum OverlapPolicy
{
    /// <summary>Run concurrently.</summary>
    Allow = 0,

    /// <summary>Skip the due time, with the reason recorded.</summary>
    Skip = 1,

    /// <summary>Wait for the unfinished execution. Waiting executions start in order of due time.</summary>
    Queue = 2,

    /// <summary>Stop the unfinished execution, and start once it has ended.</summary>
    Replace = 3,
}

/// <summary>How an attempt is handled when its node is lost.</summary>
public enum OnLost
{
    /// <summary>At most once: the outcome is Lost, and nothing runs again.</summary>
    Mark = 0,

    /// <summary>At least once: run it again, on another node if possible.</summary>
    Rerun = 1,
}

/// <summary>How a due time on an excluded day is handled. The values are a wire contract, so only append new
/// ones.</summary>
public enum OnExcluded
{
    /// <summary>It is skipped, with the reason recorded.</summary>
    Skip = 0,

    /// <summary>It moves to the same time of day on the next day that no calendar of the job excludes.</summary>
    Next = 1,
}

public enum CatchUp
{
    /// <summary>Skip every misfire.</summary>
    Skip = 0,

    /// <summary>Run once, for the latest misfire within the window; skip the others.</summary>
    Latest = 1,

    /// <summary>Run every misfire within the window, and skip older ones.</summary>
    All = 2,
}

/// <summary>How missed due times are handled. A due time that is late by less than <see cref="MisfireThreshold"/> is
/// not a misfire and always runs.</summary>
[JobPart]
public sealed record MisfirePolicy(
    [property: JobField(Secrecy.Public, OnEdit.KeepArmed, SupportsFastPath = true)] CatchUp Policy,
    [property: JobField(Secrecy.Public, OnEdit.KeepArmed, SupportsFastPath = true)] TimeSpan Window
)
{
    /// <summary>A due time that is missed by more than this is a misfire.</summary>
    public static readonly TimeSpan MisfireThreshold = TimeSpan.FromSeconds(60);

    /// <summary>At most this many misfires of one job are run in one catch-up; older ones are skipped with that
    /// reason.</summary>
    public const int MaxCatchUp = 1000;

    public static readonly MisfirePolicy Default = new(CatchUp.Latest, TimeSpan.FromHours(1));
}

/// <summary>Whether and when a failed or timed-out attempt is tried again.</summary>
/// <param name="Attempts">The maximum number of attempts, including the first. 1 disables retries.</param>
/// <param name="Delay">The delay before the second attempt.</param>
/// <param name="Backoff">The factor by which each further delay grows, at least 1.</param>
/// <param name="MaxDelay">The upper limit for any delay.</param>
[JobPart]
public sealed record RetryPolicy(
    [property: JobField(Secrecy.Public, OnEdit.KeepArmed, SupportsFastPath = true)] int Attempts,
    [property: JobField(Secrecy.Public, OnEdit.KeepArmed, SupportsFastPath = true)] TimeSpan Delay,
    [property: JobField(Secrecy.Public, OnEdit.KeepArmed, SupportsFastPath = true)] double Backoff,
    [property: JobField(Secrecy.Public, OnEdit.KeepArmed, SupportsFastPath = true)] TimeSpan MaxDelay
)
{
    public static readonly RetryPolicy None = new(1, TimeSpan.FromSeconds(10), 2.0, TimeSpan.FromHours(1));

    /// <summary>The fraction (0 to 1) by which each delay may vary, so that jobs that fail together do not retry
    /// together.</summary>
    [JobField(Secrecy.Public, OnEdit.KeepArmed, SupportsFastPath = true)]
    public double Jitter { get; init; }

    /// <summary>Whether to retry on another node if possible.</summary>
    [JobField(Secrecy.Public, OnEdit.KeepArmed, SupportsFastPath = true)]
    public bool OtherNode { get; init; }

    /// <summary>
    /// The delay after <paramref name="attempt"/> (1, 2, ...) failed, or null when that was the last.
    /// </summary>
    public TimeSpan? GetDelayAfterAttempt(int attempt)
    {
        if (attempt >= Attempts)
            return null;
        var seconds = Delay.TotalSeconds * Math.Pow(Backoff, attempt - 1);
        return seconds >= MaxDelay.TotalSeconds ? MaxDelay : TimeSpan.FromSeconds(seconds);
    }

    /// <summary>The delay after this attempt failed, with deterministic jitter. Null if it was the last
    /// attempt.</summary>
    public TimeSpan? GetDelayAfterAttempt(AttemptId attempt)
    {
        if (GetDelayAfterAttempt(attempt.Number) is not { } delay || Jitter <= 0)
            return GetDelayAfterAttempt(attempt.Number);
        var place = StableHash.Compute(attempt.ToString()) / (double)ulong.MaxValue;
        var jittered = delay * (1 + Jitter * (2 * place - 1));
        return jittered < MaxDelay ? jittered : MaxDelay;
    }
}

/// <summary>How much of a job's history is kept.</summary>
/// <param name="Keep">The maximum number of executions to keep.</param>
/// <param name="MaxAge">The maximum age of an execution, or null for no limit.</param>
[JobPart]
public sealed record HistoryPolicy(
    [property: JobField(Secrecy.Public, OnEdit.KeepArmed, SupportsFastPath = true)] int Keep,
    [property: JobField(Secrecy.Public, OnEdit.KeepArmed, SupportsFastPath = true)] TimeSpan? MaxAge
)
{
    public static readonly HistoryPolicy Default = new(1000, TimeSpan.FromDays(30));

    private static readonly HistoryPolicy?[] SharedByHash = new HistoryPolicy?[64];

    /// <summary>Whether the job sets <see cref="MaxAge"/> to the default's value, which makes it a strict limit. It
    /// needs no storage format, because releases that drop it treat every age as strict.</summary>
    [JobField(Secrecy.Public, OnEdit.KeepArmed, SupportsFastPath = true)]
    public bool IsDefaultAgeExplicit { get; init; }

    public bool HasDefaultAge => MaxAge == Default.MaxAge && !IsDefaultAgeExplicit;

    /// <summary>Returns an equal instance that other jobs use, if one is known, to save memory.</summary>
    internal HistoryPolicy Share()
    {
        ref var shared = ref SharedByHash[(uint)GetHashCode() % SharedByHash.Length];
        return shared is { } known && known == this ? known : shared = this;
    }
}
