using System.IO.Pipes;
using Dcron.Runners.Platform;

namespace Dcron.Runners.Shell;

/// <summary>A process in its own session and process group, so that the whole group can be signaled. Standard output
/// and error share one pipe, which preserves their order, unless stderr lines must be marked.</summary>
[UnsupportedOSPlatform("windows")]
internal sealed class UnixChild : ChildProcess
{
    private static readonly TimeSpan MinPollInterval = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan MaxPollInterval = TimeSpan.FromMilliseconds(200);

    private readonly Lock gate = new();
    private readonly TaskCompletionSource<ChildExit> exitSource = new(
        TaskCreationOptions.RunContinuationsAsynchronously
    );
    private readonly AnonymousPipeServerStream? input;
    private readonly Unix unix;
    private Stream output;
    private Stream? errorOutput;
    private long peakMemory;
    private bool isReaped;
    private bool isStopping;
    private bool isGrandchild;

    private UnixChild(int pid, Stream output, AnonymousPipeServerStream? input, Unix unix)
    {
        Pid = pid;
        this.output = output;
        this.input = input;
        this.unix = unix;
    }

    /// <inheritdoc cref="Launch.SamplesMemory"/>
    public bool SamplesMemory { get; private init; }

    public override int Pid { get; }
    public override IReadOnlyList<Stream> Output => errorOutput is null ? [output] : [output, errorOutput];
    public override Stream? Input => input;
    public override Task<ChildExit> Exited => exitSource.Task;

    public override long? MemoryBytes => unix.HasProcFileSystem ? Session.GetCachedMemory(Pid) : null;

    public static new UnixChild Start(Launch launch)
    {
        Reaper.EnsureInitialized();
        AnonymousPipeServerStream? output = null,
            errors = null,
            input = null;
        try
        {
            output = new AnonymousPipeServerStream(PipeDirection.In);
            errors = launch.MarkStderr ? new AnonymousPipeServerStream(PipeDirection.In) : null;
            input = launch.Stdin is null ? null : new AnonymousPipeServerStream(PipeDirection.Out);
            var pid = Spawn(launch, output, errors, input);
            var child = new UnixChild(pid, output, input, launch.UnixPlatform)
            {
                errorOutput = errors,
                SamplesMemory = launch.SamplesMemory,
            };
            Reaper.RegisterChild(child);
            if (child.Exited.IsCompleted)
                child.output = DrainIfClosed(output);
            output = null;
            errors = null;
            input = null;
            return child;
        }
        catch (IOException fault)
        {
            throw new CannotStartException($"the node could not make a pipe: {fault.Message}", fault);
        }
        finally
        {
            output?.Dispose();
            errors?.Dispose();
            input?.Dispose();
        }
    }

    // Closes the child's ends of the pipes immediately. Otherwise the reader would never see end of stream.
    private static int Spawn(
        Launch launch,
        AnonymousPipeServerStream output,
        AnonymousPipeServerStream? errors,
        AnonymousPipeServerStream? input
    )
    {
        using var outputEnd = output.ClientSafePipeHandle;
        using var errorsEnd = errors?.ClientSafePipeHandle;
        using var inputEnd = input?.ClientSafePipeHandle;
        return PosixSpawn.Start(launch, outputEnd, errorsEnd, inputEnd);
    }

    // On a busy machine, most short commands have already exited. Reading synchronously avoids wrapping the pipe in a
    // socket, which costs a sixth of the runner's CPU.
    private static Stream DrainIfClosed(AnonymousPipeServerStream pipe)
    {
        var handle = (int)pipe.SafePipeHandle.DangerousGetHandle();
        if (!LibC.HasNoWriter(handle))
            return pipe;
        var all = new MemoryStream();
        Span<byte> some = stackalloc byte[1024];
        while (LibC.read(handle, some, some.Length) is > 0 and var count)
            all.Write(some[..(int)count]);
        pipe.Dispose();
        all.Position = 0;
        return all;
    }

    /// <summary>Transfers the streams to a child of this process that leads its own session. Its exit must be reported
    /// through <see cref="ReportExit"/>.</summary>
    public UnixChild TrackGrandchild(int pid)
    {
        var child = new UnixChild(pid, output, input, unix)
        {
            errorOutput = errorOutput,
            SamplesMemory = true,
            isGrandchild = true,
        };
        Reaper.RegisterChild(child);
        return child;
    }

    public void ReportExit(ChildExit exit, Rusage? used)
    {
        lock (gate)
        {
            isReaped = true;
            exit = exit with { Usage = used is { } known ? ToResourceUsage(known) : null };
        }
        Reaper.TryReapAndUnregister(this);
        exitSource.TrySetResult(exit);
    }

    public void RecordMemorySample(long bytes)
    {
        lock (gate)
            peakMemory = Math.Max(peakMemory, bytes);
    }

    public override bool Terminate()
    {
        lock (gate)
        {
            if (isReaped || (isGrandchild ? ProcessStat.Find(Pid) is null : LibC.HasChildExited(Pid)))
                return false;
            isStopping = true;
            Session.Signal(Pid, LibC.SigTerm, unix);
            Session.Signal(Pid, unix.SigCont, unix); // a suspended process would not handle SIGTERM
            return true;
        }
    }

    // Polls, because no signal reports a grandchild's exit. A shell dies of SIGTERM immediately while its script may
    // still be cleaning up.
    public override async Task WaitForTreeExitAsync()
    {
        await Exited;
        for (
            var pause = MinPollInterval;
            IsWaitingForSessionExit();
            pause = pause * 2 < MaxPollInterval ? pause * 2 : MaxPollInterval
        )
            await Task.Delay(pause, TimeProvider.System);
    }

    public override void Kill()
    {
        lock (gate)
        {
            // The session id cannot be reused while its leader is unreaped or any of its processes is alive.
            if (!isReaped || IsWaitingForSessionExit())
                Session.Signal(Pid, LibC.SigKill, unix);
            isStopping = false;
        }
    }

    private bool IsWaitingForSessionExit()
    {
        lock (gate)
            return isStopping && Session.HasProcessesAfterLeaderExit(Pid, unix);
    }

    /// <summary>Reaps the process if it has exited. Until then its group id cannot be reused, so signaling it is
    /// safe.</summary>
    public bool TryReap()
    {
        ChildExit exit;
        lock (gate)
        {
            if (isReaped || isGrandchild)
                return isReaped;
            var answer = LibC.wait4(Pid, out var status, LibC.NoHang, out var used);
            if (answer == 0)
                return false;
            isReaped = true;
            exit = ChildExit.Unknown;
            if (answer == Pid)
                exit = ChildExit.FromWaitStatus(status) with { Usage = ToResourceUsage(used) };
        }

        exitSource.TrySetResult(exit);
        return true;
    }

    private ResourceUsage ToResourceUsage(Rusage used) =>
        new(used.CpuTime, Math.Max(peakMemory, used.GetChildPeakMemory(unix)) is > 0 and var peak ? peak : null);

    public override void Dispose()
    {
        Kill();
        input?.Dispose();
    }
}
