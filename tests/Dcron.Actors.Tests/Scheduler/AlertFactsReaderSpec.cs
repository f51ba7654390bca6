using System.Collections.Immutable;
using Akka.Actor;
using Dcron.Actors.Alerts;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Core.Alerts;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>The alert data that a partition provides, and the alerts that it gets back.</summary>
public sealed class AlertFactsReaderSpec(ITestOutputHelper output) : PartitionTest(output)
{
    private static readonly JobId Name = JobId.Parse("a");

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(5, false, true)]
    [InlineData(4, false, false)]
    [InlineData(5, true, false)]
    public async Task Detects_a_hung_run_without_an_SLA_from_durations_of_an_earlier_term(
        int successes,
        bool hasOwnLimit,
        bool fires
    )
    {
        var partition = await StartAsync();
        ConnectNode1(partition);
        var expect = hasOwnLimit
            ? new Expectations { RunsAtMost = new RunLength(TimeSpan.FromHours(1)) }
            : Expectations.None;
        await PutAsync(partition, Job("a", "@manually") with { Expect = expect });
        for (var i = 0; i < successes; i++)
            SendReports(
                partition,
                new Report.Finished(
                    await RunAsync(partition, $"m{i}"),
                    new AttemptResult(Outcome.Succeeded, 0, "", Noon.AddSeconds(-20), Noon)
                )
            );
        await FindAsync(partition, "a");
        partition = await FailOverAsync(partition);
        ConnectNode1(partition);
        SendReports(partition, new Report.Started(await RunAsync(partition, "hung"), Noon));
        var facts = new AlertFactsReader([partition], Until.Patience);

        await AdvanceToAsync(partition, Noon.AddSeconds(320));
        Assert.Empty((await facts.FindStuckJobsAsync(Cancel)).Jobs);
        await AdvanceToAsync(partition, Noon.AddSeconds(332));

        Assert.Equal(fires ? [Name] : [], (await facts.FindStuckJobsAsync(Cancel)).Jobs);
        var found = JobAlerts.Evaluate((await facts.ReadAsync([Name], Cancel))[Name], null, Noon, Clock.GetUtcNow());
        Assert.Equal(
            fires ? ["it was still running after 5m30s; its longest successful run took 20s"] : [],
            found.Alerts.Select(alert => alert.Cause)
        );
    }

    [Fact]
    public async Task A_new_scheduler_rules_out_a_hang_once_the_node_has_reported_the_end_of_the_run()
    {
        var partition = await StartAsync();
        ConnectNode1(partition);
        await PutAsync(partition, Job("a", "* * * * *") with { Overlap = OverlapPolicy.Skip });
        var hung = await RunAsync(partition, "hung");
        SendReports(partition, new Report.Started(hung, Noon));
        await AdvanceToAsync(partition, Noon.AddSeconds(200));

        partition = await FailOverAsync(partition);
        var facts = new AlertFactsReader([partition], Until.Patience);
        Assert.False(await IsRuledOutAsync());

        ConnectNode1(partition);
        SendReports(partition, new Report.Started(hung, Noon));
        Assert.False(await IsRuledOutAsync());

        SendReports(partition, Finished(hung, Outcome.Succeeded, Clock.GetUtcNow()));
        await FindAsync(partition, "a");
        SendReports(partition, new Report.Started(await RunAsync(partition, "next"), Clock.GetUtcNow()));
        Assert.True(await IsRuledOutAsync());

        partition.Tell(Drains.None.With(new Drain("n1", "new disk", "ada", Noon)));
        Assert.True(await IsRuledOutAsync());

        async Task<bool> IsRuledOutAsync()
        {
            await FindAsync(partition, "a");
            return (await facts.ReadAsync([Name], Cancel))[Name].IsHangRuledOut;
        }
    }

    [Fact]
    public async Task A_job_view_omits_alerts_of_an_earlier_job_with_the_same_name()
    {
        var partition = await StartAsync();
        await PutAsync(partition, Job("a", "@manually"));
        var facts = new AlertFactsReader([partition], Until.Patience);
        var watch = new Watch(
            "a",
            Noon,
            [new Alert(AlertKind.Failed, "a", Noon.AddDays(-1), "old"), new Alert(AlertKind.TooLong, "a", Noon, "slow")]
        );
        var watches = ImmutableDictionary<string, Watch>
            .Empty.Add("a", watch)
            .Add("node/n1", new Watch("node/n1", Noon, []));

        facts.PublishAllFiringAlerts(0, watches);
        Assert.Equal([new JobAlert("too-long", Noon, "slow")], (await FindAsync(partition, "a"))!.Alerts);

        watch = watch with { Open = [] };
        facts.PublishAlertChanges(new AlertEntry { Watches = [watch] }, watches.SetItem("a", watch));
        Assert.Empty((await FindAsync(partition, "a"))!.Alerts);
    }

    [Fact]
    public async Task A_partition_that_times_out_is_left_out_until_it_responds()
    {
        var partition = await StartAsync();
        var names = Enumerable.Range(0, 8).Select(i => JobId.Parse($"j{i}")).ToList();
        foreach (var name in names)
            await PutAsync(partition, Job(name.Value, "@manually"));
        var facts = new ReaderWithDeadPartition(partition);

        await Assert.ThrowsAsync<AskTimeoutException>(() => facts.ReadAsync(names, Cancel));
        Assert.Equal(names.Where(name => name.GetPartition(2) == 0), (await facts.ReadAsync(names, Cancel)).Keys);
        Assert.False(facts.HasRecovered(1, Cancel));

        facts.IsRepaired = true;
        await Until.TrueAsync("it has recovered", () => Task.FromResult(facts.HasRecovered(1, Cancel)));
        Assert.Equal(names.Count, (await facts.ReadAsync(names, Cancel)).Count);
    }

    private async Task<AttemptId> RunAsync(IActorRef partition, string suffix) =>
        new(
            (await AskAndExpectAsync<JobReply.RunAccepted>(partition, new JobCommand.Run(Name, suffix))).Execution,
            "n1",
            1
        );

    private sealed class ReaderWithDeadPartition(IActorRef both) : AlertFactsReader([both, both], Until.Patience)
    {
        public bool IsRepaired { get; set; }

        protected override Task<T> AskAsync<T>(
            int index,
            Func<Partition, DateTimeOffset, T> read,
            CancellationToken cancel
        ) =>
            index == 0 || IsRepaired
                ? base.AskAsync(index, read, cancel)
                : Task.FromException<T>(new AskTimeoutException("no response"));
    }
}
