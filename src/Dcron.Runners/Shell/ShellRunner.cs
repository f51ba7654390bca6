using System.Text;
using Dcron.Core.Work;
using Dcron.Runners.Attempts;
using Dcron.Runners.Limits;
using Dcron.Runners.Output;
using Dcron.Runners.Platform;

namespace Dcron.Runners.Shell;

/// <summary>
/// Runs a process in a session of its own. The attempt ends when the main process ends: what it left in the background is not waited
/// for and, unless the attempt was stopped, lives on as it would under cron.
/// </summary>
public sealed class ShellRunner : IWorkRunner
{
    /// <summary>
    /// How long output is still taken after the main process has ended, where something in the background keeps it open. What comes later
    /// is read and thrown away, so that whoever writes it lives on.
    /// </summary>
    public static readonly TimeSpan OutputGrace = TimeSpan.FromSeconds(1);

    /// <summary>How often memory is looked at.</summary>
    public static readonly TimeSpan MemoryInterval = TimeSpan.FromSeconds(1);

    // A timer of .NET takes about 49 days at most.
    private static readonly TimeSpan LongestGrace = TimeSpan.FromDays(40);

    private readonly NodeEnvironment environment = new(Environment.GetEnvironmentVariables());

    public string Kind => ShellWork.KindName;

    internal Unix Unix { get; init; } = Unix.Current;

    public async ValueTask<RunEnd> RunAsync(Run run, CancellationToken stop)
    {
        if (stop.IsCancellationRequested) return RunEnd.Failed("stopped before it was started");
        try
        {
            var launch = await BlockingCalls.SetUpAsync(run, () => Launch.Of((ShellWork)run.Attempt.Work, run, environment, Unix), stop);
            if (stop.IsCancellationRequested) return RunEnd.Failed("stopped before it was started");
            using var child = ChildProcess.Start(launch);
            run.Began?.Invoke(child.Pid);
            var limits = run.Rules.Limits;
            using var cgroup = Confine(child, limits);
            var end = await AttendAsync(child, launch, run, stop);
            if (stop.IsCancellationRequested && end.Outcome != Outcome.Succeeded) cgroup?.Kill();
            return end.Outcome == Outcome.Failed && (cgroup?.Reached ?? OutOfTime(await child.Exited, limits)) is { } limit
                ? end with { Reason = $"{end.Reason}: {limit}" }
                : end;
        }
        catch (CannotStartException fault)
        {
            return RunEnd.Failed($"not started: {fault.Message}");
        }
    }

    private static AttemptCgroup? Confine(ChildProcess child, AttemptLimits limits)
    {
        try
        {
            return limits.Cgroups?.Confine(child.Pid, limits);
        }
        catch (CannotStartException)
        {
            foreach (var unread in child.Output) unread.Dispose();
            throw;
        }
    }

    // A shell tells the signal that ended its command as a code.
    private static string? OutOfTime(ChildExit exit, AttemptLimits limits) =>
        limits.CpuSeconds > 0 && exit is { Signal: LibC.SigXCpu } or { Code: 128 + LibC.SigXCpu }
            ? $"it used up the {limits.CpuSeconds} s of {AttemptLimits.Section}.cpu-time"
            : null;

    private static async Task<RunEnd> AttendAsync(ChildProcess child, Launch launch, Run run, CancellationToken stop)
    {
        using var ended = new CancellationTokenSource();
        var pipes = child.Output.Select((stream, i) => new OutputPipe(stream, OutputOf(launch, run, isStderr: i > 0), run.Clock)).ToList();
        var watching = WatchMemoryAsync(child, launch.MemoryLimit, run.Clock, ended.Token);
        var feeding = child.Input is { } input ? FeedAsync(input, launch.Stdin!, ended.Token) : Task.CompletedTask;

        var stopped = await WaitAsync(child, run, stop);
        var exit = await child.Exited;
        if (exit.Usage is { } usage) run.Used?.Invoke(usage);
        await FinishReadingAsync(pipes, run.Clock);
        await ended.CancelAsync();
        await feeding;
        // What ended well just before it was to be killed has ended well.
        return await watching is { } overuse && exit.Code is not 0 ? RunEnd.Failed(overuse, exit.Code) : End(exit, stopped, launch, run.Output);
    }

