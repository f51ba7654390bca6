using System.Collections.Concurrent;
using Dcron.Actors.Executor.Copies;
using Dcron.Actors.Settings;
using Dcron.Actors.Telemetry;
using Dcron.Core.Executions;
using Dcron.Core.Work;
using Dcron.Runners;
using Dcron.Runners.Attempts;
using Dcron.Runners.Output;

namespace Dcron.Actors.Executor;

/// <summary>The work that runs on this node now: starts it, stops what takes too long, and says how each ended.</summary>
/// <param name="began">Told the process of an attempt, on any thread.</param>
internal sealed class RunningWork(RunnerSet runners, OutputCopier copier, DcronSettings settings, ExecutionTraces? traces, TimeProvider clock,
    Action<WorkEnded> ended, Action<AttemptId, int> began)
{
    private const int MaxPast = 1000;

    private static readonly OutputBuffer NoOutput = new(capacity: 0);

    private readonly Dictionary<AttemptId, Work> running = [];
    // By timestamps, which no step of the clock moves.
    private readonly PriorityQueue<AttemptId, long> deadlines = new();

    public int Count => running.Count;

    /// <summary>What each has written so far; may be read by others.</summary>
    public ConcurrentDictionary<AttemptId, OutputBuffer> Outputs { get; } = [];

    /// <summary>How long until the next attempt has run for as long as it may; null: none is limited.</summary>
    public TimeSpan? NextDeadline
    {
        get
        {
            while (deadlines.TryPeek(out var id, out var at))
            {
                if (running.TryGetValue(id, out var work) && work.StopReason is null) return clock.GetElapsedTime(clock.GetTimestamp(), at);
                deadlines.Dequeue();
            }

            return null;
        }
    }

    /// <summary>Starts the work of an attempt. What is over at once is returned; else <c>ended</c> is called when it is, on any thread.</summary>
    public WorkEnded? Start(ArmedAttempt attempt)
    {
        // A no-op ends at once: it needs no place among what runs, and nobody could stop it.
        if (attempt.Work is not NoopWork)
        {
            Begin(attempt, begun: null);
            return null;
        }

        var begun = runners.RunAsync(new Run(attempt, settings.NodeName, NoOutput, clock), CancellationToken.None);
        if (begun is { IsCompletedSuccessfully: true } && begun.Result is var end)
            return new WorkEnded(attempt, end.Outcome, end.ExitCode, end.Reason, clock.Now(), NoOutput);
        Begin(attempt, begun);
        return null;
    }

    private void Begin(ArmedAttempt attempt, ValueTask<RunEnd>? begun)
    {
        var output = new OutputBuffer(settings.OutputLimit);
        var run = new Run(attempt, settings.NodeName, output, clock, pid => began(attempt.Id, pid))
        {
            TraceParent = traces?.TraceParentOf(attempt.Id),
        };
        var work = new Work();
        running.Add(attempt.Id, work);
        Outputs[attempt.Id] = output;
        if (attempt.Timeout is { } timeout) deadlines.Enqueue(attempt.Id, clock.GetTimestamp() + (long)(timeout.TotalSeconds * clock.TimestampFrequency));
        // A process or a request takes its time to start: on another thread it does not hold up whatever else is due.
        _ = Task.Run(async () =>
        {
            ResourceUsage? usage = null;
            var end = await (begun ?? runners.RunAsync(run with { Kill = work.Killed, Used = used => usage = used }, work.Stop));
            ended(await copier.CopyAsync(Ended(attempt, work, end, output) with { Usage = usage }, runners.Rules.Allow, work.Killed));
        });
    }

    /// <summary>Tells what has run for too long to stop.</summary>
    public void StopOverdue()
    {
        while (NextDeadline <= TimeSpan.Zero)
        {
            var id = deadlines.Dequeue();
            running[id].EndAs(Outcome.TimedOut, "it ran longer than its timeout");
        }
    }

    public void Cancel(AttemptId id, string reason)
    {
        if (running.TryGetValue(id, out var work)) work.EndAs(Outcome.Cancelled, reason);
    }

    /// <summary>The node stops, and none of this was to end.</summary>
    public void CutOffAll()
    {
        foreach (var work in running.Values) work.EndAs(Outcome.Lost, CutOff.Reason(settings.NodeName));
    }

    /// <summary>What was told to stop has no more time, nor has what is done with its output.</summary>
    public void KillAll()
    {
        foreach (var work in running.Values) work.Kill();
    }

    public void Forget(AttemptId id)
    {
        Outputs.TryRemove(id, out _);
        if (running.Remove(id, out var work)) work.Dispose();
        if (deadlines.Count > MaxPast && deadlines.Count > 4 * running.Count) ForgetPastDeadlines();
    }

    // Else what has a day and ends within a second would stay for that day.
    private void ForgetPastDeadlines()
    {
        var live = deadlines.UnorderedItems.Where(d => running.ContainsKey(d.Element)).ToList();
        deadlines.Clear();
        deadlines.EnqueueRange(live);
    }

    private WorkEnded Ended(ArmedAttempt attempt, Work work, RunEnd end, OutputBuffer output) =>
        // What succeeded although it was told to stop had ended before.
        work.StopReason is { } stopped && end.Outcome != Outcome.Succeeded
            ? new WorkEnded(attempt, stopped.Outcome, end.ExitCode, stopped.Text, clock.Now(), output)
            : new WorkEnded(attempt, end.Outcome, end.ExitCode, end.Reason, clock.Now(), output);

    private sealed class Work : IDisposable
    {
        private readonly CancellationTokenSource stop = new();
        private readonly CancellationTokenSource kill = new();
        private Reason? reason;

        public CancellationToken Stop => stop.Token;

        public CancellationToken Killed => kill.Token;

        public Reason? StopReason => Volatile.Read(ref reason);

        public void EndAs(Outcome outcome, string why)
        {
            if (Interlocked.CompareExchange(ref reason, new Reason(outcome, why), null) is null) stop.Cancel();
        }

        public void Kill() => kill.Cancel();

        public void Dispose()
        {
            stop.Dispose();
            kill.Dispose();
        }
    }

    private sealed record Reason(Outcome Outcome, string Text);
}

/// <summary>The work of an attempt is over.</summary>
internal readonly record struct WorkEnded(ArmedAttempt Attempt, Outcome Outcome, int? ExitCode, string Reason, DateTimeOffset At, OutputBuffer Output)
{
    public ResourceUsage? Usage { get; init; }
}
