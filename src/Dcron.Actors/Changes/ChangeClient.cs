using Dcron.Actors.Protocol;

namespace Dcron.Actors.Changes;

/// <summary>The client of the cluster's change history.</summary>
public interface IChangeStore
{
    /// <summary>False while any scheduler node runs a release without change history. Send nothing then.</summary>
    bool IsSupported { get; }

    /// <exception cref="SchedulerUnavailableException">The scheduler did not respond in time.</exception>
    Task<ChangeAnswer> AskAsync(ChangeQuestion question, CancellationToken cancel);
}

/// <param name="scheduler">The singleton's proxy.</param>
public sealed class ChangeClient(ActorSystem system, IActorRef scheduler, TimeSpan timeout) : IChangeStore
{
    // This timeout is short, because later writes queue behind a write that was lost in a failover.
    private static readonly TimeSpan WriteTimeout = TimeSpan.FromSeconds(3);

    private readonly Cluster cluster = Cluster.Get(system);

    public bool IsSupported =>
        cluster.State.Members.All(m => !m.HasRole(NodeRoles.Scheduler) || NodeRoles.SupportsChangeLog(m.Roles));

    public async Task<ChangeAnswer> AskAsync(ChangeQuestion question, CancellationToken cancel)
    {
        var limit = question is RecordChanges ? WriteTimeout : timeout;
        try
        {
            return await scheduler.Ask<ChangeAnswer>(question, limit, cancel);
        }
        catch (AskTimeoutException e)
        {
            const string Cause = "A failover may be in progress, or the journal may be unavailable.";
            var reason = $"The change log did not respond within {limit.TotalSeconds:0} s. {Cause}";
            throw new SchedulerUnavailableException(reason, e);
        }
    }
}
