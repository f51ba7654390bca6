using Dcron.Actors.Protocol;

namespace Dcron.Actors.Alerts;

public interface IAlertClient
{
    /// <exception cref="SchedulerUnavailableException">The scheduler did not respond in time.</exception>
    Task<AlertsShown> AskAsync(AlertQuestion question, CancellationToken cancel);
}

/// <param name="scheduler">The singleton's proxy.</param>
public sealed class AlertClient(IActorRef scheduler, TimeSpan timeout) : IAlertClient
{
    public async Task<AlertsShown> AskAsync(AlertQuestion question, CancellationToken cancel)
    {
        try
        {
            return await scheduler.Ask<AlertsShown>(question, timeout, cancel);
        }
        catch (AskTimeoutException e)
        {
            throw new SchedulerUnavailableException(
                $"No scheduler returned its alerts within {timeout.TotalSeconds:0} s. A failover may be in progress, or the journal may be unavailable.",
                e
            );
        }
    }
}
