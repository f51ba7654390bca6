namespace Dcron.Storage.EtcdMembers;

/// <summary>The observed state of an etcd member.</summary>
/// <param name="Name">The name of the member's node.</param>
/// <param name="ClientUrl">Null if the member was added but has never started.</param>
public sealed record StoreMember(ulong Id, string Name, string PeerUrl, string? ClientUrl, bool IsVoter)
{
    /// <summary>The member is running and has a leader.</summary>
    public bool IsHealthy { get; init; }

    public Version? Version { get; init; }

    /// <summary>The fingerprint of the node's cluster key, as the node registered it in etcd.</summary>
    public string KeyFingerprint { get; init; } = "";

    public bool IsRevoked { get; init; }
}

/// <summary>The next membership change, or the reason to wait.</summary>
internal abstract record MemberStep
{
    public sealed record AddSelf : MemberStep;

    /// <summary>This node has been added as a member, so its etcd may start for the first time.</summary>
    public sealed record Start : MemberStep;

    public sealed record Promote(StoreMember Member) : MemberStep;

    public sealed record Remove(StoreMember Member, string Reason) : MemberStep;

    public sealed record Wait(string Reason) : MemberStep;
}

/// <summary>Pure rules for etcd membership. An even number of voters tolerates no more failures than one fewer, so the
/// newest member stays a learner until another joins. Unreachable members are never removed automatically. etcd itself
/// rejects changes that would lose quorum.</summary>
internal static class MemberRules
{
    /// <summary>The next membership change that any node may make, or null if none is needed.</summary>
    public static MemberStep? GetNextMaintenanceStep(IReadOnlyList<StoreMember> members)
    {
        var voters = members.Count(m => m.IsVoter);
        if (members.FirstOrDefault(m => m.IsRevoked && (!m.IsVoter || voters > 1)) is { } revoked)
            return new MemberStep.Remove(revoked, "its node was revoked");
        // A revoked sole voter can be removed only after a learner is promoted.
        var wanted = voters % 2 == 0 || members.Any(m => m.IsRevoked);
        return wanted && members.FirstOrDefault(m => m is { IsVoter: false, IsHealthy: true }) is { } learner
            ? new MemberStep.Promote(learner)
            : null;
    }

    /// <summary>Why the node must not be revoked yet, or null if it may be. Revocation stops its member, even if etcd
    /// has not removed it.</summary>
    public static string? FindRevocationBlocker(IReadOnlyList<StoreMember> members, string name)
    {
        if (!members.Any(m => m.Name == name && m is { IsVoter: true, IsHealthy: true }))
            return null;
        var isOnlyVoter = members.Count(m => m.IsVoter) == 1;
        var left = members.Where(m => m.Name != name && (m.IsVoter || isOnlyVoter)).ToList();
        if (left.Count(m => m.IsHealthy) > left.Count / 2)
            return null;
        var away = string.Join(", ", left.Where(m => !m.IsHealthy).Select(m => m.Name));
        var remedy = isOnlyVoter
            ? "Start another scheduler node first so that it can take over the store."
            : $"Start or revoke {away} first.";
        return $"Without {name} the store would lose quorum and scheduling would stop. {remedy}";
    }

    /// <summary>The next step if the node's learner has an outdated peer address, otherwise null. Before etcd 3.5.31
    /// and 3.6.12, an updated learner is listed as a voter although it cannot vote, so the learner is removed and added
    /// again.</summary>
    public static MemberStep? GetNextRelocationStep(IReadOnlyList<StoreMember> members, string name, string peerUrl) =>
        members.FirstOrDefault(m => m.Name == name && !m.IsVoter && m.PeerUrl != peerUrl) is { } learner
            ? new MemberStep.Remove(learner, "its address changed, so it will be added again")
            : null;

    /// <summary>The next step for a node that has no etcd data.</summary>
    public static MemberStep GetNextJoinStep(IReadOnlyList<StoreMember> members, string name, string peerUrl)
    {
        if (members.FirstOrDefault(m => m.Name == name) is { } former)
        {
            if (former is { ClientUrl: null, IsVoter: false, IsRevoked: false } && former.PeerUrl == peerUrl)
                return new MemberStep.Start();
            if (former is { IsHealthy: true, IsRevoked: false })
                return new MemberStep.Wait(
                    $"another member named {name} is running at {former.PeerUrl}. Stop that node"
                );
            // A member that has run before lost its Raft state with its data, so it must be replaced.
            return new MemberStep.Remove(former, "this node replaces it");
        }

        if (members.FirstOrDefault(m => m.PeerUrl == peerUrl) is { } other)
            return new MemberStep.Wait(
                $"{peerUrl} is already used by {other.Name}. Set {ManagedEtcdKeys.PeerPortKey}, or run 'dcron node revoke {other.Name}'"
            );
        if (members.FirstOrDefault(m => !m.IsHealthy) is { } away)
            return new MemberStep.Wait(
                $"etcd cannot add a member while {away.Name} is unreachable. Start it, or run 'dcron node revoke {away.Name}'"
            );
        // etcd allows only one learner at a time.
        return members.FirstOrDefault(m => !m.IsVoter) is { } learner
            ? new MemberStep.Promote(learner)
            : new MemberStep.AddSelf();
    }
}
