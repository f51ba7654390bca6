using Dcron.Core.Work;
using Dcron.Runners.Attempts;
using Dcron.Runners.Limits;
using Dcron.Runners.Output;
using Dcron.Runners.Platform;
using Dcron.Runners.Shell.Shim.Proto;
using Google.Protobuf;

namespace Dcron.Runners.Shell.Shim;

/// <summary>A command as its shim holds it, from the order to start until the node has settled its result. The shim's lock guards the reports.</summary>
internal sealed class HeldCommand
{
    private readonly TimeProvider clock;
    private readonly OutputBuffer output;
    private readonly Held description;
    private readonly long startedAt, orderedAt;
    private readonly TimeSpan? timeout;
    private readonly Fence? fence;
    private volatile int pid;
    private bool hasReportedPid, isGivenUp;
    private long reportedOutput;

    public HeldCommand(Start start, TimeProvider clock)
    {
        (this.clock, description, startedAt, orderedAt) = (clock, start.Held, clock.GetTimestamp(), start.Stamp);
        output = new OutputBuffer(description.OutputLimit);
        timeout = start.HasTimeout ? TimeSpan.FromMilliseconds(start.Timeout) : null;
        fence = start.HasFence ? new Fence(start.Fence) : null;
    }

    public ulong Key => description.Key;

    /// <summary>False: nobody will ask for its result a second time.</summary>
    public bool IsAdoptable => description.Attempt.Length > 0;

    public AttemptStop Stop { get; } = new();

    /// <summary>Null: it still runs.</summary>
    public Ended? Result { get; set; }

    /// <summary>Once it has ended: no process that it left behind can write to its output any more.</summary>
    public Task OutputClosed { get; private set; } = Task.CompletedTask;

    public async Task<Ended> RunAsync(Start start, Func<string, Cgroups> cgroupsIn)
    {
        ResourceUsage? usage = null;
        Supervisor? supervisor = null;
        RunEnd end;
        try
        {
            supervisor = new Supervisor(start.ToCommand(cgroupsIn), output, clock) { Began = its => pid = its, Used = used => usage = used };
            end = await supervisor.RunAsync(Stop.Requested, Stop.Killed);
        }
        catch (Exception fault)
        {
            // One command's fault must not end the shim, and with it all others.
            end = RunEnd.Failed($"the shim failed with {fault.GetType().Name}: {fault.Message}");
        }

        var (explained, at) = (Stop.Explain(end), clock.Now());
        if (supervisor is not null)
        {
            await supervisor.MailAsync(explained, Stop.Killed);
            OutputClosed = supervisor.OutputClosed;
        }

        if (output.Files is { } files) explained = explained with { Files = await files.CloseAsync(Stop.Killed) };
        return explained.ToProto(Key, at, usage);
    }

    /// <summary>The result of a command that has ended, but could not be reported. Its output is left out, since that may be the cause.</summary>
    public Ended GiveUp(Exception fault)
    {
        isGivenUp = true;
        var ended = Result ?? new RunEnd(Outcome.Lost, null, "").ToProto(Key, clock.Now(), null);
        ended.Reason = $"the shim failed with {fault.GetType().Name} while it reported the result: {fault.Message}";
        return ended;
    }

    public void EnforceTimeout()
    {
        if (clock.GetElapsedTime(startedAt) >= timeout) Stop.TimeOut();
    }

    /// <param name="heardAt">When a node that the scheduler counts on last showed that it lives, by the boot clock.</param>
    public void EnforceFence(long heardAt, long now, string node)
    {
        var away = now - Math.Max(heardAt, orderedAt);
        if (away >= fence?.TerminateAfter)
            Stop.Request(Outcome.Lost, $"terminated because node {node} did not reach a scheduler within its return grace, and the job forbids overlap");
        if (away >= fence?.KillAfter) Stop.Kill();
    }

    /// <summary>Tells a node that has just attached everything.</summary>
    public void Introduce(ShimChannel node)
    {
        (hasReportedPid, reportedOutput) = (false, 0);
        node.Send(new Frame { Held = description });
        Report(node);
    }

    /// <summary>Tells the node what is new. Most commands end before the first report, which then is the only one.</summary>
    public void Report(ShimChannel node)
    {
        if (Result is null && !hasReportedPid && pid != 0 && ProcessIdentity.Of(pid) is { } process)
        {
            hasReportedPid = true;
            node.Send(new Frame { Began = new() { Key = Key, Pid = process.Pid, Started = process.Started } });
        }

        foreach (var (offset, bytes) in isGivenUp ? [] : output.Since(reportedOutput))
        {
            node.Send(new Frame { Output = new() { Key = Key, Offset = offset, Bytes = UnsafeByteOperations.UnsafeWrap(bytes) } });
            reportedOutput = offset + bytes.Length;
        }

        if (Result is not null) node.Send(new Frame { Ended = Result });
    }
}
