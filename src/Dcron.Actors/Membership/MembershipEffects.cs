using Dcron.Actors.Settings;
using Dcron.Actors.Trust;

namespace Dcron.Actors.Membership;

/// <summary>The steps of the <see cref="MembershipActor"/> that involve the node's certificate and data
/// directory.</summary>
internal sealed class MembershipEffects(
    ActorSystem system,
    NodeTrust? trust,
    RollbackFile? rollbackFile,
    TimeProvider clock
)
{
    private bool hasWarnedOfReadFailure;

    /// <summary>Returns null if the read fails. The caller runs one read at a time.</summary>
    public async Task<RevokedNodes?> ReadRevocationsAsync()
    {
        if (trust is null)
            return RevokedNodes.None;
        try
        {
            var stored = await StoredTrust.ReadAsync(system);
            var revoked = RevokedNodes.FromTrust(trust.Current, stored);
            // Apply this node's own revocation to its credentials, so that the process exits as a revoked node, which
            // its service manager does not restart.
            if (revoked.IncludesSelf)
                trust.ReplaceCredentials(
                    trust.Current with
                    {
                        Cluster = RevokedNodes.SelectNewerTrust(trust.Current.Cluster, stored),
                    }
                );
            hasWarnedOfReadFailure = false;
            return revoked;
        }
        catch (Exception e)
        {
            if (!hasWarnedOfReadFailure)
                system.Log.Warning(
                    "Cannot read the revocations from the store. This node retries before it joins a cluster: {0}",
                    e.Message
                );
            hasWarnedOfReadFailure = true;
            return null;
        }
    }

    /// <summary>Records a store rollback on disk. This must finish before the shutdown begins, because only this
    /// process knows of the rollback.</summary>
    public void RecordRollback()
    {
        if (rollbackFile is not { } file)
            return;
        try
        {
            file.Write(new RollbackNotice(clock.Now(), CatchUp: false, Paused: file.Read() is { Paused: true }));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            system.Log.Error(
                "Cannot record the store rollback, so jobs may run again. Run 'dcrond store mark-restored' before the next start: {0}",
                e.Message
            );
        }
    }
}
