using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;

namespace Dcron.Actors.Tests.Scheduler;

public sealed class DrainRulesSpec
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);
    private static readonly Drain ExistingDrain = new("n1", "new disk", "ada", Noon);
    private static readonly Drains Drains = Drains.None.With(ExistingDrain);

    [Fact]
    public void A_drain_restored_from_a_backup_keeps_its_start_time() =>
        Assert.Equal(
            ExistingDrain,
            DrainRules
                .Decide(Drains.None, new DrainNode("n1", "new disk", "ada") { At = Noon }, Noon.AddDays(1))
                .Answer.Drain
        );

    [Fact]
    public void Drains_and_undrains_a_node()
    {
        var drained = DrainRules.Decide(Drains.None, new DrainNode("n1", "new disk", "ada"), Noon);
        Assert.Equal((JobChange.Created, ExistingDrain), (drained.Answer.Change, drained.Answer.Drain));
        Assert.Equal([ExistingDrain], drained.NewDrains!.Nodes);

        var back = DrainRules.Decide(drained.NewDrains, new UndrainNode("n1"));
        Assert.Equal((JobChange.Deleted, ExistingDrain), (back.Answer.Change, back.Answer.Drain));
        Assert.Empty(back.NewDrains!.Nodes);
    }

    [Fact]
    public void A_new_reason_updates_the_drain_and_keeps_its_start_time()
    {
        var again = DrainRules.Decide(Drains, new DrainNode("n1", "two disks", "ada"), Noon.AddHours(1));

        Assert.Equal(
            (JobChange.Updated, ExistingDrain with { Reason = "two disks" }),
            (again.Answer.Change, again.Answer.Drain)
        );
    }

    [Fact]
    public void Records_nothing_if_nothing_changes()
    {
        Assert.Equal(
            new DrainRules.Decision(new DrainAnswer(JobChange.None, ExistingDrain), null),
            DrainRules.Decide(Drains, new DrainNode("n1", "new disk", "ada"), Noon.AddHours(1))
        );
        Assert.Equal(
            new DrainRules.Decision(new DrainAnswer(JobChange.None, null), null),
            DrainRules.Decide(Drains, new UndrainNode("n2"))
        );
    }
}
