using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Tests.Servers;

namespace Akka.Persistence.Etcd.Tests.Faults;

/// <summary>Three etcd members under constant writes. No acknowledged event may be lost, and writing must resume
/// automatically.</summary>
public sealed class MembersFailSpec
{
    [Fact]
    public async Task Writes_continue_when_the_leader_is_killed()
    {
        await using var cluster = await EtcdCluster.StartAsync();
        await using var node = WritingNode.Start(cluster.Endpoints);
        await node.Ledger.WaitForMoreAcksAsync(500);

        var leader = await cluster.GetLeaderAsync();
        await leader.KillAsync();
        await node.Ledger.WaitForMoreAcksAsync(500);
        await cluster.RestartAsync(leader);
        await node.Ledger.WaitForMoreAcksAsync(500);

        await node.CheckAsync();
    }

    [Fact]
    public async Task Writes_resume_after_an_outage_of_all_members()
    {
        await using var cluster = await EtcdCluster.StartAsync();
        await using var node = WritingNode.Start(cluster.Endpoints);
        await node.Ledger.WaitForMoreAcksAsync(500);

        foreach (var member in cluster.Members)
            await member.KillAsync();
        // The outage lasts longer than the persist deadline, so some persists and recoveries fail.
        var outage = Task.Delay(TimeSpan.FromSeconds(12), TimeProvider.System);
        await node.Ledger.WaitForAllToFailAsync();
        await outage;
        await cluster.StartAllAsync();
        await node.Ledger.WaitForMoreAcksAsync(500);

        var failure = Assert.IsType<EtcdException>(node.Ledger.Failures.First());
        Assert.Contains(failure.Fault, (EtcdFault[])[EtcdFault.Unavailable, EtcdFault.TimedOut]);
        Assert.All(cluster.Endpoints, e => Assert.Contains(e, failure.Message));
        await node.CheckAsync();
    }

    [Fact]
    public async Task Writes_continue_while_the_leader_is_frozen()
    {
        await using var cluster = await EtcdCluster.StartAsync();
        await using var node = WritingNode.Start(cluster.Endpoints);
        await node.Ledger.WaitForMoreAcksAsync(500);

        var leader = await cluster.GetLeaderAsync();
        leader.Freeze();
        // Keep the leader frozen for at least 10 s.
        var standstill = Task.Delay(TimeSpan.FromSeconds(10), TimeProvider.System);
        await node.Ledger.WaitForMoreAcksAsync(500);
        await standstill;
        leader.Thaw();
        await node.Ledger.WaitForMoreAcksAsync(500);

        await node.CheckAsync();
    }
}
