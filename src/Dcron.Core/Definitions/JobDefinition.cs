using Dcron.Core.Connectors;
using Dcron.Core.Nodes;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Core.Definitions;

/// <summary>
/// The user-supplied definition of a job: its work, schedule, target and failure handling. It never holds runtime
/// state.
/// </summary>
public sealed partial record JobDefinition
{
    public static readonly TimeSpan DefaultKillGrace = TimeSpan.FromSeconds(10);

    [JobField(Secrecy.Public, OnEdit.Keep, FastPath = true)]
    public required JobId Name { get; init; }

    [JobField(Secrecy.Public, OnEdit.Keep, FastPath = true, AltersRuns = false)]
    public string Description { get; init; } = "";

    [JobField(Secrecy.Public, OnEdit.Keep, FastPath = true, AltersRuns = false)]
    public ImmutableSortedDictionary<string, string> Labels { get; init; } =
        ImmutableSortedDictionary<string, string>.Empty;

    public Owner Owner { get; init; } = Owner.None;

    /// <summary>The HTTP or HTTPS URL of the instructions for responding to an alert. Empty if there is none.</summary>
    [JobField(Secrecy.Public, OnEdit.Keep, FastPath = true, AltersRuns = false, Format = 3)]
    public string Runbook { get; init; } = "";

    /// <summary>When the job is due, including its time zone.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true, AltersRuns = false)]
    public required Schedule Schedule { get; init; }

    public required WorkSpec Work { get; init; }

    /// <summary>The values that a manual run prompts for.</summary>
    public ImmutableArray<JobInput> Inputs { get; init; } = [];

    /// <summary>The work as sent to executors, with the input defaults applied.</summary>
    public WorkSpec WorkToRun => Inputs.IsEmpty ? Work : InputRules.WithDefaults(Inputs, Work);

    /// <summary>
    /// The target used for node selection, narrowed to the nodes that have the job's crontab line or connector.
    /// </summary>
    public Target EffectiveTarget
    {
        get
        {
            if (Crontab is { } source)
                return Target with { AllowedNodes = source.Nodes };

            return Work is ConnectorWork ? ConnectorTag.AddTo(Target) : Target;
        }
    }

    /// <summary>
    /// Null unless a watched crontab defines the job. Its schedule then follows
    /// <see cref="Schedule.WithCronDaylightSaving"/>.
    /// </summary>
    public CrontabSource? Crontab { get; init; }

    /// <inheritdoc cref="CrontabSource.IsLocal"/>
    public bool IsLocal => Crontab is { IsLocal: true };

    public Target Target { get; init; } = Target.AnyOneNode;

    [JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true)]
    public OverlapPolicy Overlap { get; init; } = OverlapPolicy.Allow;

    /// <summary>
    /// Due times within this period after the previous run ends are skipped. Zero disables it. It requires the overlap
    /// policy <c>skip</c>.
    /// </summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, Format = 3)]
    public TimeSpan Cooldown { get; init; }

    public MisfirePolicy Misfire { get; init; } = MisfirePolicy.Default;
    public RetryPolicy Retry { get; init; } = RetryPolicy.None;

    /// <summary>How long one attempt may run before it is stopped. Null for no limit.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true)]
    public TimeSpan? Timeout { get; init; }

    /// <summary>The delay between SIGTERM and SIGKILL when an attempt is stopped.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true)]
    public TimeSpan KillGrace { get; init; } = DefaultKillGrace;

    [JobField(Secrecy.Public, OnEdit.Keep, FastPath = true)]
    public OnLost OnLost { get; init; } = OnLost.Mark;

    /// <summary>The job is paused after this many consecutive failed executions. Zero disables it.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, AltersRuns = false, Format = 3)]
    public int PauseAfterFailures { get; init; }

    /// <summary>Due times before this instant are ignored.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true, AltersRuns = false)]
    public DateTimeOffset? StartsAt { get; init; }

    /// <summary>Due times at or after this instant are ignored.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true, AltersRuns = false)]
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>Whether the job is deleted after its first successful execution.</summary>
    [JobField(Secrecy.Public, OnEdit.Keep)]
    public bool Ephemeral { get; init; }

    public HistoryPolicy History { get; init; } = HistoryPolicy.Default;

    /// <summary>Where the output of each attempt goes besides the history.</summary>
    public ImmutableArray<OutputCopy> CopyOutput { get; init; } = [];

    /// <summary>
    /// From -100 to 100. Under a concurrency limit, the job with the higher priority gets a slot first.
    /// </summary>
    [JobField(Secrecy.Public, OnEdit.Keep, FastPath = true)]
    public int Priority { get; init; }

    public Expectations Expect { get; init; } = Expectations.None;

    public AlertOptions Alerts { get; init; } = AlertOptions.None;

    /// <summary>
    /// Data from other schedulers that Dcron has no field for, keyed by scheduler name. Their clients can read it back,
    /// and it does not affect runs.
    /// </summary>
    [JobField(Secrecy.Secret, OnEdit.Keep, FastPath = true)]
    public ImmutableSortedDictionary<string, string> Foreign { get; init; } =
        ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>
    /// The first due time strictly after <paramref name="after"/>, within <see cref="StartsAt"/> and
    /// <see cref="ExpiresAt"/>. Due times that a calendar moves are returned at their new time. Those that it skips are
    /// still returned.
    /// </summary>
    public DateTimeOffset? NextDue(DateTimeOffset after)
    {
        if (StartsAt is { } starts && after < starts)
            after = starts.AddTicks(-1);
        var next = Exclusions is null ? Schedule.Next(after) : Exclusions.NextDue(Schedule, after);
        return next is { } due && ExpiresAt is { } expires && due >= expires ? null : next;
    }

    /// <summary>
    /// Whether both definitions launch the same work at the same times, so that an edit need not revoke armed attempts.
    /// </summary>
    /// <remarks>Inputs reach a launch only through <see cref="WorkToRun"/>.</remarks>
    public bool HasSameLaunches(JobDefinition other) =>
        JobFields.Rearming.AreEqual(this with { Work = WorkToRun }, other with { Work = other.WorkToRun });

    public bool Equals(JobDefinition? other) => JobFields.All.AreEqual(this, other);

    public override int GetHashCode() => HashCode.Combine(Name, Schedule, Work);
}

