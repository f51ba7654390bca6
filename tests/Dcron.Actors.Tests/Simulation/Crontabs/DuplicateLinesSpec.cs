using Dcron.Core.Jobs;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Simulation.Crontabs;

public sealed class DuplicateLinesSpec : IDisposable
{
    private static readonly Line Tick = new("tick", "*/20 * * * * *");
    private static readonly JobId Id = Tick.IdOn("a");

    private readonly CrontabWorld world = new();

    public void Dispose() => world.Dispose();

    [Theory]
    [InlineData("s", 1, "which runs instead of this line")]
    [InlineData("a", 2, "and both run when the whole cluster starts")]
    public void A_reboot_line_that_duplicates_an_imported_job_is_disabled_only_on_the_sole_scheduler_node(
        string node,
        int starts,
        string effect
    )
    {
        var vpn = new Line("vpn", "@reboot");
        var machine = world.AddMachine(node, vpn);
        world.Run(12);
        world.Ask(
            new JobCommand.Put(vpn.ToWatchedLine(node).Job with { Name = JobId.Parse("imported"), Crontab = null })
        );
        world.Run(2);
        Assert.Contains(effect, Assert.Single(machine.Problems));

        machine.LosePower();
        machine.Start();
        world.Run(3);

        Assert.Equal(starts, world.GetStartedSeconds(vpn.IdOn(node)).Length);
    }

    [Theory]
    [InlineData("a:/etc/cron.d/app", 2, true)]
    [InlineData(null, 1, true)]
    [InlineData(null, 2, false)]
    public void A_line_that_duplicates_an_imported_job_is_disabled_only_on_the_source_machine(
        string? source,
        int machines,
        bool yields
    )
    {
        var imported = Tick.ToWatchedLine("a").Job with { Name = JobId.Parse("imported"), Crontab = null };
        var a = world.AddMachine("a", Tick);
        if (machines > 1)
            world.AddMachine("b", Tick);
        world.Run(2);
        world.Ask(
            new JobCommand.Put(
                source is null ? imported : imported with { Labels = imported.Labels.Add("crontab-source", source) }
            )
        );
        world.Run(20);
        Assert.StartsWith("/etc/cron.d/app:1: duplicate of the job imported", Assert.Single(a.Problems));

        world.Ask(new JobCommand.Delete(imported.Name));
        world.Run(20);

        Assert.Equal([20], world.GetStartedSeconds(imported.Name));
        Assert.Equal(yields ? [40] : [20, 40], world.GetStartedSeconds(Id));
        Assert.Equal(2 * (machines - 1), world.GetStartedSeconds(Tick.IdOn("b")).Length);
        Assert.Empty(a.Problems);
    }
}
