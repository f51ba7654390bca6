namespace Dcron.Application.Notifications;

/// <summary>Notifies an external system of executions. Each call completes when delivery has succeeded or been
/// abandoned.</summary>
public interface IExecutionNotifier
{
    Task NotifyStartedAsync(ExecutionId execution, CancellationToken cancel);

    Task NotifyEndedAsync(PendingNotification execution, CancellationToken cancel);
}
