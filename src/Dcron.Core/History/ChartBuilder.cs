using System.Runtime.InteropServices;
using Dcron.Core.Executions;

namespace Dcron.Core.History;

/// <summary>Aggregates executions into the steps of a <see cref="HistoryChart"/>. Stores add either precomputed counts
/// or single executions.</summary>
public sealed class ChartBuilder
{
    private readonly DateTimeOffset from;
    private readonly TimeSpan stepLength;
    private readonly Counts[] countsByStep;

    /// <param name="from">The start of the first step, on a whole second.</param>
    /// <param name="to">The last step ends at or after this time.</param>
    /// <param name="step">The length of a step, in whole seconds.</param>
    /// <exception cref="ArgumentException">There would be no step, or more than
    /// <see cref="HistoryChart.MaxSteps"/>.</exception>
    public ChartBuilder(DateTimeOffset from, DateTimeOffset to, TimeSpan step)
    {
        if (step < TimeSpan.FromSeconds(1) || step.Ticks % TimeSpan.TicksPerSecond != 0)
            throw new ArgumentException(
                $"The step must be a whole number of seconds, at least one, but is {step}.",
                nameof(step)
            );
        var count = to > from ? (to - from - TimeSpan.FromTicks(1)).Ticks / step.Ticks + 1 : 0;
        if (count is < 1 or > HistoryChart.MaxSteps)
            throw new ArgumentException(
                $"From {from:u} to {to:u} there are {count} steps of {step}: expected 1 to {HistoryChart.MaxSteps}.",
                nameof(to)
            );
        this.from = from;
        stepLength = step;
        countsByStep = [.. Enumerable.Range(0, (int)count).Select(_ => new Counts())];
    }

    /// <summary>The end of the last step.</summary>
    public DateTimeOffset End => from + (stepLength * countsByStep.Length);

    /// <summary>Counts executions of one step, numbered from 0.</summary>
    /// <param name="lateness">In milliseconds. Null for executions that did not start, and for backfills.</param>
    public void Add(int number, Outcome outcome, long? lateness, int count)
    {
        var to = countsByStep[number];
        CollectionsMarshal.GetValueRefOrAddDefault(to.CountByOutcome, outcome, out _) += count;
        if (lateness is { } late)
            CollectionsMarshal.GetValueRefOrAddDefault(to.CountByLatenessMs, RoundDownLateness(late), out _) += count;
    }

    /// <summary>Counts one execution, unless its due time is outside the chart.</summary>
    /// <param name="count">Pass -1 to subtract an execution that is counted elsewhere.</param>
    public void Add(RecordedExecution execution, int count = 1) => Add(ChartedExecution.From(execution), count);

    /// <inheritdoc cref="Add(RecordedExecution, int)"/>
    public void Add(ChartedExecution execution, int count = 1)
    {
        if (execution.Id.Due is var due && due >= from && due < End)
            Add((int)((due - from).Ticks / stepLength.Ticks), execution.Outcome, execution.LatenessMs, count);
    }

    public HistoryChart Build() => new(stepLength, [.. countsByStep.Select(BuildStep)]);

    private ChartStep BuildStep(Counts counts, int number)
    {
        var lateness = SummarizeLateness(KeepPositiveCounts(counts.CountByLatenessMs));
        return new(from + (stepLength * number), KeepPositiveCounts(counts.CountByOutcome), lateness);
    }

    private static ImmutableSortedDictionary<T, int> KeepPositiveCounts<T>(Dictionary<T, int> counts)
        where T : notnull => counts.Where(count => count.Value > 0).ToImmutableSortedDictionary();

    /// <summary>Keeps three significant digits, to bound the number of distinct values.</summary>
    private static long RoundDownLateness(long milliseconds)
    {
        if (milliseconds < 1_000)
            return milliseconds;
        var unit = 1L;
        while (unit < 10_000 && milliseconds >= 1_000 * unit)
            unit *= 10;
        return milliseconds / unit * unit;
    }

    private static ChartLateness? SummarizeLateness(ImmutableSortedDictionary<long, int> lateness)
    {
        if (lateness.Count == 0)
            return null;
        var total = lateness.Values.Sum(count => (long)count);
        var max = TimeSpan.FromMilliseconds(lateness.Keys.Last());
        return new ChartLateness(ValueAtRank((total + 1) / 2), ValueAtRank(((total * 99) + 99) / 100), max);

        TimeSpan ValueAtRank(long rank)
        {
            foreach (var (milliseconds, count) in lateness)
                if ((rank -= count) <= 0)
                    return TimeSpan.FromMilliseconds(milliseconds);
            throw new InvalidOperationException("The rank is beyond the last one.");
        }
    }

    private sealed class Counts
    {
        public Dictionary<Outcome, int> CountByOutcome { get; } = [];

        public Dictionary<long, int> CountByLatenessMs { get; } = [];
    }
}

/// <summary>What a chart counts of an execution.</summary>
public readonly record struct ChartedExecution(ExecutionId Id, Outcome Outcome, long? LatenessMs)
{
    public static ChartedExecution From(RecordedExecution execution)
    {
        var late = execution.Attempts[0].Trigger == Trigger.Backfill ? null : Lateness.Compute(execution);
        return new(
            execution.Id,
            ExecutionViews.GetDecidingAttempt(execution).Result.Outcome,
            (long?)late?.TotalMilliseconds
        );
    }
}
