using System.Collections.Immutable;
using Dcron.Actors.Projection;
using Dcron.Core.Executions;

namespace Dcron.Ui.Now;

/// <summary>What runs, what waits and what comes next, of all jobs: a page's worth of each, and how many there are.</summary>
/// <param name="Running">The longest first.</param>
/// <param name="Waiting">What should have started, the longest first.</param>
/// <param name="Next">Jobs due within <see cref="Ahead"/>, each once, those that are due together together.</param>
public sealed record NowView(
    ImmutableArray<AttemptNow> Running, int RunningTotal, ImmutableArray<AttemptNow> Waiting, int WaitingTotal, ImmutableArray<DueTogether> Next, int NextTotal)
{
    /// <summary>How many attempts run on each node.</summary>
    public IReadOnlyDictionary<string, int> ByNode { get; init; } = ImmutableDictionary<string, int>.Empty;

    public const int MaxShown = 12;
    public static readonly TimeSpan Ahead = TimeSpan.FromHours(1);

    private static readonly AttemptState[] Waits = [AttemptState.Waiting, AttemptState.Unplaced, AttemptState.Queued];

    public static NowView Of(JobReadModel picture, DateTimeOffset now)
    {
        var (running, waiting, next) = (new List<AttemptNow>(), new List<AttemptNow>(), new List<(DateTimeOffset Due, JobId Job)>());
        foreach (var job in picture.Jobs)
        {
            foreach (var due in job.Next)
            {
                if (due <= now) continue;
                if (due <= now + Ahead) next.Add((due, job.Definition.Name));
                break;
            }
        }

        foreach (var execution in picture.Open)
            foreach (var attempt in execution.Attempts)
                if (attempt.State == AttemptState.Running) running.Add(new AttemptNow(execution.Id, attempt.Id, attempt.Since, ""));
                // One that is late has arrived on its node, and finds no room there.
                else if (Waits.Contains(attempt.State) || ExecutionViews.IsLate(attempt, now))
                    waiting.Add(new AttemptNow(execution.Id, attempt.Id, attempt.Since, attempt.Reason));

        var together = next.GroupBy(n => n.Due, n => n.Job).OrderBy(g => g.Key).Take(MaxShown).Select(g => new DueTogether(g.Key, [.. g.Take(DueTogether.MaxNamed)], g.Count()));
        return new NowView(First(running), running.Count, First(waiting), waiting.Count, [.. together], next.Count) { ByNode = running.CountBy(r => r.Attempt.Node).ToDictionary() };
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

/// <summary>A job that failed, by its latest failure.</summary>
/// <param name="Times">How often, of those that were looked at.</param>
public sealed record FailedJob(ExecutionView Last, int Times)
{
    /// <param name="failures">The latest first.</param>
    public static ImmutableArray<FailedJob> Of(IEnumerable<ExecutionView> failures) => [.. failures.GroupBy(f => f.Id.Job).Select(g => new FailedJob(g.First(), g.Count()))];
}
