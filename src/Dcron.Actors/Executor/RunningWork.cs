using Dcron.Actors.Executor.Copies;
using Dcron.Actors.Settings;
using Dcron.Actors.Telemetry;
using Dcron.Runners.Attempts;

namespace Dcron.Actors.Executor;

/// <summary>Starts this node's attempts, enforces their timeouts and reports their results.</summary>
/// <param name="onProcessStarted">Called with an attempt's process id, on any thread.</param>
internal sealed class RunningWork(
    RunnerSet runners,
    OutputCopier copier,
    DcronSettings settings,
    ExecutionTraces? traces,
    TimeProvider clock,
    Action<WorkEnded> onWorkEnded,
    Action<AttemptId, int> onProcessStarted
)
{
    private const int MaxStaleDeadlines = 1000;

    private static readonly OutputBuffer NoOutput = new(capacity: 0);

    private readonly Dictionary<AttemptId, AttemptStopController> runningAttempts = [];

    // Monotonic timestamps, which clock adjustments do not affect.
    private readonly PriorityQueue<AttemptId, long> deadlines = new();

    public int Count => runningAttempts.Count;

    /// <summary>The output of each running attempt. Other actors may read it.</summary>
    public ConcurrentDictionary<AttemptId, OutputBuffer> OutputBuffers { get; init; } = [];

    public CrontabRunLogger? RunLogger { get; init; }

    /// <summary>Null if no running attempt has a timeout.</summary>
    public TimeSpan? TimeUntilNextTimeout
    {
        get
        {
            while (deadlines.TryPeek(out var id, out var at))
            {
                if (runningAttempts.TryGetValue(id, out var work) && work.Reason is null)
                    return clock.GetElapsedTime(clock.GetTimestamp(), at);
                deadlines.Dequeue();
            }

            return null;
        }
    }

    /// <summary>Starts an attempt. Returns its result if it finishes immediately. Otherwise the result callback is
    /// invoked later, on any thread.</summary>
    public WorkEnded? Start(ArmedAttempt attempt, AdoptionInfo? handover = null, CronLaunch? cron = null)
    {
        // A no-op ends immediately, so it needs no tracking and cannot be stopped.
        if (attempt.Work is not NoopWork)
        {
            Launch(attempt, handover, cron, runners.RunAsync);
            return null;
        }

        var begun = runners.RunAsync(new Run(attempt, settings.NodeName, NoOutput, clock), CancellationToken.None);
        if (begun is { IsCompletedSuccessfully: true } && begun.Result is var end)
            return new WorkEnded(attempt, end.Outcome, end.ExitCode, end.Reason, clock.Now(), NoOutput);
        Launch(attempt, handover: null, cron: null, (_, _) => begun);
        return null;
    }

    /// <summary>Takes over a command that an earlier process started. Its shim keeps enforcing the timeout.</summary>
    public void Adopt(ArmedAttempt attempt, ShimCommand command) =>
        RunInBackground(new Run(attempt, settings.NodeName, command.Output, clock), (run, stop) =>
            new(command.WaitForResultAsync(run, stop))
        );

    private void Launch(
        ArmedAttempt attempt,
        AdoptionInfo? handover,
        CronLaunch? cron,
        Func<Run, CancellationToken, ValueTask<RunEnd>> perform
    )
    {
        var output = new OutputBuffer(settings.OutputLimitBytes);
        var run = new Run(attempt, settings.NodeName, output, clock, pid => onProcessStarted(attempt.Id, pid))
        {
            TraceParent = traces?.GetTraceParent(attempt.Id),
            AdoptionInfo = handover,
            CronLaunch = cron,
        };
        if (attempt.Timeout is { } timeout)
        {
            var ticks = (long)(timeout.TotalSeconds * clock.TimestampFrequency);
            deadlines.Enqueue(attempt.Id, clock.GetTimestamp() + ticks);
        }
        RunInBackground(run, perform);
    }

    private void RunInBackground(Run run, Func<Run, CancellationToken, ValueTask<RunEnd>> perform)
    {
        var stop = new AttemptStopController();
        runningAttempts.Add(run.Attempt.Id, stop);
        OutputBuffers[run.Attempt.Id] = run.Output;
        // A reload must not change the policy of an attempt that has started.
        var policy = runners.Rules.Policy;
        // Starting a process or request is slow, so use another thread to avoid delaying other due attempts.
        _ = Task.Run(async () =>
        {
            ResourceUsage? usage = null;
            var logging = RunLogger?.BeginLoggingRun(run);
            var stoppable = run with
            {
                KillToken = stop.KillToken,
                GetStopReason = () => stop.Reason,
                OnResourceUsage = used => usage = used,
            };
            var end = stop.ApplyStopReason(await perform(stoppable, stop.StopToken));
            var endedAt = end.EndedAt ?? clock.Now();
            var over = new WorkEnded(run.Attempt, end.Outcome, end.ExitCode, end.Reason, endedAt, run.Output)
            {
                Usage = usage,
                OutputFiles = end.OutputFileResults,
            };
            // A crontab line whose output is logged live has no other output destination, so its output is not copied.
            if (logging is not null)
                await logging(end);
            onWorkEnded(logging is null ? await copier.CopyAsync(over, policy, stop.KillToken) : over);
        });
    }

    public void StopTimedOutAttempts()
    {
        while (TimeUntilNextTimeout <= TimeSpan.Zero)
            runningAttempts[deadlines.Dequeue()].StopForTimeout();
    }

    public void Stop(AttemptId id, Outcome outcome, string reason)
    {
        if (runningAttempts.TryGetValue(id, out var work))
            work.RequestStop(outcome, reason);
    }

    /// <summary>Stops the running attempts as lost, because the node is shutting down.</summary>
    public void StopAllAsLost(Func<AttemptId, bool> except)
    {
        foreach (var (id, work) in runningAttempts)
            if (!except(id))
                work.RequestStop(Outcome.Lost, CutOff.FormatReason(settings.NodeName));
    }

    /// <summary>Kills the running attempts immediately, and cancels their output copies.</summary>
    public void KillAll(Func<AttemptId, bool> except)
    {
        foreach (var (id, work) in runningAttempts)
            if (!except(id))
                work.Kill();
    }

    public void RemoveAttempt(AttemptId id)
    {
        OutputBuffers.TryRemove(id, out _);
        runningAttempts.Remove(id);
        if (deadlines.Count > MaxStaleDeadlines && deadlines.Count > 4 * runningAttempts.Count)
            PruneDeadlines();
    }

    // Without pruning, a one-day timeout would stay queued for a day after its attempt ended.
    private void PruneDeadlines()
    {
        var live = deadlines.UnorderedItems.Where(d => runningAttempts.ContainsKey(d.Element)).ToList();
        deadlines.Clear();
        deadlines.EnqueueRange(live);
    }
}

/// <summary>The result of an attempt's work.</summary>
internal readonly record struct WorkEnded(
    ArmedAttempt Attempt,
    Outcome Outcome,
    int? ExitCode,
    string Reason,
    DateTimeOffset EndedAt,
    OutputBuffer Output
)
{
    public ResourceUsage? Usage { get; init; }

    /// <inheritdoc cref="RunEnd.OutputFileResults"/>
    public IReadOnlyList<OutputFileResult>? OutputFiles { get; init; }
}
