using Dcron.Runners.Attempts;
using Dcron.Runners.Limits;
using Dcron.Runners.Output;
using Dcron.Runners.Platform;
using Dcron.Runners.Shell.Shim.Proto;
using Google.Protobuf;

namespace Dcron.Runners.Shell.Shim;

/// <summary>A command in its shim, from the start request until the node releases its result. Callers must hold the
/// shim's lock to send updates.</summary>
internal sealed class HeldCommand
{
    private readonly TimeProvider clock;
    private readonly OutputBuffer output;
    private readonly Held description;
    private readonly long startedAt,
        orderedAt;
    private readonly TimeSpan? timeout;
    private readonly Fence? fence;
    private volatile int pid;
    private bool hasReportedPid,
        isOutputDropped;
    private long reportedOutput;

    public HeldCommand(Start start, TimeProvider clock)
    {
        this.clock = clock;
        description = start.Held;
        startedAt = clock.GetTimestamp();
        orderedAt = start.Stamp;
        output = new OutputBuffer(description.OutputLimit);
        timeout = start.HasTimeout ? TimeSpan.FromMilliseconds(start.Timeout) : null;
        fence = start.HasFence ? new Fence(start.Fence) : null;
    }

    public ulong Key => description.Key;

    /// <summary>False if no later node process will ask for the result.</summary>
    public bool IsAdoptable => description.Attempt.Length > 0;

    public AttemptStop Stop { get; } = new();

    /// <summary>Null while the command is running.</summary>
    public Ended? Result { get; set; }

    /// <summary>Once the command has ended, completes when its leftover processes close the output.</summary>
    public Task OutputClosed { get; private set; } = Task.CompletedTask;

    public async Task<Ended> RunAsync(Start start, Func<string, Cgroups> cgroupsIn)
    {
        ResourceUsage? usage = null;
        Supervisor? supervisor = null;
        RunEnd end;
        try
        {
            supervisor = new Supervisor(start.ToCommand(cgroupsIn), output, clock)
            {
                OnProcessStarted = its => pid = its,
                OnResourceUsage = used => usage = used,
            };
            end = await supervisor.RunAsync(Stop.Requested, Stop.Killed);
        }
        catch (Exception fault)
        {
            // One command's fault must not crash the shim and all its other commands.
            end = RunEnd.Failed($"the shim failed with {fault.GetType().Name}: {fault.Message}");
        }

        var explained = Stop.ApplyStopReason(end);
        var at = clock.Now();
        if (supervisor is not null)
        {
            await supervisor.MailAsync(explained, Stop.Killed);
            OutputClosed = supervisor.OutputClosed;
        }

        if (output.Files is { } files)
            explained = explained with { Files = await files.CloseAsync(Stop.Killed) };
        return explained.ToProto(Key, at, usage);
    }

    /// <summary>
    /// Builds a result for a command whose report failed. The output is omitted, because it may be the cause.
    /// </summary>
    public Ended CreateFallbackResult(Exception fault)
    {
        isOutputDropped = true;
        var ended = Result ?? new RunEnd(Outcome.Lost, null, "").ToProto(Key, clock.Now(), null);
        ended.Reason = $"the shim failed with {fault.GetType().Name} while it reported the result: {fault.Message}";
        return ended;
    }

    public void EnforceTimeout()
    {
        if (clock.GetElapsedTime(startedAt) >= timeout)
            Stop.TimeOut();
    }

    /// <param name="lastHeartbeatAt">Boot-clock time of the last heartbeat from a node that the scheduler considers
    /// alive.</param>
    public void EnforceFence(long lastHeartbeatAt, long now, string node)
    {
        var away = now - Math.Max(lastHeartbeatAt, orderedAt);
        if (away >= fence?.TerminateAfter)
            Stop.Request(
                Outcome.Lost,
                $"terminated because node {node} did not reach a scheduler within its return grace, and the job forbids overlap"
            );
        if (away >= fence?.KillAfter)
            Stop.Kill();
    }

    public void SendFullState(ShimChannel node)
    {
        hasReportedPid = false;
        reportedOutput = 0;
        node.Send(new Frame { Held = description });
        Report(node);
    }

    /// <summary>
    /// Sends the changes since the last report. Most commands end before their first report, so they send only one.
    /// </summary>
    public void Report(ShimChannel node)
    {
        if (Result is null && !hasReportedPid && pid != 0 && ProcessIdentity.Find(pid) is { } process)
        {
            hasReportedPid = true;
            node.Send(
                new Frame
                {
                    Began = new()
                    {
                        Key = Key,
                        Pid = process.Pid,
                        Started = process.Started,
                    },
                }
            );
        }

        foreach (var (offset, bytes) in isOutputDropped ? [] : output.GetChunksSince(reportedOutput))
        {
            node.Send(
                new Frame
                {
                    Output = new()
                    {
                        Key = Key,
                        Offset = offset,
                        Bytes = UnsafeByteOperations.UnsafeWrap(bytes),
                    },
                }
            );
            reportedOutput = offset + bytes.Length;
        }

        if (Result is not null)
            node.Send(new Frame { Ended = Result });
    }
}
