using Akka.Actor;
using Akka.Event;
using Dcron.Actors.Protocol;

namespace Dcron.Application.Notifications;

/// <summary>Sends execution notifications without blocking the scheduler. Partitions report starts and results, and resend each result until this actor acknowledges it. Each execution has its own task, which sends the start before the result.</summary>
public sealed class NotifierActor(INotices notices) : UntypedActor
{
    private readonly Dictionary<ExecutionId, Task> started = [];
    private readonly HashSet<ExecutionId> ending = [];
    private readonly CancellationTokenSource life = new();
    private readonly ILoggingAdapter log = Context.GetLogger();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case ExecutionsStarted m:
                foreach (var id in m.Executions) _ = Start(id);
                break;
            case ExecutionsEnded m:
                foreach (var end in m.Executions.Where(end => ending.Add(end.Id))) End(end, Sender);
                break;
            case Told m:
                started.Remove(m.Execution);
                ending.Remove(m.Execution);
                m.Partition.Tell(new EndsTold([m.Execution]));
                break;
            default: Unhandled(message); break;
        }
    }

    protected override void PostStop()
    {
        life.Cancel();
        life.Dispose();
    }

    // A multi-node execution starts on each node, but is notified only once.
    private Task Start(ExecutionId id)
    {
        if (started.TryGetValue(id, out var begun)) return begun;
        var cancel = life.Token;
        return started[id] = Task.Run(() => notices.StartedAsync(id, cancel), cancel);
    }

    // Send the start first: it may be missing if the execution began under another scheduler.
    private void End(OwedEnd end, IActorRef partition)
    {
        var (start, cancel) = (Start(end.Id), life.Token);
        _ = Task.Run(async () =>
        {
            await start.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await notices.EndedAsync(end, cancel);
            return new Told(end.Id, partition);
        }, cancel).PipeTo(Self, Self, failure: e =>
        {
            if (e is not OperationCanceledException) log.Error(e, "Failed to send the completion notification for {0}", end.Id);
            return new Told(end.Id, partition);
        });
    }

    private sealed record Told(ExecutionId Execution, IActorRef Partition) : INoSerializationVerificationNeeded, IDeadLetterSuppression;
}
