using System.Threading.Channels;
using Dcron.Runners.Attempts;
using Dcron.Runners.Tests;

namespace Dcron.Actors.Tests.Executor;

/// <summary>A runner whose work runs until the test completes it.</summary>
internal sealed class ScriptedRunner(string kind = "shell") : IWorkRunner
{
    private readonly Channel<ScriptedRun> started = Channel.CreateUnbounded<ScriptedRun>();
    private int count;

    public string Kind => kind;

    public int StartedCount => Volatile.Read(ref count);

    public async ValueTask<RunEnd> RunAsync(Run run, CancellationToken stop)
    {
        var scripted = new ScriptedRun(run, stop);
        Interlocked.Increment(ref count);
        started.Writer.TryWrite(scripted);
        return await scripted.Completion;
    }

    public Task<ScriptedRun> WaitForStartAsync() =>
        started.Reader.ReadAsync().AsTask().WaitAsync(Patience, TimeProvider.System);
}

internal sealed class ScriptedRun
{
    private readonly TaskCompletionSource<RunEnd> ending = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public ScriptedRun(Run run, CancellationToken stop)
    {
        Run = run;
        IsStopped = () => stop.IsCancellationRequested;
        stop.Register(() => stopped.TrySetResult());
    }

    public Run Run { get; }

    public Func<bool> IsStopped { get; }

    public Task<RunEnd> Completion => ending.Task;

    public void Complete(RunEnd end) => ending.TrySetResult(end);

    public Task WaitForStopRequestAsync() => stopped.Task.WaitAsync(Patience, TimeProvider.System);
}
