using System.ComponentModel;
using System.IO.Pipes;
using Dcron.Runners.Platform;

namespace Dcron.Runners.Shell.Windows;

/// <summary>A Windows process in a <see cref="JobObject"/>. Windows has no graceful termination, so terminating kills
/// it. <c>Process</c> is unsuitable because it cannot start a process suspended, and its pipes block two pool threads
/// for the whole run.</summary>
internal sealed class WindowsChild : ChildProcess
{
    private const int PipeBufferBytes = 64 * 1024;

    private readonly ProcessHandle process;
    private readonly JobObject jobObject;

    private WindowsChild(ProcessHandle process, int pid, JobObject job, Stream[] output, Stream? input)
    {
        this.process = process;
        Pid = pid;
        jobObject = job;
        Output = output;
        Input = input;
        Exited = WaitForExitAsync();
    }

    public override int Pid { get; }
    public override IReadOnlyList<Stream> Output { get; }
    public override Stream? Input { get; }
    public override Task<ChildExit> Exited { get; }

    public static new WindowsChild Start(Launch launch)
    {
        // The node's and the child's ends of the pipes for stdin and stdout. Stderr gets its own pipe only if its lines
        // must be marked.
        List<PipeStream> ours = [],
            theirs = [];
        try
        {
            for (var stream = 0; stream < (launch.MarkStderr ? 3 : 2); stream++)
                AddPipe(ours, theirs, isInput: stream == 0);
            if (launch.Stdin is null)
                ours[0].Dispose();
            var started = CreateSuspended(launch, [.. theirs.Select(pipe => pipe.SafePipeHandle.DangerousGetHandle())]);
            var child = AssignToJobObjectAndResume(started, [.. ours[1..]], launch.Stdin is null ? null : ours[0]);
            ours.Clear();
            return child;
        }
        catch (Exception fault)
            when (fault is Win32Exception or IOException or UnauthorizedAccessException or TimeoutException)
        {
            throw new CannotStartException(
                $"'{launch.Program}' could not be started: {fault.Message.Replace("%1", "it", StringComparison.Ordinal)}",
                fault
            );
        }
        finally
        {
            foreach (var pipe in ours.Concat(theirs))
                pipe.Dispose();
        }
    }

    public override bool Terminate()
    {
        if (process.WaitOne(0))
            return false;
        jobObject.Kill();
        return true;
    }

    public override void Kill() => Terminate();

    public override void Dispose()
    {
        Kill();
        Input?.Dispose();
        jobObject.Dispose();
        _ = Exited.ContinueWith(_ => process.Dispose(), TaskScheduler.Default);
    }

    // Only named pipes support asynchronous I/O. The pipe accepts one client, so connecting fails if another process
    // got there first.
    private static void AddPipe(List<PipeStream> ours, List<PipeStream> theirs, bool isInput)
    {
        var name = $"dcron-{Guid.NewGuid():N}";
        var here = isInput ? PipeDirection.Out : PipeDirection.In;
        var there = isInput ? PipeDirection.In : PipeDirection.Out;
        var server = new NamedPipeServerStream(
            name,
            here,
            1,
            PipeTransmissionMode.Byte,
            PipeOptions.Asynchronous | PipeOptions.CurrentUserOnly,
            PipeBufferBytes,
            PipeBufferBytes
        );
        ours.Add(server);
        var client = new NamedPipeClientStream(
            ".",
            name,
            there,
            PipeOptions.None,
            default,
            HandleInheritability.Inheritable
        );
        theirs.Add(client);
        client.Connect(timeout: 1);
        server.WaitForConnection();
    }

    private static unsafe Kernel32.ProcessInformation CreateSuspended(Launch launch, nint[] streams)
    {
        const uint suspended = 0x4,
            unicodeEnvironment = 0x400,
            withAttributes = 0x80000,
            noWindow = 0x08000000;
        const int useStreams = 0x100,
            handleList = 0x20002,
            words = 32;
        var (program, line) = WindowsCommand.BuildCommandLine(launch);
        var environment = string.Concat(
            launch.Environment.OrderBy(e => e.Key, StringComparer.OrdinalIgnoreCase).Select(e => $"{e.Key}={e.Value}\0")
        );
        var attributes = stackalloc nint[words];
        nint size = words * sizeof(nint);
        Kernel32.ThrowIfFailed(Kernel32.InitializeProcThreadAttributeList(attributes, 1, 0, ref size));
        fixed (nint* inherited = streams)
        {
            try
            {
                // Inherit only these handles. Otherwise the child would keep open the pipes of other jobs that start at
                // the same time.
                Kernel32.ThrowIfFailed(
                    Kernel32.UpdateProcThreadAttribute(
                        attributes,
                        0,
                        handleList,
                        inherited,
                        streams.Length * sizeof(nint),
                        0,
                        0
                    )
                );
                var startup = new Kernel32.StartupInfo
                {
                    Size = sizeof(Kernel32.StartupInfo),
                    Flags = useStreams,
                    Attributes = attributes,
                };
                startup.Input = streams[0];
                startup.Output = streams[1];
                startup.Errors = streams[^1];
                Kernel32.ThrowIfFailed(
                    Kernel32.CreateProcessW(
                        program,
                        $"{line}\0".ToCharArray(),
                        0,
                        0,
                        inheritHandles: 1,
                        suspended | unicodeEnvironment | withAttributes | noWindow,
                        environment,
                        launch.WorkingDirectory,
                        startup,
                        out var started
                    )
                );
                return started;
            }
            finally
            {
                Kernel32.DeleteProcThreadAttributeList(attributes);
            }
        }
    }

    private static WindowsChild AssignToJobObjectAndResume(
        Kernel32.ProcessInformation started,
        Stream[] output,
        Stream? input
    )
    {
        using var thread = new SafeWaitHandle(started.Thread, ownsHandle: true);
        var process = new ProcessHandle { SafeWaitHandle = new SafeWaitHandle(started.Process, ownsHandle: true) };
        JobObject? job = null;
        try
        {
            job = JobObject.CreateForProcess(process.SafeWaitHandle, started.Pid);
            return Kernel32.ResumeThread(thread) < 0
                ? throw new Win32Exception()
                : new WindowsChild(process, started.Pid, job, output, input);
        }
        catch (Win32Exception)
        {
            _ = Kernel32.TerminateProcess(process.SafeWaitHandle, JobObject.KilledExitCode);
            job?.Dispose();
            process.Dispose();
            throw;
        }
    }

    private async Task<ChildExit> WaitForExitAsync()
    {
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var waiting = ThreadPool.RegisterWaitForSingleObject(
            process,
            (_, _) => ended.SetResult(),
            null,
            Timeout.Infinite,
            executeOnlyOnce: true
        );
        await ended.Task;
        waiting.Unregister(null);
        return Kernel32.GetExitCodeProcess(process.SafeWaitHandle, out var code) == 0
            ? ChildExit.Unknown
            : new ChildExit(code, null);
    }

    private sealed class ProcessHandle : WaitHandle;
}
