using Dcron.Core.Nodes;

namespace Dcron.Core.Membership;

/// <summary>Decides whether a lone scheduler node joins a cluster or, only if no member is alive, forms one.</summary>
/// <param name="seeds">Addresses at which a cluster without a membership table may be running.</param>
/// <param name="acceptableHeartbeatPause">The longest silence after which a node still counts as alive.</param>
internal sealed class ClusterDiscovery(
    ListedNode self,
    string clusterName,
    ImmutableArray<string> seeds,
    TimeSpan acceptableHeartbeatPause
)
{
    /// <summary>A node whose heartbeat has not advanced for this long counts as dead.</summary>
    private static readonly TimeSpan HeartbeatTimeout = TimeSpan.FromSeconds(10);

    /// <summary>A shorter timeout, used when new processes have taken over the addresses of all the nodes that this
    /// node is waiting for.</summary>
    private static readonly TimeSpan ReusedAddressTimeout = TimeSpan.FromSeconds(3);

    /// <summary>How long to try the seed addresses. A cluster without a membership table may be running there, and can
    /// be slow to admit a node.</summary>
    private static readonly TimeSpan SeedTimeout = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan JoinRetryInterval = TimeSpan.FromSeconds(5);

    /// <summary>The shorter retry interval for when a new address has appeared.</summary>
    private static readonly TimeSpan NewAddressRetryInterval = TimeSpan.FromSeconds(1);

    private ImmutableArray<string> lastJoinAddresses = [];
    private TimeSpan? observingSince;
    private long? lastTableVersion;
    private TimeSpan? lastJoinAttemptAt;

    public SearchStep? DecideNextStep(
        MemberList? list,
        MembershipObservation observation,
        HeartbeatMonitor beats,
        RevokedNodes revoked,
        TimeSpan now
    )
    {
        // Restart the wait after a table change, because its writer is about to send a heartbeat.
        if (observingSince is null || list?.Number != lastTableVersion)
        {
            observingSince = observation.StartedAt;
            lastTableVersion = list?.Number;
        }
        if (list is { Members.IsEmpty: false } && list.Name != clusterName)
            return new SearchStep.GiveUp(MemberList.DescribeClusterMismatch(list.Name, clusterName));
        var lately = now - MembershipCoordinator.MaxObservationAge - observation.Duration;
        // Ignore revoked nodes. A revoked node of release 0.2.0 keeps running, but this node can neither join it nor
        // wait for it to stop.
        var peers = beats.Heartbeats.Where(b => b.IsInCluster && b.Node.Process != self.Process);
        var members = peers.Where(b => !revoked.Names.Contains(b.Node.Name)).ToList();
        var living = members.FindAll(b => beats.LastAdvancedAt(b.Node.Process) > lately);
        // A downed node keeps sending heartbeats until it reads that it was downed.
        living.RemoveAll(b => list?.FindDowningChange(b.Node.Process) is not null);
        if (living.Find(b => b.Node.Address == self.Address) is { } twin)
            return new SearchStep.GiveUp(
                $"node {twin.Node.Name} is already a member of this cluster with the same address, {self.Address}. Set "
                    + "akka.remote.dot-netty.tcp.hostname to an address at which the other nodes can reach this machine"
            );
        // A node that joined but was never added to the table can neither schedule nor add others, and soon stops. If
        // restarted nodes joined such nodes, they would keep a cluster without a scheduler alive forever.
        if (list is { MayBeRunningLegacyRelease: false })
        {
            living.RemoveAll(b => !list.Contains(b.Node.Process));
            members.RemoveAll(b => !list.Contains(b.Node.Process) && list.FindDowningChange(b.Node.Process) is null);
        }

        // Only nodes with a store heartbeat count. A node without store access can neither keep running nor admit
        // another node.
        if (living.Count > 0)
            return JoinIfDue([.. living.Select(b => b.Node.Address)], now);

        var since = observingSince.Value;
        var lastBeats = members.Select(b => beats.LastAdvancedAt(b.Node.Process) ?? since);
        var quiet = observation.StartedAt - lastBeats.Append(since).Max();
        if (list?.MayBeRunningLegacyRelease ?? !observation.StoreIsNew)
        {
            var others = seeds.Remove(self.Address);
            var seedTimeout = acceptableHeartbeatPause > SeedTimeout ? acceptableHeartbeatPause : SeedTimeout;
            if (quiet < (others.All(a => IsAddressReused(a, default, beats)) ? ReusedAddressTimeout : seedTimeout))
                return others.IsEmpty ? null : JoinIfDue(others, now);
            if (list is null)
                return new SearchStep.FormCluster(
                    "no other scheduler node responded",
                    AllPreviousSchedulersDead: false
                );
        }

        if (list is null)
            return new SearchStep.FormCluster("the store is new", AllPreviousSchedulersDead: true);
        if (list.Members.IsEmpty)
            return new SearchStep.FormCluster("all previous members had left", AllPreviousSchedulersDead: true);
        var areDead = list.Members.All(m => IsAddressReused(m.Address, m.Process, beats));
        return quiet >= (areDead ? ReusedAddressTimeout : HeartbeatTimeout)
            ? new SearchStep.FormCluster("none of the previous scheduler nodes was still running", areDead)
            : null;
    }

    // If another process is searching for a cluster from this address, the previous process must have released its
    // port.
    private bool IsAddressReused(string address, Incarnation by, HeartbeatMonitor beats)
    {
        if (address == self.Address)
            return true;

        var newcomers = beats.Heartbeats.Where(beat =>
            !beat.IsInCluster && beat.Node.Address == address && beat.Node.Process != by
        );
        return newcomers.Any(beat => beats.LastAdvancedAt(beat.Node.Process) is not null);
    }

    private SearchStep.Join? JoinIfDue(ImmutableArray<string> addresses, TimeSpan now)
    {
        var interval = addresses.All(lastJoinAddresses.Contains) ? JoinRetryInterval : NewAddressRetryInterval;
        if (now - lastJoinAttemptAt < interval)
            return null;
        lastJoinAttemptAt = now;
        lastJoinAddresses = addresses;
        return new SearchStep.Join(addresses);
    }
}

internal abstract record SearchStep
{
    public sealed record Join(ImmutableArray<string> Addresses) : SearchStep;

    /// <param name="AllPreviousSchedulersDead">True only if that is known for certain.</param>
    public sealed record FormCluster(string Reason, bool AllPreviousSchedulersDead) : SearchStep;

    public sealed record GiveUp(string Reason) : SearchStep;
}
