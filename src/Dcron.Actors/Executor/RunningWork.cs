using System.Collections.Concurrent;
using Dcron.Actors.Executor.Copies;
using Dcron.Actors.Settings;
using Dcron.Actors.Telemetry;
using Dcron.Core.Executions;
using Dcron.Core.Work;
using Dcron.Runners;
using Dcron.Runners.Attempts;
using Dcron.Runners.Output;
using Dcron.Runners.Shell.Shim;

namespace Dcron.Actors.Executor;

/// <summary>The work that runs on this node now: starts it, stops what takes too long, and says how each ended.</summary>
/// <param name="began">Told the process of an attempt, on any thread.</param>
internal sealed class RunningWork(RunnerSet runners, OutputCopier copier, DcronSettings settings, ExecutionTraces? traces, TimeProvider clock,
    Action<WorkEnded> ended, Action<AttemptId, int> began)
{
    private const int MaxPast = 1000;

    private static readonly OutputBuffer NoOutput = new(capacity: 0);

    private readonly Dictionary<AttemptId, AttemptStop> running = [];
    // By timestamps, which no step of the clock moves.
    private readonly PriorityQueue<AttemptId, long> deadlines = new();

    public int Count => running.Count;

    /// <summary>What each has written so far; may be read by others.</summary>
    public ConcurrentDictionary<AttemptId, OutputBuffer> Outputs { get; init; } = [];

    public LineLog? Lines { get; init; }

    /// <summary>How long until the next attempt has run for as long as it may; null: none is limited.</summary>
    public TimeSpan? NextDeadline
    {
        get
        {
            while (deadlines.TryPeek(out var id, out var at))
            {
                if (running.TryGetValue(id, out var work) && work.Reason is null) return clock.GetElapsedTime(clock.GetTimestamp(), at);
                deadlines.Dequeue();
            }

            return null;
        }
    }

    /// <summary>Starts the work of an attempt. What is over at once is returned; else <c>ended</c> is called when it is, on any thread.</summary>
    public WorkEnded? Start(ArmedAttempt attempt, Handover? handover = null, CronLaunch? cron = null)
    {
        // A no-op ends at once: it needs no place among what runs, and nobody could stop it.
        if (attempt.Work is not NoopWork)
        {
            Begin(attempt, handover, cron, runners.RunAsync);
            return null;
        }

        var begun = runners.RunAsync(new Run(attempt, settings.NodeName, NoOutput, clock), CancellationToken.None);
        if (begun is { IsCompletedSuccessfully: true } && begun.Result is var end)
            return new WorkEnded(attempt, end.Outcome, end.ExitCode, end.Reason, clock.Now(), NoOutput);
        Begin(attempt, handover: null, cron: null, (_, _) => begun);
        return null;
    }

    /// <summary>Takes over a command that an earlier process started. Its shim keeps enforcing the timeout.</summary>
    public void Adopt(ArmedAttempt attempt, ShimCommand command) =>
        Follow(new Run(attempt, settings.NodeName, command.Output, clock), (run, stop) => new(command.WaitAsync(run, stop)));

    private void Begin(ArmedAttempt attempt, Handover? handover, CronLaunch? cron, Func<Run, CancellationToken, ValueTask<RunEnd>> perform)
    {
        var run = new Run(attempt, settings.NodeName, new OutputBuffer(settings.OutputLimit), clock, pid => began(attempt.Id, pid))
        {
            TraceParent = traces?.TraceParentOf(attempt.Id),
            Handover = handover,
            Cron = cron,
        };
        if (attempt.Timeout is { } timeout) deadlines.Enqueue(attempt.Id, clock.GetTimestamp() + (long)(timeout.TotalSeconds * clock.TimestampFrequency));
        Follow(run, perform);
    }

    private void Follow(Run run, Func<Run, CancellationToken, ValueTask<RunEnd>> perform)
    {
        var stop = new AttemptStop();
        running.Add(run.Attempt.Id, stop);
        Outputs[run.Attempt.Id] = run.Output;
        // A reload must not change the policy of an attempt that has started.
        var policy = runners.Rules.Allow;
        // A process or a request takes its time to start: on another thread it does not hold up whatever else is due.
        _ = Task.Run(async () =>
        {
            ResourceUsage? usage = null;
            var logging = Lines?.Begin(run);
            var end = stop.Explain(await perform(run with { Kill = stop.Killed, StopReason = () => stop.Reason, Used = used => usage = used }, stop.Requested));
            var over = new WorkEnded(run.Attempt, end.Outcome, end.ExitCode, end.Reason, end.At ?? clock.Now(), run.Output)
            {
                Usage = usage,
                Files = end.Files,
            };
            // The log is such a line's only destination.
            if (logging is not null) await logging(end);
            ended(logging is null ? await copier.CopyAsync(over, policy, stop.Killed) : over);
        });
    }

    /// <summary>Tells what has run for too long to stop.</summary>
    public void StopOverdue()
    {
        while (NextDeadline <= TimeSpan.Zero) running[deadlines.Dequeue()].TimeOut();
    }

    public void Stop(AttemptId id, Outcome outcome, string reason)
    {
        if (running.TryGetValue(id, out var work)) work.Request(outcome, reason);
    }

    /// <summary>The node stops, and none of this was to end.</summary>
    public void CutOffAll(Func<AttemptId, bool> except)
    {
        foreach (var (id, work) in running)
            if (!except(id)) work.Request(Outcome.Lost, CutOff.Reason(settings.NodeName));
    }

    /// <summary>What was told to stop has no more time, nor has what is done with its output.</summary>
    public void KillAll(Func<AttemptId, bool> except)
    {
        foreach (var (id, work) in running)
            if (!except(id)) work.Kill();
    }

    public void Forget(AttemptId id)
    {
        Outputs.TryRemove(id, out _);
        running.Remove(id);
        if (deadlines.Count > MaxPast && deadlines.Count > 4 * running.Count) ForgetPastDeadlines();
    }

    // Else what has a day and ends within a second would stay for that day.
    private void ForgetPastDeadlines()
    {
        var live = deadlines.UnorderedItems.Where(d => running.ContainsKey(d.Element)).ToList();
        deadlines.Clear();
        deadlines.EnqueueRange(live);
    }
}

/// <summary>The work of an attempt is over.</summary>
internal readonly record struct WorkEnded(ArmedAttempt Attempt, Outcome Outcome, int? ExitCode, string Reason, DateTimeOffset At, OutputBuffer Output)
{
    public ResourceUsage? Usage { get; init; }

    /// <inheritdoc cref="RunEnd.Files"/>
    public IReadOnlyList<OutputFileResult>? Files { get; init; }
}
