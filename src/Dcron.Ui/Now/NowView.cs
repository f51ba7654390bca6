using System.Collections.Immutable;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;

namespace Dcron.Ui.Now;

/// <summary>What runs, what waits and what comes next, of some jobs: a page's worth of each, and how many there are.</summary>
/// <param name="Running">The longest first.</param>
/// <param name="Waiting">What should have started, the longest first.</param>
/// <param name="Next">The next due times, with each job once.</param>
/// <param name="NextTotal">Jobs that are due within <see cref="Ahead"/>.</param>
public sealed record NowView(
    ImmutableArray<AttemptNow> Running, int RunningTotal, ImmutableArray<AttemptNow> Waiting, int WaitingTotal, ImmutableArray<DueTogether> Next, int NextTotal)
{
    public const int MaxShown = 8;
    public static readonly TimeSpan Ahead = TimeSpan.FromHours(1);

    private static readonly AttemptState[] Waits = [AttemptState.Waiting, AttemptState.Unplaced, AttemptState.Queued];

    /// <param name="left">What still runs of deleted jobs.</param>
    public static NowView Of(IReadOnlyList<JobView> jobs, IEnumerable<ExecutionView> left, DateTimeOffset now)
    {
        var (running, waiting, next) = (new List<AttemptNow>(), new List<AttemptNow>(), new List<(DateTimeOffset Due, JobId Job)>());
        foreach (var job in jobs)
        {
            foreach (var due in job.Next)
            {
                if (due <= now) continue;
                next.Add((due, job.Definition.Name));
                break;
            }
        }

        foreach (var execution in jobs.SelectMany(job => job.Open).Concat(left))
            foreach (var attempt in execution.Attempts)
                if (attempt.State == AttemptState.Running) running.Add(new AttemptNow(execution.Id, attempt.Id, attempt.Since, ""));
                // One that is late has arrived on its node, and finds no room there.
                else if (Waits.Contains(attempt.State) || ExecutionViews.IsLate(attempt, now))
                    waiting.Add(new AttemptNow(execution.Id, attempt.Id, attempt.Since, attempt.Reason));

        var together = next.GroupBy(n => n.Due, n => n.Job).OrderBy(g => g.Key).Take(MaxShown).Select(g => new DueTogether(g.Key, [.. g.Take(DueTogether.MaxNamed)], g.Count()));
        return new NowView(First(running), running.Count, First(waiting), waiting.Count, [.. together], next.Count(one => one.Due <= now + Ahead));
    }

    private static ImmutableArray<AttemptNow> First(List<AttemptNow> attempts) =>
        [.. attempts.OrderBy(a => a.Since).ThenBy(a => a.Execution.Job).Take(MaxShown)];
}

/// <param name="Since">When it started; of one that waits, when it should have.</param>
/// <param name="Reason">Why it waits.</param>
public sealed record AttemptNow(ExecutionId Execution, AttemptId Attempt, DateTimeOffset Since, string Reason);

/// <param name="Jobs">The first few of them by name.</param>
public sealed record DueTogether(DateTimeOffset Due, ImmutableArray<JobId> Jobs, int Total)
{
    public const int MaxNamed = 3;
}
