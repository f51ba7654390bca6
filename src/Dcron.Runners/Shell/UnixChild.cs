using System.IO.Pipes;
using System.Runtime.Versioning;
using Dcron.Core.Work;
using Dcron.Runners.Platform;

namespace Dcron.Runners.Shell;

/// <summary>
/// A process in a session, and so in a process group, of its own: the group can be signalled as a whole. Standard output and error are
/// one pipe, so what it writes stays in order, unless they are to be told apart.
/// </summary>
[UnsupportedOSPlatform("windows")]
internal sealed class UnixChild : ChildProcess
{
    private static readonly TimeSpan MinPollInterval = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan MaxPollInterval = TimeSpan.FromMilliseconds(200);

    private readonly Lock gate = new();
    private readonly TaskCompletionSource<ChildExit> exited = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly AnonymousPipeServerStream? input;
    private readonly Unix unix;
    private Stream output;
    private Stream? errors;
    private long mostHeld;
    private bool reaped;
    private bool isStopping;
    private bool isGrandchild;

    private UnixChild(int pid, Stream output, AnonymousPipeServerStream? input, Unix unix) =>
        (Pid, this.output, this.input, this.unix) = (pid, output, input, unix);

    /// <inheritdoc cref="Launch.SamplesMemory"/>
    public bool SamplesMemory { get; private init; }

    public override int Pid { get; }
    public override IReadOnlyList<Stream> Output => this.errors is null ? [this.output] : [this.output, this.errors];
    public override Stream? Input => this.input;
    public override Task<ChildExit> Exited => exited.Task;

    public override long? Memory => unix.HasProc ? Session.Memory(Pid) : null;

    public static new UnixChild Start(Launch launch)
    {
        Reaper.Prepare();
        AnonymousPipeServerStream? output = null, errors = null, input = null;
        try
        {
            output = new AnonymousPipeServerStream(PipeDirection.In);
            errors = launch.MarkStderr ? new AnonymousPipeServerStream(PipeDirection.In) : null;
            input = launch.Stdin is null ? null : new AnonymousPipeServerStream(PipeDirection.Out);
            var pid = Spawn(launch, output, errors, input);
            var child = new UnixChild(pid, output, input, launch.Unix) { errors = errors, SamplesMemory = launch.SamplesMemory };
            Reaper.Watch(child);
            if (child.Exited.IsCompleted) child.output = Drained(output);
            (output, errors, input) = (null, null, null);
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

    // The child's ends of the pipes are closed here at once, or their ends would never be seen.
    private static int Spawn(Launch launch, AnonymousPipeServerStream output, AnonymousPipeServerStream? errors, AnonymousPipeServerStream? input)
    {
        using var outputEnd = output.ClientSafePipeHandle;
        using var errorsEnd = errors?.ClientSafePipeHandle;
        using var inputEnd = input?.ClientSafePipeHandle;
        return PosixSpawn.Start(launch, outputEnd, errorsEnd, inputEnd);
    }

    // On busy cores most short commands have ended by now. Waiting for a pipe makes a socket of it, which was a sixth of the runner's CPU.
    private static Stream Drained(AnonymousPipeServerStream pipe)
    {
        var handle = (int)pipe.SafePipeHandle.DangerousGetHandle();
        if (!LibC.HasNoWriter(handle)) return pipe;
        var all = new MemoryStream();
        Span<byte> some = stackalloc byte[1024];
        while (LibC.read(handle, some, some.Length) is > 0 and var count) all.Write(some[..(int)count]);
        pipe.Dispose();
        all.Position = 0;
        return all;
    }

    /// <summary>Hands the streams over to a child of this process that leads its own session. Its end comes by <see cref="ReportEnd"/>.</summary>
    public UnixChild FollowChild(int pid)
    {
        var child = new UnixChild(pid, output, input, unix) { errors = errors, SamplesMemory = true, isGrandchild = true };
        Reaper.Watch(child);
        return child;
    }

    public void ReportEnd(ChildExit exit, Rusage? used)
    {
        lock (gate) (reaped, exit) = (true, exit with { Usage = used is { } known ? UsageOf(known) : null });
        Reaper.Collect(this);
        exited.TrySetResult(exit);
    }

    /// <summary>All of its processes were seen to hold so many bytes.</summary>
    public void Held(long bytes)
    {
        lock (gate) mostHeld = Math.Max(mostHeld, bytes);
    }

    public override bool Terminate()
    {
        lock (gate)
        {
            if (reaped || (isGrandchild ? ProcessStat.Of(Pid) is null : LibC.HasEnded(Pid))) return false;
            isStopping = true;
            Session.Signal(Pid, LibC.SigTerm, unix);
            Session.Signal(Pid, unix.SigCont, unix); // one that is stopped would not hear it
            return true;
        }
    }

    // A shell dies of SIGTERM at once, while the script that it started is still cleaning up. No signal announces the end of a grandchild.
    public override async Task AllEndedAsync()
    {
        await Exited;
        for (var pause = MinPollInterval; IsStillStopping(); pause = pause * 2 < MaxPollInterval ? pause * 2 : MaxPollInterval)
            await Task.Delay(pause, TimeProvider.System);
    }

    public override void Kill()
    {
        lock (gate)
        {
            // No other process gets the session's number while its first process is not reaped, or another of its processes lives.
            if (!reaped || IsStillStopping()) Session.Signal(Pid, LibC.SigKill, unix);
            isStopping = false;
        }
    }

    private bool IsStillStopping()
    {
        lock (gate) return isStopping && Session.OutlivesLeader(Pid, unix);
    }

    /// <summary>Collects the exit code if there is one. As long as it is not collected, nobody else can get this group's id: so it is safe to signal.</summary>
    public bool TryReap()
    {
        ChildExit exit;
        lock (gate)
        {
            if (reaped || isGrandchild) return reaped;
            var answer = LibC.wait4(Pid, out var status, LibC.NoHang, out var used);
            if (answer == 0) return false;
            reaped = true;
            exit = answer == Pid ? ChildExit.OfStatus(status) with { Usage = UsageOf(used) } : ChildExit.Unknown;
        }

        exited.TrySetResult(exit);
        return true;
    }

    private ResourceUsage UsageOf(Rusage used) => new(used.Cpu, Math.Max(mostHeld, used.PeakOfChild(unix)) is > 0 and var peak ? peak : null);

    public override void Dispose()
    {
        Kill();
        this.input?.Dispose();
    }
}
