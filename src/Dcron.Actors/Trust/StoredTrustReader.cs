using Dcron.Actors.ClusterState;
using Dcron.Actors.Stores;

namespace Dcron.Actors.Trust;

/// <summary>The trust record in the store, for a node that is not in a cluster yet.</summary>
internal static class StoredTrust
{
    /// <summary>Null if the store has no trust record yet. Throws if the journal does not answer within its recovery
    /// timeout.</summary>
    public static Task<ClusterTrust?> ReadAsync(ActorSystem system)
    {
        var result = new TaskCompletionSource<ClusterTrust?>(TaskCreationOptions.RunContinuationsAsynchronously);
        system.ActorOf(Props.Create(() => new StoredTrustReader(result)));
        return result.Task;
    }
}

/// <summary>Replays the <see cref="TrustActor"/> journal and stops. Read-only, so needs no term or cluster.</summary>
internal sealed class StoredTrustReader(TaskCompletionSource<ClusterTrust?> result)
    : JournaledActor(term: null, FindingCode.StateUnavailable, TimeProvider.System)
{
    private TrustState? state;

    public override string PersistenceId => StoredStreams.Trust;

    protected override bool TryApplyStoredEntry(object entry)
    {
        state = entry is TrustChange change && state is not null ? change.ApplyTo(state) : entry as TrustState ?? state;
        return true;
    }

    protected override void OnRecovered()
    {
        result.TrySetResult(state?.Cluster);
        Context.Stop(Self);
    }

    protected override void OnRecoveryFailure(Exception reason, object? message = null) =>
        result.TrySetException(reason);

    protected override void OnMessage(object message) => Unhandled(message);

    protected override void PostStop()
    {
        result.TrySetCanceled();
        base.PostStop();
    }
}