    private static EncodedOutput OutputOf(Launch launch, Run run, bool isStderr) =>
        new(launch.OutputEncoding, launch.MarkStderr ? [] : [run.Output])
        {
            Lines = launch.MarkStderr ? new MarkedLines(run.Output, isStderr ? ShellWork.StderrMark : "") : null,
            Mask = run.Output.NewMask(),
            Console = launch.CodePage is { } codePage ? new ConsoleText(codePage) : null,
        };

    /// <summary>Kills all of it once it holds too much. Returns why; null: it did not have to.</summary>
    private static async Task<string?> WatchMemoryAsync(ChildProcess child, long? limit, TimeProvider clock, CancellationToken ended)
    {
        if (limit is not { } most) return null;
        using var timer = new PeriodicTimer(MemoryInterval, clock);
        try
        {
            while (await timer.WaitForNextTickAsync(ended))
            {
                if (child.Memory is not { } held || held <= most) continue;
                child.Kill();
                return $"killed: it held {held / (1 << 20)} MiB of memory, and its limit is {ByteSizeText.Format(most)}";
            }
        }
        catch (OperationCanceledException)
        {
            // It has ended within its limit.
        }

        return null;
    }

    /// <summary>Waits for the main process. Returns what was done to stop it; null: it ended by itself.</summary>
    private static async Task<string?> WaitAsync(ChildProcess child, Run run, CancellationToken stop)
    {
        await Task.WhenAny(child.Exited, WhenAsked(stop, out var registration));
        await registration.DisposeAsync();
        if (child.Exited.IsCompleted || !child.Terminate()) return null;

        var grace = run.Attempt.KillGrace < LongestGrace ? run.Attempt.KillGrace : LongestGrace;
        try
        {
            await child.Exited.WaitAsync(grace, run.Clock, run.Kill);
            return "when it was stopped";
        }
        catch (Exception late) when (late is TimeoutException or OperationCanceledException)
        {
            child.Kill();
            await child.Exited;
            return late is TimeoutException ? $"{grace.TotalSeconds:0.###} s after it was told to stop" : "since its node could not wait any longer";
        }
    }

    private static Task WhenAsked(CancellationToken stop, out CancellationTokenRegistration registration)
    {
        var asked = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        registration = stop.UnsafeRegister(static state => ((TaskCompletionSource)state!).TrySetResult(), asked);
        return asked.Task;
    }

    private static async Task FinishReadingAsync(List<OutputPipe> pipes, TimeProvider clock)
    {
        // Something in the background may keep the pipe open. The attempt has ended all the same.
        await Task.WhenAll(pipes.Select(p => p.Closed)).WaitAsync(OutputGrace, clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach (var pipe in pipes) pipe.Forget();
    }

    private static async Task FeedAsync(Stream to, string text, CancellationToken ended)
    {
        try
        {
            await to.WriteAsync(Encoding.UTF8.GetBytes(text), ended);
        }
        catch (Exception fault) when (fault is OperationCanceledException or IOException or ObjectDisposedException)
        {
            // It did not want (all of) its input. That is its right: `head -1` does it.
        }
        finally
        {
            await to.DisposeAsync();
        }
    }

    private static RunEnd End(ChildExit exit, string? stopped, Launch launch, OutputBuffer output)
    {
        if (stopped is not null) return RunEnd.Failed($"{(exit.Code is 0 ? "ended" : exit.Reason)} {stopped}", exit.Code);
        if (exit.Code is 0) return RunEnd.Succeeded(0);
        return launch.RunAsUser is { } user && RunAs.Failure(exit, output) is { } failure
            ? RunEnd.Failed($"not started as '{user}': {failure}")
            : RunEnd.Failed(exit.Reason, exit.Code);
    }
}