/// <summary>The person or team responsible for a job.</summary>
[JobPart]
public sealed record Owner(
    [property: JobField(Secrecy.Public, OnEdit.Keep, FastPath = true, AltersRuns = false)] string Name,
    [property: JobField(Secrecy.Public, OnEdit.Keep, FastPath = true, AltersRuns = false)] string Email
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

public enum CatchUp
{
    /// <summary>Skip every misfire.</summary>
    Skip = 0,

    /// <summary>Run once, for the latest misfire within the window; skip the others.</summary>
    Latest = 1,

    /// <summary>Run every misfire within the window, and skip older ones.</summary>
    All = 2,
}

/// <summary>
/// How missed due times are handled. A due time that is late by less than <see cref="Threshold"/> is not a misfire and
/// always runs.
/// </summary>
[JobPart]
public sealed record MisfirePolicy(
    [property: JobField(Secrecy.Public, OnEdit.Keep, FastPath = true)] CatchUp Policy,
    [property: JobField(Secrecy.Public, OnEdit.Keep, FastPath = true)] TimeSpan Window
)
{
    /// <summary>A due time that is missed by more than this is a misfire.</summary>
    public static readonly TimeSpan Threshold = TimeSpan.FromSeconds(60);

    /// <summary>
    /// At most this many misfires of one job are run in one catch-up; older ones are skipped with that reason.
    /// </summary>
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
    [property: JobField(Secrecy.Public, OnEdit.Keep, FastPath = true)] int Attempts,
    [property: JobField(Secrecy.Public, OnEdit.Keep, FastPath = true)] TimeSpan Delay,
    [property: JobField(Secrecy.Public, OnEdit.Keep, FastPath = true)] double Backoff,
    [property: JobField(Secrecy.Public, OnEdit.Keep, FastPath = true)] TimeSpan MaxDelay
)
{
    public static readonly RetryPolicy None = new(1, TimeSpan.FromSeconds(10), 2.0, TimeSpan.FromHours(1));

    /// <summary>
    /// The fraction (0 to 1) by which each delay may vary, so that jobs that fail together do not retry together.
    /// </summary>
    [JobField(Secrecy.Public, OnEdit.Keep, FastPath = true)]
    public double Jitter { get; init; }

    /// <summary>Whether to retry on another node if possible.</summary>
    [JobField(Secrecy.Public, OnEdit.Keep, FastPath = true)]
    public bool OtherNode { get; init; }

    /// <summary>
    /// The delay after <paramref name="attempt"/> (1, 2, ...) failed, or null when that was the last.
    /// </summary>
    public TimeSpan? DelayAfter(int attempt)
    {
        if (attempt >= Attempts)
            return null;
        var seconds = Delay.TotalSeconds * Math.Pow(Backoff, attempt - 1);
        return seconds >= MaxDelay.TotalSeconds ? MaxDelay : TimeSpan.FromSeconds(seconds);
    }

    /// <summary>
    /// The delay after this attempt failed, with deterministic jitter. Null if it was the last attempt.
    /// </summary>
    public TimeSpan? DelayAfter(AttemptId attempt)
    {
        if (DelayAfter(attempt.Number) is not { } delay || Jitter <= 0)
            return DelayAfter(attempt.Number);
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
    [property: JobField(Secrecy.Public, OnEdit.Keep, FastPath = true)] int Keep,
    [property: JobField(Secrecy.Public, OnEdit.Keep, FastPath = true)] TimeSpan? MaxAge
)
{
    public static readonly HistoryPolicy Default = new(1000, TimeSpan.FromDays(30));
}
