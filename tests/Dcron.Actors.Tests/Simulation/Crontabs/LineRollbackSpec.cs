using Dcron.Core.Jobs;
using Dcron.Core.Rules;

namespace Dcron.Actors.Tests.Simulation.Crontabs;

/// <summary>The store loses results of a per-node line that the node has already dropped.</summary>
public sealed class LineRollbackSpec
{
    [Theory]
    [InlineData("work")]
    [InlineData("slow")]
    public void A_lost_result_is_recorded_at_once_as_possibly_run(string command)
    {
        using var world = new CrontabWorld();
        var line = new Line("daily", "10 0 10 * * *", command);
        world.AddMachine("a", line);
        world.Run(40);

        world.RollBack(seconds: command == "slow" ? 10 : 35);
        world.Run(3);

        var reasons = world.Events.Select(e =>
            (e as JobEvent.DueTimesSkipped)?.Reason ?? (e as JobEvent.ExecutionEnded)?.Reason
        );
        Assert.Equal([Rollbacks.MayHaveRunReason], reasons.OfType<string>());
        Assert.Equal([10], world.GetStartedSeconds(line.IdOn("a")));
    }
}
