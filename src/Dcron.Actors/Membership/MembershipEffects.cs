using Dcron.Actors.Trust;

namespace Dcron.Actors.Membership;

/// <summary>The steps of the <see cref="MembershipActor"/> that involve the node's certificate.</summary>
internal sealed class MembershipEffects(ActorSystem system, NodeTrust? trust)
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
}
