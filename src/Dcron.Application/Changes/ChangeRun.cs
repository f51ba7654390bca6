namespace Dcron.Application.Changes;

/// <summary>Progress and results of steps that <see cref="BulkRunner"/> runs in the background. A rejected step does
/// not block the others.</summary>
public sealed class ChangeRun
{
    // This many concurrent steps are enough for the partitions to write whole batches.
    private const int MaxInFlight = 256;

    private readonly Func<int, string> getStepName;
    private readonly StepResult?[] results;
    private volatile bool isStopped;
    private int timeoutCount;

    internal ChangeRun(ImmutableArray<ChangeStep> steps, Func<ChangeStep, Task<StepResult>> execute)
        : this(
            steps.Length,
            i => steps[i].Subject,
            i => execute(steps[i]),
            i => steps[i] is ChangeStep.Calendar ? 0 : 1
        ) { }

    /// <param name="phaseOf">A step waits for all earlier steps if its phase differs from the previous step's.</param>
    internal ChangeRun(
        int count,
        Func<int, string> nameOf,
        Func<int, Task<StepResult>> execute,
        Func<int, int> phaseOf,
        int maxInFlight = MaxInFlight
    )
    {
        getStepName = nameOf;
        results = new StepResult?[count];
        Completion = Task.Run(async () =>
        {
            for (int from = 0, to = 1; from < count; to++)
            {
                if (to < count && phaseOf(to) == phaseOf(from))
                    continue;
                var first = from;
                await BulkRunner.RunAsync(to - from, maxInFlight, i => RunStepAsync(first + i));
                from = to;
            }
        });

        async Task RunStepAsync(int i)
        {
            if (isStopped)
                return;
            var result = results[i] = await execute(i);
            // One failover cannot cause this many timeouts, so there is no scheduler. Stop, or every remaining step
            // would time out too.
            if (result.HasTimedOut && Interlocked.Increment(ref timeoutCount) > MaxInFlight)
                Stop();
        }
    }

    internal static ChangeRun None { get; } = new([], _ => Task.FromResult(StepResult.Success));

    public Task Completion { get; }

    public bool IsStopped => isStopped;

    public int StepCount => results.Length;

    /// <summary>The number of steps with a result. Stays below <see cref="StepCount"/> if the run is stopped.</summary>
    public int CompletedCount => results.Count(result => result is not null);

    public int SucceededCount => Enumerable.Range(0, StepCount).Count(HasStepSucceeded);

    public IReadOnlyList<Remark> RejectedSteps => [.. results.Select(ToRejection).OfType<Remark>()];

    /// <summary>Nodes that did not confirm in time, and may still start attempts that were armed earlier.</summary>
    public IReadOnlyList<string> UnconfirmedNodes =>
        [.. results.SelectMany(result => result?.UnconfirmedNodes ?? []).Distinct().Order(StringComparer.Ordinal)];

    public ChangeProgress GetProgress()
    {
        // Read the completion flag before the results, so that a report that is marked as final includes every result.
        var isOver = Completion.IsCompleted;
        return new ChangeProgress("", StepCount)
        {
            IsOver = isOver,
            Answered = CompletedCount,
            Done = SucceededCount,
            Refused = [.. RejectedSteps],
            Unreached = [.. UnconfirmedNodes],
        };
    }

    /// <summary>Steps in flight still complete. The remaining ones are not sent.</summary>
    public void Stop() => isStopped = true;

    /// <summary>Starts a run that sends one command per item.</summary>
    internal static ChangeRun Start<T>(
        IReadOnlyList<T> items,
        Func<T, string> nameOf,
        Func<T, Task<JobReply>> send,
        int maxInFlight = MaxInFlight
    ) =>
        new(
            items.Count,
            i => nameOf(items[i]),
            i => StepResult.RunCatchingErrorsAsync(async () => StepResult.FromReply(await send(items[i]))),
            _ => 0,
            maxInFlight
        );

    internal bool HasStepSucceeded(int step) => results[step] is { RejectionReason: null };

    /// <summary>Cancellation stops the run.</summary>
    internal async Task WaitForCompletionAsync(CancellationToken cancel)
    {
        await using (cancel.Register(Stop))
            await Completion;
        cancel.ThrowIfCancellationRequested();
    }

    private Remark? ToRejection(StepResult? result, int step) =>
        result?.RejectionReason is { } why
            ? new Remark(getStepName(step), why) { IsPartial = result.IsPartiallyRejected }
            : null;
}
