namespace Dcron.Storage.EtcdMembers;

/// <summary>A member of etcd, as one look has found it.</summary>
/// <param name="Name">That of its node.</param>
/// <param name="ClientUrl">Null: it was added, and has never run.</param>
public sealed record StoreMember(ulong Id, string Name, string PeerUrl, string? ClientUrl, bool Votes)
{
    /// <summary>It runs, and hears a leader.</summary>
    public bool Answers { get; init; }

    public Version? Version { get; init; }

    /// <summary>The fingerprint of its node's key in the cluster, as that node has noted it.</summary>
    public string Key { get; init; } = "";

    public bool IsRevoked { get; init; }
}

/// <summary>One change of the members, or why there is none.</summary>
internal abstract record MemberStep
{
    public sealed record AddSelf : MemberStep;

    /// <summary>This node is listed, and its etcd may start for the first time.</summary>
    public sealed record Start : MemberStep;

    public sealed record Promote(StoreMember Member) : MemberStep;

    public sealed record Remove(StoreMember Member, string Why) : MemberStep;

    public sealed record Wait(string Why) : MemberStep;
}

/// <summary>
/// Who is a member of the store, and who votes. Pure. An even number of voters bears no more losses than one fewer and has one more to lose, so the
/// last to come stays a learner until another comes. Nobody is removed for being away. etcd itself refuses what would cost it the majority.
/// </summary>
internal static class MemberRules
{
    /// <summary>What any node may do for the store; null: nothing.</summary>
    public static MemberStep? Tend(IReadOnlyList<StoreMember> members)
    {
        var voters = members.Count(m => m.Votes);
        if (members.FirstOrDefault(m => m.IsRevoked && (!m.Votes || voters > 1)) is { } revoked) return new MemberStep.Remove(revoked, "its node was revoked");
        // The only voter can go when another has taken over.
        var wanted = voters % 2 == 0 || members.Any(m => m.IsRevoked);
        return wanted && members.FirstOrDefault(m => m is { Votes: false, Answers: true }) is { } learner ? new MemberStep.Promote(learner) : null;
    }

    /// <summary>Why a node must not be revoked now; null: it may. Its member ends with it, whether or not etcd has let it go.</summary>
    public static string? AgainstRevoking(IReadOnlyList<StoreMember> members, string name)
    {
        if (!members.Any(m => m.Name == name && m is { Votes: true, Answers: true })) return null;
        var isOnlyVoter = members.Count(m => m.Votes) == 1;
        var left = members.Where(m => m.Name != name && (m.Votes || isOnlyVoter)).ToList();
        if (left.Count(m => m.Answers) > left.Count / 2) return null;
        var away = string.Join(", ", left.Where(m => !m.Answers).Select(m => m.Name));
        return $"Without {name} the store would lose quorum and scheduling would stop. "
            + (isOnlyVoter ? "Start another scheduler node first so that it can take over the store." : $"Start or revoke {away} first.");
    }

    /// <summary>
    /// The next step of a node whose learner is listed under an old peer address; null: it has none. Before 3.5.31 and 3.6.12, updating a
    /// learner makes etcd list it as a voter although it cannot vote, so the learner is removed and added again.
    /// </summary>
    public static MemberStep? Relocate(IReadOnlyList<StoreMember> members, string name, string peerUrl) =>
        members.FirstOrDefault(m => m.Name == name && !m.Votes && m.PeerUrl != peerUrl) is { } learner
            ? new MemberStep.Remove(learner, "its address changed, so it will be added again")
            : null;

    /// <summary>The next step of a node that has no data of etcd.</summary>
    public static MemberStep Enter(IReadOnlyList<StoreMember> members, string name, string peerUrl)
    {
        if (members.FirstOrDefault(m => m.Name == name) is { } former)
        {
            // One that has run before has promised things that are gone with its data: it cannot just go on.
            return former is { ClientUrl: null, Votes: false, IsRevoked: false } && former.PeerUrl == peerUrl ? new MemberStep.Start()
                : former is { Answers: true, IsRevoked: false } ? new MemberStep.Wait(
                    $"another member named {name} is running at {former.PeerUrl}. Stop that node")
                : new MemberStep.Remove(former, "this node replaces it");
        }

        if (members.FirstOrDefault(m => m.PeerUrl == peerUrl) is { } other)
            return new MemberStep.Wait(
                $"{peerUrl} is already used by {other.Name}. Set {ManagedEtcdKeys.PeerPortKey}, or run 'dcron node revoke {other.Name}'");
        if (members.FirstOrDefault(m => !m.Answers) is { } away)
            return new MemberStep.Wait($"etcd cannot add a member while {away.Name} is unreachable. Start it, or run 'dcron node revoke {away.Name}'");
        // etcd has one learner at a time.
        return members.FirstOrDefault(m => !m.Votes) is { } learner ? new MemberStep.Promote(learner) : new MemberStep.AddSelf();
    }
}
