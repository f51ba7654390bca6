using Dcron.Chaos.Rollback;
using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Tests.Rollback;

public sealed class RollbackRulesSpec
{
    private static readonly DateTimeOffset Start = new(2026, 11, 24, 7, 8, 9, TimeSpan.Zero);

    [Theory]
    [InlineData("s1", 1)]
    [InlineData("s2", 1)]
    [InlineData("s1", 2)]
    public void Any_second_start_of_a_due_time_is_a_repeat(string node, int attempt)
    {
        var first = new LedgerLine(ExecutionName.Format("payroll", Start), "s1", 1, 1, 100, true, Start, Start);

        Assert.Empty(RollbackRules.FindRepeats([first, first with { IsStart = false }]));
        Assert.Single(RollbackRules.FindRepeats([first, first with { Node = node, Attempt = attempt }]));
    }

    [Theory]
    [InlineData("^$", 11, 31)]
    [InlineData("^failover 3 .* no rollback was notified$", 11, 12)]
    [InlineData("^failover 2 .* lost nothing", 11, 21, 31)]
    [InlineData("before the first failover$", 9, 11, 31)]
    public void Exactly_the_failovers_with_loss_must_be_notified(string expected, params int[] alertSeconds)
    {
        var violations = RollbackRules.FindWrongNotifications(
            [Failover(1, loss: 1), Failover(2, loss: 0), Failover(3, loss: 5)],
            alertSeconds.Select(second => Start.AddSeconds(second))
        );

        Assert.Matches(expected, string.Join('\n', violations));

        static (StoreFailover, DateTimeOffset) Failover(int number, int loss) =>
            (new(number, "etcd", NodeState.Running, TimeSpan.FromSeconds(loss)), Start.AddSeconds(10 * number));
    }

    [Fact]
    public void The_long_form_loses_writes_on_each_store_in_each_node_state()
    {
        var plan = StoreFailover.Plan(new RollbackOptions { Seed = 1 }).ToList();

        Assert.Equal(50, plan.Count);
        Assert.Equal(6, plan.Where(f => f.LosesWrites).DistinctBy(f => (f.Store, f.Nodes)).Count());
        Assert.Equal(2, plan.Where(f => !f.LosesWrites).DistinctBy(f => f.Store).Count());
    }

    [Fact]
    public void A_daily_schedule_names_its_time() =>
        Assert.Equal("9 8 7 * * *", PeriodicSchedule.DailyAt(Start).CronExpression);
}
