using Dcron.Actors.Protocol;

namespace Dcron.Application.Notifications;

/// <summary>Somebody outside of the cluster who wants to hear of executions. Each call ends when they have been told, or cannot be.</summary>
public interface INotices
{
    Task StartedAsync(ExecutionId execution, CancellationToken cancel);

    Task EndedAsync(OwedEnd execution, CancellationToken cancel);
}
