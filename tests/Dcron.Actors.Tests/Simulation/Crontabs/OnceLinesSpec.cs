using Dcron.Core.Definitions;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Work;

namespace Dcron.Actors.Tests.Simulation.Crontabs;

public sealed class OnceLinesSpec : IDisposable
{
    private static readonly Line Old = new("report", "*/10 * * * * *", "old") { IsOnce = true };
    private static readonly Line New = Old with { Command = "new" };
    private static readonly JobId Id = Old.IdOn("a");

    private readonly CrontabWorld world = new();

    public OnceLinesSpec()
    {
        foreach (var name in new[] { "a", "b", "c" })
            world.AddMachine(name, Old);
        world.AddMachine("without");
        world.Run(5);
    }

    public void Dispose() => world.Dispose();

    [Fact]
    public void A_rolling_deploy_runs_each_due_time_once_and_uses_the_version_that_most_nodes_have()
    {
        foreach (var machine in world.Machines.Take(3))
        {
            machine.WriteCrontab(New);
            world.Run(20);
        }

        Assert.Equal([10, 20, 30, 40, 50, 60], world.GetStartedSeconds(Id));
        Assert.Equal(["old", "old", "new", "new", "new", "new"], world.Starts.Select(start => start.Command));
        Assert.Equal(["a", "b", "c"], world.FindJob(Id)!.Definition.Crontab!.Nodes.AsEnumerable());
    }

    [Fact]
    public void A_rolling_deploy_of_a_new_schedule_keeps_the_job_and_switches_once_most_nodes_have_it()
    {
        foreach (var machine in world.Machines.Take(3))
        {
            machine.WriteCrontab(Old with { Schedule = "8/10 * * * * *" });
            world.Run(20);
        }

        Assert.Equal([10, 20, 28, 38, 48, 58], world.GetStartedSeconds(Id));
        Assert.Equal(6, world.FindJob(Id)!.Counters.Succeeded);
    }

    [Fact]
    public void An_armed_attempt_moves_off_a_node_whose_line_changed_even_across_a_failover()
    {
        var armed = world.Machines.Single(machine => machine.Name == world.FindJob(Id)!.Open[0].Attempts[0].Id.Node);
        world.Run(4.75);
        armed.WriteCrontab(New);
        world.Run(0.25);
        world.FailOver();
        world.Run(5);

        var (id, command) = Assert.Single(world.Starts);
        Assert.Equal(("old", 2), (command, id.Number));
        Assert.NotEqual(armed.Name, id.Node);
        Assert.Equal(Outcome.Succeeded, world.FindJob(Id)!.Last[0].Outcome);
    }

    [Fact]
    public void The_minority_version_becomes_active_when_the_majority_is_down()
    {
        world.Machines[0].WriteCrontab(New);
        world.Run(10);
        world.Machines[1].LosePower();
        world.Machines[2].LosePower();
        world.Run(10);

        Assert.Equal(["old", "new"], world.Starts.Select(start => start.Command));
    }

    [Fact]
    public void The_job_stays_while_only_absent_nodes_have_the_line()
    {
        world.Machines[1].LosePower();
        world.Machines[2].LosePower();
        world.Run(20);
        world.Machines[0].WriteCrontab();
        world.Run(5);

        Assert.Equal(["b", "c"], world.FindJob(Id)!.Definition.Crontab!.Nodes.AsEnumerable());
    }

    [Fact]
    public void Neither_a_failover_nor_a_restart_creates_a_revision()
    {
        world.Machines[0].WriteCrontab(New);
        world.Run(10);
        var revision = world.FindJob(Id)!.Revision;

        world.FailOver();
        world.Run(15);
        world.Machines[1].Crash();
        world.Run(5);
        world.Machines[1].Start();
        world.Run(5);

        Assert.Equal(revision, world.FindJob(Id)!.Revision);
    }

    [Fact]
    public void Nodes_report_an_inactive_version_until_the_deploy_is_complete()
    {
        foreach (var (machine, outvoted) in world.Machines.Zip(["a", "c", ""]))
        {
            machine.WriteCrontab(New);
            world.Run(2);
            var reporting = world.Machines.Where(one =>
                one.Problems.Any(text => text.Contains("another version is active", StringComparison.Ordinal))
            );
            Assert.Equal(outvoted, string.Concat(reporting.Select(one => one.Name)));
        }
    }

    [Fact]
    public void A_node_in_a_different_time_zone_is_advised_to_set_CRON_TZ()
    {
        world.Machines[0].WriteCrontab(Old with { Zone = "Europe/Berlin" });
        world.Run(2);

        Assert.EndsWith("Set CRON_TZ in the file", Assert.Single(world.Machines[0].Problems));
    }

    [Fact]
    public void A_node_can_declare_only_its_own_lines_and_only_crontab_fields()
    {
        var once = Old.ToWatchedLine("a").SanitizedJob;
        var plain = (Old with { IsOnce = false }).ToWatchedLine("b").SanitizedJob;

        Assert.Null(WatchedJobs.SanitizeDeclaredJob(plain, "a"));
        Assert.Null(
            WatchedJobs.SanitizeDeclaredJob(plain with { Crontab = plain.Crontab! with { Nodes = ["a"] } }, "a")
        );
        Assert.Null(WatchedJobs.SanitizeDeclaredJob(once with { Name = JobId.Parse("payroll") }, "a"));
        Assert.Null(
            WatchedJobs.SanitizeDeclaredJob(once with { Work = (ShellWork)once.Work with { User = "eve" } }, "a")
        );
        Assert.Equal(
            once,
            WatchedJobs.SanitizeDeclaredJob(
                once with
                {
                    Priority = 100,
                    OnLost = OnLost.Rerun,
                    Target = once.Target with { Nodes = null },
                },
                "a"
            )
        );
    }
}
