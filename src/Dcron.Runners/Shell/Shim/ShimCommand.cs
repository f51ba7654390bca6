using Dcron.Core.Nodes;
using Dcron.Runners.Attempts;
using Dcron.Runners.Output;
using Dcron.Runners.Platform;
using Dcron.Runners.Shell.Shim.Proto;

namespace Dcron.Runners.Shell.Shim;

/// <summary>A command in a shim, as the node sees it.</summary>
public sealed class ShimCommand
{
    private readonly TaskCompletionSource<(RunEnd End, ResourceUsage? Usage)> resultSource = new(
        TaskCreationOptions.RunContinuationsAsynchronously
    );
    private readonly Held commandInfo;

    internal ShimCommand(ShimConnection shim, AttemptId id, Held description, OutputBuffer output)
    {
        Shim = shim;
        Id = id;
        this.commandInfo = description;
        Output = output;
    }

    public AttemptId Id { get; }

    /// <summary>The executor process that started the command.</summary>
    public Incarnation OwnerIncarnation => Shim.OwnerIncarnation;

    public DateTimeOffset StartedAt => DateTimeOffset.FromUnixTimeMilliseconds(commandInfo.StartedAt);

    /// <inheritdoc cref="AdoptionInfo.EncodedAttempt"/>
    public ReadOnlyMemory<byte> EncodedAttempt => commandInfo.Context.Memory;

    /// <summary>A replica of the shim's buffer, with the same offsets.</summary>
    public OutputBuffer Output { get; }

    public bool HasEnded => resultSource.Task.IsCompleted;

    /// <inheritdoc cref="RunEnd.OutputFileResults"/>
    public IReadOnlyList<OutputFileResult>? OutputFileResults =>
        HasEnded ? resultSource.Task.Result.End.OutputFileResults : null;

    /// <summary>Null until the shim reports the process.</summary>
    public ProcessIdentity? Process { get; private set; }

    internal ShimConnection Shim { get; }

    internal ulong Key => commandInfo.Key;

    internal Action<int>? OnProcessStarted { get; init; }

    /// <summary>Waits for the result and forwards stop requests to the shim. Never completes after the node has
    /// detached.</summary>
    public async Task<RunEnd> WaitForResultAsync(Run run, CancellationToken stop)
    {
        using var stopping = stop.Register(() =>
        {
            var (outcome, reason) = run.GetStopReason?.Invoke() ?? new StopReason(Outcome.Cancelled, "stopped");
            var frame = new Frame
            {
                Stop = new()
                {
                    Key = Key,
                    Outcome = (int)outcome,
                    Reason = reason,
                },
            };
            Shim.Send(frame);
        });
        using var killing = run.KillToken.Register(() => Shim.Send(new Frame { Kill = Key }));
        var (end, usage) = await resultSource.Task;
        if (usage is not null)
            run.OnResourceUsage?.Invoke(usage);
        return end;
    }

    internal void SetStarted(ProcessIdentity process)
    {
        Process = process;
        OnProcessStarted?.Invoke(process.Pid);
    }

    internal void SetResult(RunEnd end, ResourceUsage? usage) => resultSource.TrySetResult((end, usage));
}
