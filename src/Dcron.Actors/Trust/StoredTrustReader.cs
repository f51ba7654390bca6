using Dcron.Actors.Protocol;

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
internal sealed class StoredTrustReader(TaskCompletionSource<ClusterTrust?> result) : UntypedPersistentActor
{
    private ClusterTrust? latestTrust;

    public override string PersistenceId => TrustActor.JournalId;

    protected override void OnRecover(object message)
    {
        switch (message)
        {
            case SnapshotOffer { Snapshot: ClusterStateSnapshot { State: TrustState saved } }:
                latestTrust = saved.Cluster;
                break;
            case TrustState state:
                latestTrust = state.Cluster;
                break;
            case RecoveryCompleted:
                result.TrySetResult(latestTrust);
                Context.Stop(Self);
                break;
        }
    }

    protected override void OnRecoveryFailure(Exception reason, object? message = null) =>
        result.TrySetException(reason);

    protected override void OnCommand(object message) => Unhandled(message);

    protected override void PostStop()
    {
        result.TrySetCanceled();
        base.PostStop();
    }
}
