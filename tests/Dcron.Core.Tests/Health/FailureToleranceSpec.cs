using System.Collections.Immutable;
using Dcron.Core.Health;
using Dcron.Core.Nodes;

namespace Dcron.Core.Tests.Health;

public sealed class FailureToleranceSpec
{
    [Theory]
    [InlineData("scheduler,executor scheduler,executor", 1, true)]
    [InlineData("scheduler,executor scheduler,executor", 0, false)]
    [InlineData("scheduler,executor scheduler,executor", null, null)]
    [InlineData("scheduler,executor scheduler,executor,down", 1, false)]
    [InlineData("scheduler,executor scheduler", 1, false)]
    [InlineData("scheduler executor executor", null, false)]
    public void Needs_a_standby_a_spare_executor_and_a_quorum(string roles, int? storeTolerance, bool? survives)
    {
        var nodes = roles
            .Split(' ')
            .Select(own => new NodeView(
                "n",
                "",
                [.. own.Split(',')],
                ImmutableSortedDictionary<string, string>.Empty,
                own.Contains("down") ? NodeStatus.Unreachable : NodeStatus.Up,
                0,
                0,
                0,
                null
            ));

        Assert.Equal(survives, FailureTolerance.Evaluate([.. nodes], storeTolerance).Survives);
    }
}
