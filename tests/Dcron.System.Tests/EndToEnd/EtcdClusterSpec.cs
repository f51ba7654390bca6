using System.Text.Json;

namespace Dcron.SystemTests.EndToEnd;

/// <summary>Real nodes on a real etcd: whichever processes are killed, no due time runs twice or goes
/// unrecorded.</summary>
[Collection(ClustersCollection.Name)]
public sealed class EtcdClusterSpec : IAsyncDisposable
{
    // One delay is shorter and one is longer than the default dcron.scheduler.arm-ahead of 15 s.
    private static readonly TimeSpan WithinArmAhead = TimeSpan.FromSeconds(10),
        BeyondArmAhead = TimeSpan.FromSeconds(17);

    private EtcdServers etcd = null!;
    private ThreeNodes cluster = null!;

    private static DateTimeOffset Now => TimeProvider.System.GetUtcNow();

    private RunFile Runs => new(Path.Combine(cluster.Directory, "runs"));

    [Fact]
    public async Task Survives_the_loss_of_etcd_the_scheduler_the_majority_and_all_nodes()
    {
        await StartAsync(members: 3, nodes: 3, "etcd.conf");

        await ArmedWorkRunsWhileEtcdIsDownAsync();
        await KillTheSchedulerAndTheLeaderOfEtcdAsync();
        var (last, second, third) = await OneNodeContinuesAloneAsync();

        // Any node can start the cluster again, not only the one that ran last.
        await last.KillAsync();
        second.Restart(InProcessNode.FromCommand);
        await second.UntilReadyAsync();
        third.Restart(InProcessNode.FromCommand);
        last.Restart(InProcessNode.FromCommand);
        await cluster.UntilAllUpAsync();
        await UntilRunAfterAsync(Now);
        await AssertMissingRunsAreLostAsync(second);
    }

    [Fact]
    public async Task With_a_lease_one_of_two_nodes_survives_losing_the_lowest_address_node()
    {
        await StartAsync(
            members: 1,
            nodes: 2,
            "etcd-lease.conf",
            TestNode.DetectsPauses,
            ThreeNodes.ShortArmAheadSetting
        );
        var first = cluster.Nodes[0];
        var second = cluster.Nodes[1];
        Assert.Equal(first.Name, (await cluster.GetActiveSchedulerAsync()).Name);

        await FailOverAsync(second, first.KillAsync);

        await UntilRunAfterAsync(Now + ThreeNodes.BeyondArmAhead);
        await AssertMissingRunsAreLostAsync(second);
        Assert.False(second.HasExited);
    }

    public async ValueTask DisposeAsync()
    {
        if (cluster is not null)
            await cluster.DisposeAsync();
        if (etcd is not null)
            await etcd.DisposeAsync();
    }

    private async Task StartAsync(int members, int nodes, string config, params string[] settings)
    {
        etcd = await EtcdServers.StartAsync(members);
        cluster = await ThreeNodes.StartOnEtcdAsync(etcd, nodes, config, settings);
        await cluster.Nodes[0].PutJobAsync(RunFile.Job, Runs.CreateJobDocument("* * * * * *"));
        await Until.TrueAsync("three runs", () => Runs.Read().Count >= 3, () => cluster.AllLogs);
    }

    private async Task ArmedWorkRunsWhileEtcdIsDownAsync()
    {
        for (var member = 0; member < 3; member++)
            await etcd.KillAsync(member);
        var killed = Now;
        await UntilRunAfterAsync(killed + WithinArmAhead);
        for (var member = 0; member < 3; member++)
            etcd.Start(member);

        await UntilRunAfterAsync(killed + BeyondArmAhead);
        var unrun = await Runs.FindMissingRunsAsync(cluster.Nodes[0], () => cluster.AllLogs);
        Assert.True(unrun.Count == 0, $"Not run: {string.Join("; ", unrun)}\n{cluster.AllLogs}");
        Assert.All(cluster.Nodes, node => Assert.False(node.HasExited));
    }

