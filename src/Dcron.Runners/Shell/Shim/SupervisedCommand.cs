using Dcron.Runners.Attempts;
using Dcron.Runners.Limits;
using Dcron.Runners.Output;
using Dcron.Runners.Platform;
using Dcron.Runners.Shell.Shim.Proto;

namespace Dcron.Runners.Shell.Shim;

/// <summary>A command in its shim, from the start request until the node releases its result. Callers must hold the
/// shim's lock to send updates.</summary>
internal sealed class SupervisedCommand(Start start, TimeProvider clock)
{
    private readonly Held commandInfo = start.Held;
    private readonly long startedAt = clock.GetTimestamp();
    private readonly long startRequestedAtMs = start.Stamp;
    private readonly OutputBuffer output = new(start.Held.OutputLimit);
    private readonly TimeSpan? timeout = start.HasTimeout ? TimeSpan.FromMilliseconds(start.Timeout) : null;
    private readonly FencingDeadlines? fencingDeadlines = start.HasFence ? new FencingDeadlines(start.Fence) : null;
    private volatile int pid;
    private bool hasReportedPid,
        isOutputDropped;
    private long reportedOutputOffset;

    public ulong Key => commandInfo.Key;

    /// <summary>False if no later node process will ask for the result.</summary>
    public bool IsAdoptable => commandInfo.Attempt.Length > 0;

    public AttemptStopController StopControl { get; } = new();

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
            end = await supervisor.RunAsync(StopControl.StopToken, StopControl.KillToken);
        }
        catch (Exception fault)
        {
            // One command's fault must not crash the shim and all its other commands.
            end = RunEnd.Failed($"the shim failed with {fault.GetType().Name}: {fault.Message}");
        }

        var explained = StopControl.ApplyStopReason(end);
        var at = clock.Now();
        if (supervisor is not null)
        {
            await supervisor.MailOutputAsync(explained, StopControl.KillToken);
            OutputClosed = supervisor.OutputClosed;
        }

        if (output.Files is { } files)
            explained = explained with { OutputFileResults = await files.CloseAsync(StopControl.KillToken) };
        return explained.ToProto(Key, at, usage);
    }

    /// <summary>Builds a result for a command whose report failed. The output is omitted, because it may be the
    /// cause.</summary>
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
            StopControl.StopForTimeout();
    }

    /// <param name="lastHeartbeatAt">Boot-clock time of the last heartbeat from a node that the scheduler considers
    /// alive.</param>
    public void EnforceFencingDeadlines(long lastHeartbeatAt, long now, string node)
    {
        var away = now - Math.Max(lastHeartbeatAt, startRequestedAtMs);
        if (away >= fencingDeadlines?.TerminateAfterMs)
            StopControl.RequestStop(
                Outcome.Lost,
                $"terminated because node {node} did not reach a scheduler within its return grace, and the job forbids overlap"
            );
        if (away >= fencingDeadlines?.KillAfterMs)
            StopControl.Kill();
    }

    public void SendFullState(ShimChannel node)
    {
        hasReportedPid = false;
        reportedOutputOffset = 0;
        node.Send(new Frame { Held = commandInfo });
        SendUpdates(node);
    }

    /// <summary>Sends the changes since the last report. Most commands end before their first report, so they send only
    /// one.</summary>
    public void SendUpdates(ShimChannel node)
    {
        if (Result is null && !hasReportedPid && pid != 0 && ProcessIdentity.Find(pid) is { } process)
        {
            hasReportedPid = true;
            var frame = new Frame
            {
                Began = new()
                {
                    Key = Key,
                    Pid = process.Pid,
                    Started = process.StartTicks,
                },
            };
            node.Send(frame);
        }

        foreach (var (offset, bytes) in isOutputDropped ? [] : output.GetChunksSince(reportedOutputOffset))
        {
            var frame = new Frame
            {
                Output = new()
                {
                    Key = Key,
                    Offset = offset,
                    Bytes = UnsafeByteOperations.UnsafeWrap(bytes),
                },
            };
            node.Send(frame);
            reportedOutputOffset = offset + bytes.Length;
        }

        if (Result is not null)
            node.Send(new Frame { Ended = Result });
    }
}
