using System.Collections.Immutable;
using Akka.Actor;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Work;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>The roster: a partition's record of which executors were available to its jobs, and when.</summary>
public sealed class PartitionRosterSpec(ITestOutputHelper output) : PartitionTest(output)
{
    [Fact]
    public async Task Persists_roster_changes_only_together_with_the_next_job_events()
    {
        var partition = await StartAsync();
        var before = Entries.Length;
        ConnectNode1(partition);
        ConnectNode2(partition);
        await DrainMailboxAsync(partition);
        Assert.Equal(before, Entries.Length);

        await PutAsync(partition, Job("a"));
        await PutAsync(partition, Job("b"));

        var first = Entries.OfType<PartitionEvents>().First();
        var second = Entries.OfType<PartitionEvents>().Last();
        Assert.Equal(["n1 Able", "n2 Able"], first.RosterChanges.Select(c => $"{c.Node} {c.Standing}"));
        Assert.Empty(second.RosterChanges);
    }

    [Fact]
    public async Task Records_each_change_of_a_node_status_once()
    {
        var partition = await StartAsync();
        ConnectNode1(partition);
        ConnectNode1(partition);
        partition.Tell(new NodeUnavailable(N1.Incarnation));
        ConnectNode1(partition);
        partition.Tell(new NodeLeaving(N1.Incarnation));
        partition.Tell(new NodeUnavailable(N1.Incarnation, IsRemoved: true));
        partition.Tell(new NodeGone(N1.Incarnation));
        await PutAsync(partition, Job("a"));

        Assert.Equal(
            ["Able", "Unreachable", "Able", "Draining", "Gone"],
            (await GetRosterAsync(partition)).Changes.Select(c => c.Standing.ToString())
        );
    }

    [Fact]
    public async Task Keeps_a_restarted_node_available_when_its_old_process_is_removed()
    {
        var partition = await StartAsync();
        ConnectNode1(partition);
        partition.Tell(new NodeReady(N1 with { Incarnation = new Incarnation(77) }, Link1.Ref, [], 0, Session, []));
        partition.Tell(new NodeGone(N1.Incarnation));
        await PutAsync(partition, Job("a"));

        Assert.Equal(["n1 Able"], (await GetRosterAsync(partition)).Changes.Select(c => $"{c.Node} {c.Standing}"));
    }

    [Fact]
    public async Task A_failover_keeps_the_roster_and_marks_nodes_that_have_not_reconnected()
    {
        var partition = await StartAsync();
        ConnectNode1(partition);
        ConnectNode2(partition);
        await PutAsync(partition, Job("a"));
        Clock.Advance(TimeSpan.FromSeconds(1));

        var next = await FailOverAsync(partition);
        ConnectNode2(next);
        await DrainMailboxAsync(next);

        var roster = await GetRosterAsync(next);
        Assert.Equal(["n1 Able", "n2 Able"], roster.GetStatesAt(Noon)!.Values.Select(c => $"{c.Node} {c.Standing}"));
        Assert.Equal(
            ["n1 Unheard", "n2 Able"],
            roster.GetStatesAt(Clock.GetUtcNow())!.Values.Select(c => $"{c.Node} {c.Standing}")
        );
    }

    [Fact]
    public async Task Persists_the_grace_period_for_adoption_immediately_if_the_node_has_attempts()
    {
        var partition = await StartAsync();
        var armed = await PutAndArmAsync(partition, Job("a"));
        var grace = TimeSpan.FromMinutes(1);

        partition.Tell(
            new NodeReady(N1, Link1.Ref, [new LedgerEntry(armed.Id, LedgerPhase.Armed, null)], 0, Session, [])
            {
                ReturnGrace = grace,
            }
        );
        await FindAsync(partition, "a");

        var entry = Assert.IsType<PartitionEvents>(Entries[^1]);
        Assert.Empty(entry.Events);
        Assert.Equal(
            new AdoptingProcess(N1.Incarnation, "n1", grace, N1.Incarnation),
            Assert.Single(entry.ReturnGraceChanges)
        );
    }

    [Fact]
    public async Task An_arm_order_carries_the_planning_time_and_the_run_request()
    {
        var overrides = new RunOverrides(ImmutableSortedDictionary<string, string>.Empty.Add("LEVEL", "debug"), []);
        var partition = await StartAsync();
        var armed = await PutAndArmAsync(partition, Job("a") with { Work = new ShellWork { Command = "true" } });
        Assert.Equal((Clock.GetUtcNow(), null), (armed.PlannedAt, armed.Request));

        await AskAndExpectAsync<JobReply.RunAccepted>(
            partition,
            new JobCommand.Run(JobId.Parse("a"), "m1") { Overrides = overrides }
        );

        var run = (await ExpectOrderAsync<Order.Arm>(Link1)).Attempt;
        Assert.Equal(new RunRequest(false, overrides), run.Request);
    }

    private async Task<Roster> GetRosterAsync(IActorRef partition)
    {
        var asker = CreateTestProbe();
        partition.Tell(new PartitionQuery(new FindJob(JobId.Parse("a")) { WithRoster = true }.Evaluate, asker.Ref));
        return (await asker.ExpectMsgAsync<JobFound>()).Roster;
    }
}