    private async Task KillTheSchedulerAndTheLeaderOfEtcdAsync()
    {
        var victim = await cluster.GetActiveSchedulerAsync();
        var leader = await etcd.WaitForLeaderAsync();
        var survivor = cluster.Nodes.First(node => node != victim);

        var killed = await FailOverAsync(survivor, () => Task.WhenAll(victim.KillAsync(), etcd.KillAsync(leader)));

        await UntilRunAfterAsync(killed + BeyondArmAhead);
        Assert.All(await AssertMissingRunsAreLostAsync(survivor), node => Assert.Equal(victim.Name, node));
        etcd.Start(leader);
        victim.Restart();
        await victim.UntilReadyAsync();
        await cluster.UntilAllUpAsync();
    }

    private async Task<(TestNode Survivor, TestNode Second, TestNode Scheduler)> OneNodeContinuesAloneAsync()
    {
        var scheduler = await cluster.GetActiveSchedulerAsync();
        var survivor = cluster.Nodes.Last(node => node != scheduler);
        var second = cluster.Nodes.Single(node => node != scheduler && node != survivor);
        // A restarted node is up shortly before it is in the membership table. Until then it cannot down others: left
        // alone, it would restart and found the cluster again.
        await Until.TrueAsync(
            "all three nodes are in the membership table",
            async () => (await GetMembershipAsync(survivor)).GetProperty("schedulers").GetArrayLength() == 3,
            () => cluster.AllLogs
        );
        List<string> expected = [.. await GetDownedNodesAsync(survivor), scheduler.Name, second.Name];

        await FailOverAsync(survivor, () => Task.WhenAll(scheduler.KillAsync(), second.KillAsync()));

        // Wait for the removals: if the survivor joined the cluster before the second killed node, it can become the
        // active scheduler before that node is removed.
        await Until.TrueAsync(
            "two more nodes are removed",
            async () => (await GetDownedNodesAsync(survivor)).Count >= expected.Count,
            () => cluster.AllLogs
        );
        Assert.Equal(expected.Order(), (await GetDownedNodesAsync(survivor)).Order());
        return (survivor, second, scheduler);
    }

    /// <returns>The time of the kill.</returns>
    private async Task<DateTimeOffset> FailOverAsync(TestNode survivor, Func<Task> kill)
    {
        var term = await cluster.GetTermAsync(survivor);
        await kill();
        var killed = Now;
        await Until.TrueAsync(
            $"a term above {term}",
            async () => await cluster.GetTermAsync(survivor) > term,
            () => cluster.AllLogs
        );
        return killed;
    }

    /// <summary>Asserts that every due time that did not run is recorded as lost, and returns the nodes that lost
    /// them.</summary>
    private async Task<List<string?>> AssertMissingRunsAreLostAsync(TestNode asked)
    {
        var unrun = await Runs.FindMissingRunsAsync(asked, () => cluster.AllLogs);
        Assert.All(unrun, due => Assert.Equal("Lost", due.GetProperty("outcome").GetString()));
        return [.. unrun.Select(due => due.GetProperty("node").GetString())];
    }

    private static async Task<JsonElement> GetMembershipAsync(TestNode asked) =>
        (await asked.GetAsync("/api/cluster")).GetProperty("membership");

    private static async Task<List<string>> GetDownedNodesAsync(TestNode asked) =>
        [
            .. from change in (await GetMembershipAsync(asked)).GetProperty("changes").EnumerateArray()
            where change.GetProperty("change").ValueEquals("taken-out")
            from node in change.GetProperty("nodes").EnumerateArray()
            select node.GetString()!,
        ];

    private Task UntilRunAfterAsync(DateTimeOffset time) =>
        Until.TrueAsync(
            $"a run due after {time:T}",
            () => Runs.Read().Any(run => run.Due > time),
            () => cluster.AllLogs
        );
}
