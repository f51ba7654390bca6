using System.Collections.Immutable;
using Dcron.Core.Alerts;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Rules;

namespace Dcron.Core.Night;

/// <param name="What">In a word or three, such as <c>timed out</c>.</param>
/// <param name="At">When; null: it is a state, and no event.</param>
public sealed record FailingJob(JobView Job, Fate Fate, string What, string Reason, DateTimeOffset? At);

/// <summary>The one definition of a job's health, for the wallboard, badges, job pages and metrics.</summary>
/// <param name="Failing">Failures before what they kept from running, the latest first.</param>
public sealed record JobsHealth(int Total, int Paused, ImmutableArray<FailingJob> Failing)
{
    public int Well => Total - Paused - Failing.Length;

    public static JobsHealth Of(IEnumerable<JobView> jobs, JobBlockers blockers)
    {
        var (total, paused, failing) = (0, 0, new List<FailingJob>());
        foreach (var job in jobs)
        {
            total++;
            if (IsPausedOnPurpose(job)) paused++;
            else if (ProblemOf(job, blockers.Why(job)) is { } problem) failing.Add(problem);
        }

        return new JobsHealth(total, paused, [.. failing.OrderBy(job => job.Fate).ThenByDescending(job => job.At)]);
    }

    /// <summary>Such a job is neither healthy nor failing, whatever happened before the pause.</summary>
    public static bool IsPausedOnPurpose(JobView job) => job is { Fault: null, Pause.IsAutomatic: false };

    /// <param name="blocker">As from <see cref="JobBlockers.Why"/>.</param>
    /// <returns>Null: the job is healthy, or was paused on purpose.</returns>
    public static FailingJob? ProblemOf(JobView job, string? blocker)
    {
        if (IsPausedOnPurpose(job)) return null;
        if ((job.Fault ?? job.Pause?.Reason ?? blocker) is { } why)
            return Unreported.IsReason(why) ? new(job, Fate.Unknown, "unreported", why, null) : new(job, Fate.NeverRan, "cannot run", why, null);

        var byLastRun = ByLastRun(job);
        if (job.Alerts.IsEmpty) return byLastRun;

        // A failure explains a missed deadline, and a hung run explains the skips behind it.
        var (alert, kind) = job.Alerts.Select(alert => (alert, kind: AlertWords.KindOf(alert.Kind))).MinBy(one => Rank(one.kind));
        if (kind.IsSlaBreach() || byLastRun is null) return new(job, FateOf(kind), Describe(kind), alert.Cause, alert.At);

        // The alert is from the first failure of a series, but only it has the error from the output.
        return alert.Cause.StartsWith(StoredReason.Display(byLastRun.Reason) + ": ", StringComparison.Ordinal)
            ? byLastRun with { Reason = alert.Cause }
            : byLastRun;
    }

    // An alert follows a result by a second or two, and a scheduler of release 0.2.0 reports none.
    private static FailingJob? ByLastRun(JobView job)
    {
        if (OverlapStreak.Describe(job.Last) is { } streak) return new(job, Fate.NeverRan, "overlapping", streak, job.Last[0].At);
        if (job.Last.FirstOrDefault(Counts) is not { Outcome: not Outcome.Succeeded } last) return null;
        if (last.Outcome == Outcome.Skipped) return new(job, Fate.NeverRan, "did not run", last.Reason, last.At);
        if (job.ConsecutiveFailures < job.Definition.Alerts.AfterFailures) return null;
        return new(job, Fate.Failed, last.Outcome switch { Outcome.TimedOut => "timed out", Outcome.Lost => "lost", _ => "failed" }, last.Reason, last.At);
    }

    // A kill or an intended skip says nothing of whether the job works.
    private static bool Counts(LastOutcome last) => last.Outcome == Outcome.Succeeded || Setback.Of(last) is not null;

    private static int Rank(AlertKind kind) =>
        kind switch { AlertKind.Failed or AlertKind.Lost => 0, AlertKind.TooLong => 1, AlertKind.NoNode or AlertKind.Skipped => 2, _ => 3 };

    private static Fate FateOf(AlertKind kind) =>
        kind is AlertKind.NoNode or AlertKind.Skipped or AlertKind.Late or AlertKind.Paused ? Fate.NeverRan : Fate.Failed;

    private static string Describe(AlertKind kind) => kind switch
    {
        AlertKind.Lost => "lost",
        AlertKind.Paused => "cannot run",
        AlertKind.NoNode or AlertKind.Skipped => "did not run",
        AlertKind.Overdue => "missed deadline",
        AlertKind.Late => "missed start time",
        AlertKind.TooLong => "exceeded max duration",
        AlertKind.TooShort => "finished too quickly",
        _ => "failed",
    };
}
