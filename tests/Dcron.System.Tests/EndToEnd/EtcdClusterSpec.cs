namespace Dcron.SystemTests.EndToEnd;

/// <summary>Real nodes on a real etcd: both lose a process at the same moment, and no due time runs twice or vanishes.</summary>
[Collection(ClustersCollection.Name)]
public sealed class EtcdClusterSpec
{
    [Fact]
    public async Task Kill_9_of_the_schedulers_node_and_of_etcds_leader_doubles_nothing_and_explains_every_due_time()
    {
        await using var etcd = await EtcdServers.StartAsync(3);
        await using var cluster = await ThreeNodes.StartOnEtcdAsync(etcd, 3, ThreeNodes.ArmsBriefly);
        var runs = new RunFile(Path.Combine(cluster.Directory, "runs"));
        await cluster.Nodes[0].PutJobAsync(RunFile.Job, runs.Document("* * * * * *"));
        await UntilAsync(cluster, "three runs", () => runs.Read().Count >= 3);

        var victim = await cluster.SchedulerAsync();
        var term = await cluster.TermAsync(victim);
        var leader = await etcd.LeaderAsync();
        await Task.WhenAll(victim.KillAsync(), etcd.KillAsync(leader));
        var killed = TimeProvider.System.GetUtcNow();

        var survivor = cluster.Nodes.First(n => n != victim);
        await Until.TrueAsync($"a term above {term}", async () => await cluster.TermAsync(survivor) > term, () => cluster.AllLogs);
        await UntilAsync(cluster, "a run that was not armed before the kill", () => runs.Read().Any(r => r.Due > killed + ThreeNodes.BeyondArmed));

        var unrun = await runs.UnrunAsync(survivor, () => cluster.AllLogs);
        Assert.All(unrun, e => Assert.Equal("Lost", e.GetProperty("outcome").GetString()));
        Assert.All(unrun, e => Assert.Equal(victim.Name, e.GetProperty("node").GetString()));

        etcd.Start(leader);
        victim.Restart();
        await victim.UntilReadyAsync();
    }

    [Fact]
    public async Task While_all_of_etcd_is_away_armed_work_runs_and_afterwards_scheduling_goes_on_by_itself()
    {
        await using var etcd = await EtcdServers.StartAsync(3);
        await using var cluster = await ThreeNodes.StartOnEtcdAsync(etcd, 3, "dcron.scheduler.arm-ahead=15s");
        var runs = new RunFile(Path.Combine(cluster.Directory, "runs"));
        await cluster.Nodes[0].PutJobAsync(RunFile.Job, runs.Document("* * * * * *"));
        await UntilAsync(cluster, "three runs", () => runs.Read().Count >= 3);

        for (var member = 0; member < 3; member++) await etcd.KillAsync(member);
        var killed = TimeProvider.System.GetUtcNow();
        await UntilAsync(cluster, "a run due 10 s after the kill", () => runs.Read().Any(r => r.Due > killed.AddSeconds(10)));
        for (var member = 0; member < 3; member++) etcd.Start(member);

        await UntilAsync(cluster, "a run that was not armed before the kill", () => runs.Read().Any(r => r.Due > killed.AddSeconds(17)));
        var unrun = await runs.UnrunAsync(cluster.Nodes[0], () => cluster.AllLogs);
        Assert.True(unrun.Count == 0, $"Not run: {string.Join("; ", unrun)}\n{cluster.AllLogs}");
        Assert.All(cluster.Nodes, n => Assert.False(n.HasExited));
    }

    [Fact]
    public async Task With_etcd_lease_conf_one_of_two_nodes_goes_on_alone_also_when_the_other_had_the_lowest_address()
    {
        await using var etcd = await EtcdServers.StartAsync(1);
        await using var cluster = await ThreeNodes.StartOnEtcdAsync(etcd, 2, TestNode.DetectsPauses, "etcd-lease.conf");
        var runs = new RunFile(Path.Combine(cluster.Directory, "runs"));
        var (first, second) = (cluster.Nodes[0], cluster.Nodes[1]);
        await first.PutJobAsync(RunFile.Job, runs.Document("* * * * * *"));
        await UntilAsync(cluster, "three runs", () => runs.Read().Count >= 3);
        Assert.Equal(first.Name, (await cluster.SchedulerAsync()).Name);
        var term = await cluster.TermAsync(first);

        await first.KillAsync();
        var killed = TimeProvider.System.GetUtcNow();

        await Until.TrueAsync($"a term above {term}", async () => await cluster.TermAsync(second) > term, () => cluster.AllLogs);
        await UntilAsync(cluster, "a run due 25 s after the kill", () => runs.Read().Any(r => r.Due > killed.AddSeconds(25)));
        var unrun = await runs.UnrunAsync(second, () => cluster.AllLogs);
        Assert.All(unrun, e => Assert.Equal("Lost", e.GetProperty("outcome").GetString()));
        Assert.False(second.HasExited);
    }

    [Fact]
    public async Task One_of_three_goes_on_alone_and_any_one_begins_anew_after_all_were_down()
    {
        await using var etcd = await EtcdServers.StartAsync(1);
        await using var cluster = await ThreeNodes.StartOnEtcdAsync(etcd, 3, ThreeNodes.ArmsBriefly);
        var runs = new RunFile(Path.Combine(cluster.Directory, "runs"));
        await cluster.Nodes[0].PutJobAsync(RunFile.Job, runs.Document("* * * * * *"));
        await UntilAsync(cluster, "three runs", () => runs.Read().Count >= 3);
        var scheduler = await cluster.SchedulerAsync();
        var last = cluster.Nodes.Last(n => n != scheduler);
        var second = cluster.Nodes.Single(n => n != scheduler && n != last);
        var term = await cluster.TermAsync(last);

        await Task.WhenAll(scheduler.KillAsync(), second.KillAsync());
        await Until.TrueAsync($"a term above {term}", async () => await cluster.TermAsync(last) > term, () => cluster.AllLogs);
        // If the survivor is older than the second node, its term can begin before that node is removed.
        List<string> removed = [];
        await Until.TrueAsync("two nodes are removed", async () => (removed = await RemovedAsync(last)).Count >= 2, () => cluster.AllLogs);
        Assert.Equal(new[] { scheduler.Name, second.Name }.Order(), removed.Order());

        await last.KillAsync();
        second.Restart();
        await second.UntilReadyAsync();
        scheduler.Restart();
        last.Restart();
        await cluster.UntilAllUpAsync();
        var back = TimeProvider.System.GetUtcNow();
        await UntilAsync(cluster, "a run after all are back", () => runs.Read().Any(r => r.Due > back));

        var unrun = await runs.UnrunAsync(second, () => cluster.AllLogs);
        Assert.All(unrun, e => Assert.Equal("Lost", e.GetProperty("outcome").GetString()));
    }

    private static async Task<List<string>> RemovedAsync(TestNode asked) =>
    [
        .. from change in (await asked.GetAsync("/api/cluster")).GetProperty("membership").GetProperty("changes").EnumerateArray()
           where change.GetProperty("change").ValueEquals("taken-out")
           from node in change.GetProperty("nodes").EnumerateArray()
           select node.GetString()!,
    ];

    private static Task UntilAsync(ThreeNodes cluster, string phase, Func<bool> condition) => Until.TrueAsync(phase, condition, () => cluster.AllLogs);
}
