using System.Collections.Immutable;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Rules;

namespace Dcron.Core.Night;

/// <param name="What">In a word or three, such as <c>timed out</c>.</param>
/// <param name="At">When; null: it is a state, and no event.</param>
public sealed record FailingJob(JobView Job, Fate Fate, string What, string Reason, DateTimeOffset? At);

/// <summary>How some jobs are now, by their latest runs: what a badge and the wall screen show.</summary>
/// <param name="Failing">Failures before what they kept from running, the latest first.</param>
public sealed record JobsHealth(int Total, int Paused, ImmutableArray<FailingJob> Failing)
{
    public int Well => Total - Paused - Failing.Length;

    /// <param name="nodes">Empty: they are not known, and nothing is said of them.</param>
    public static JobsHealth Of(IEnumerable<JobView> jobs, IReadOnlyCollection<NodeView> nodes, DateTimeOffset now)
    {
        var (total, paused, failing, availability) = (0, 0, new List<FailingJob>(), new NodeAvailability(nodes, now));
        foreach (var job in jobs)
        {
            total++;
            if (job is { Fault: null, Pause.By: not Runaway.By }) paused++;
            else if ((job.Fault ?? job.Pause?.Reason ?? availability.ProblemOf(job)) is { } why)
                failing.Add(Unreported.IsReason(why) ? new(job, Fate.Unknown, "unreported", why, null) : new(job, Fate.NeverRan, "cannot run", why, null));
            else if (OverlapStreak.Describe(job.Last) is { } streak) failing.Add(new(job, Fate.NeverRan, "overlapping", streak, job.Last[0].At));
            else if (job.Last.FirstOrDefault(Counts) is { Outcome: not Outcome.Succeeded } last) failing.Add(Of(job, last));
        }

        return new JobsHealth(total, paused, [.. failing.OrderBy(job => job.Fate).ThenByDescending(job => job.At)]);
    }

    // A kill, a single overlap and a manual run of another branch say nothing of whether the job works.
    private static bool Counts(LastOutcome last) =>
        last.Outcome != Outcome.Cancelled && !StoredReason.IsOverlap(last.Reason) && !StoredReason.IsOutsideRun(last.Reason);

    private static FailingJob Of(JobView job, LastOutcome last) => new(
        job,
        last.Outcome == Outcome.Skipped ? Fate.NeverRan : Fate.Failed,
        last.Outcome switch { Outcome.Skipped => "did not run", Outcome.TimedOut => "timed out", Outcome.Lost => "lost", _ => "failed" },
        last.Reason,
        last.At);
}
