using Akka.Event;

namespace Dcron.Application.Notifications;

/// <summary>Sends execution notifications without blocking the scheduler. Partitions report starts and results, and
/// resend each result until this actor acknowledges it. Each execution has its own task, which sends the start before
/// the result.</summary>
public sealed class NotifierActor(IExecutionNotifier notifier) : UntypedActor
{
    private readonly Dictionary<ExecutionId, Task> startNotificationTasks = [];
    private readonly HashSet<ExecutionId> pendingEndNotifications = [];
    private readonly CancellationTokenSource shutdownSource = new();
    private readonly ILoggingAdapter log = Context.GetLogger();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case ExecutionsStarted m:
                foreach (var id in m.Executions)
                    _ = NotifyStart(id);
                break;
            case ExecutionsEnded m:
                foreach (var end in m.Executions.Where(end => pendingEndNotifications.Add(end.Id)))
                    NotifyEnd(end, Sender);
                break;
            case NotificationFinished m:
                startNotificationTasks.Remove(m.Execution);
                pendingEndNotifications.Remove(m.Execution);
                m.Partition.Tell(new NotificationsSettled([m.Execution]));
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    protected override void PostStop()
    {
        shutdownSource.Cancel();
        shutdownSource.Dispose();
    }

    // A multi-node execution reports a start per node, but only one notification is sent.
    private Task NotifyStart(ExecutionId id)
    {
        if (startNotificationTasks.TryGetValue(id, out var begun))
            return begun;
        var cancel = shutdownSource.Token;
        return startNotificationTasks[id] = Task.Run(() => notifier.NotifyStartedAsync(id, cancel), cancel);
    }

    // Sends the start notification before the result, because it may not have been sent if the execution began under
    // another scheduler.
    private void NotifyEnd(PendingNotification end, IActorRef partition)
    {
        var start = NotifyStart(end.Id);
        var cancel = shutdownSource.Token;
        _ = Task.Run(NotifyAsync, cancel)
            .PipeTo(Self, Self, failure: e =>
            {
                if (e is not OperationCanceledException)
                    log.Error(e, "Failed to send the completion notification for {0}", end.Id);
                return new NotificationFinished(end.Id, partition);
            });

        async Task<NotificationFinished> NotifyAsync()
        {
            await start.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await notifier.NotifyEndedAsync(end, cancel);
            return new(end.Id, partition);
        }
    }

    private sealed record NotificationFinished(ExecutionId Execution, IActorRef Partition)
        : INoSerializationVerificationNeeded,
            IDeadLetterSuppression;
}
