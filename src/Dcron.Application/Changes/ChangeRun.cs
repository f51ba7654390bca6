using System.Collections.Immutable;
using Dcron.Core.Changes;

namespace Dcron.Application.Changes;

/// <summary>The steps of a change or of its undo, taken many at a time. It goes on when nobody looks, and one that is refused holds up no other.</summary>
public sealed class ChangeRun
{
    // Enough for the partitions to write whole batches.
    private const int AtATime = 256;

    private readonly ImmutableArray<ChangeStep> steps;
    private readonly StepResult?[] results;
    private volatile bool stopped;
    private int unanswered;

    internal ChangeRun(ImmutableArray<ChangeStep> steps, Func<ChangeStep, Task<StepResult>> take)
    {
        (this.steps, results) = (steps, new StepResult?[steps.Length]);
        Ended = Parallel.ForAsync(0, steps.Length, new ParallelOptions { MaxDegreeOfParallelism = AtATime }, async (i, _) =>
        {
            if (stopped) return;
            var result = results[i] = await take(steps[i]);
            // More than a takeover costs: without a scheduler each of the rest would wait for its deadline.
            if (result.Unanswered && Interlocked.Increment(ref unanswered) > AtATime) Stop();
        });
    }

    public Task Ended { get; }

    public int Count => steps.Length;

    /// <summary>Less than <see cref="Count"/> at the end, where it was stopped.</summary>
    public int Answered => results.Count(result => result is not null);

    public int Done => results.Count(IsDone);

    public IReadOnlyList<Remark> Refused =>
        [.. results.Select((result, i) => result?.Refusal is { } why ? new Remark(steps[i].Thing, why) : null).OfType<Remark>()];

    /// <summary>Nodes that did not confirm in time, and may still start what was handed out before.</summary>
    public IReadOnlyList<string> Unreached => [.. results.SelectMany(result => result?.Unreached ?? []).Distinct().Order(StringComparer.Ordinal)];

    /// <summary>What was changed, or may have been.</summary>
    internal IEnumerable<ChangeStep> Taken => results.Select(result => result?.Taken).OfType<ChangeStep>();

    internal IEnumerable<ChangeStep> NotDone => steps.Where((_, i) => !IsDone(results[i]));

    /// <summary>What is under way still gets its answer; the rest is not sent.</summary>
    public void Stop() => stopped = true;

    private static bool IsDone(StepResult? result) => result is { Refusal: null };
}
