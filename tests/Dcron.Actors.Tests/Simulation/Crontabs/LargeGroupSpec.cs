using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Work;

namespace Dcron.Actors.Tests.Simulation.Crontabs;

/// <summary>A <c>once</c> line on so many nodes that their changes share elections.</summary>
public sealed class LargeGroupSpec : IDisposable
{
    private static readonly Line Old = new("report", "*/10 * * * * *", "old") { IsOnce = true };
    private static readonly Line New = Old with { Command = "new" };
    private static readonly JobId Id = Old.IdOn("a");

    private readonly CrontabWorld world = new();

    public LargeGroupSpec()
    {
        for (var i = 0; i < 48; i++)
            world.AddMachine($"web{i}", Old);
        world.Run(15);
    }

    private JobState Job => world.FindJob(Id)!;

    private IEnumerable<string> ListedNodes => Job.Definition.Crontab!.Nodes;

    public void Dispose() => world.Dispose();

    [Fact]
    public void An_arrival_journals_a_constant_number_of_names()
    {
        var before = world.Events.Count();
        for (var i = 0; i < 100; i++)
        {
            world.AddMachine($"new{i}", Old);
            world.Run(0.25);
        }

        var puts = world.Events.Skip(before).OfType<JobEvent.Put>();
        Assert.InRange(puts.Sum(put => put.Definition.Crontab!.Nodes.Length), 100, 9 * 100);
    }

    [Fact]
    public void A_single_arrival_and_a_single_removal_share_one_later_revision()
    {
        world.Ask(new JobCommand.Pause(Id, ""));
        var revision = Job.Revision;
        world.AddMachine("late", Old);
        world.Machines[0].WriteCrontab();
        world.Run(40, step: 1);
        world.Machines[0].LosePower();
        Assert.Equal(revision, Job.Revision);

        world.Run(OnceLines.MaxElectionDelay.TotalSeconds, step: 5);

        Assert.Equal(revision + 1, Job.Revision);
        Assert.Contains("late", ListedNodes);
        Assert.DoesNotContain("web0", ListedNodes);
    }

    [Fact]
    public void An_armed_attempt_leaves_a_node_that_removed_the_line_before_it_is_due()
    {
        world.Machines.Single(machine => machine.Name == Job.Open[0].Attempts[0].Id.Node).WriteCrontab();
        world.Run(10);

        Assert.Equal([10, 20], world.GetStartedSeconds(Id));
        Assert.All(world.Starts, start => Assert.Equal(1, start.Id.Number));
    }

    [Fact]
    public void A_node_that_is_not_listed_yet_takes_over_when_the_others_are_gone()
    {
        world.AddMachine("late", Old);
        world.Run(1);
        foreach (var machine in world.Machines.SkipLast(1))
            machine.LosePower();
        world.Run(9);

        Assert.Equal([10, 20], world.GetStartedSeconds(Id));
        Assert.Equal("late", world.Starts[^1].Id.Node);
    }

    [Fact]
    public void A_rolling_deploy_across_a_failover_runs_every_due_time_and_switches_once()
    {
        foreach (var machine in world.Machines)
        {
            machine.WriteCrontab(New);
            world.Run(1);
            if (machine.Name == "web8")
                world.FailOver();
        }

        Assert.Equal([10, 20, 30, 40, 50, 60], world.GetStartedSeconds(Id));
        Assert.Matches("^(old){3,4}(new){2,3}$", string.Concat(world.Starts.Select(start => start.Command)));
    }
}
