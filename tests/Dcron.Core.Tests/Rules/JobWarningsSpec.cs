using System.Collections.Immutable;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;

namespace Dcron.Core.Tests.Rules;

public sealed class JobWarningsSpec
{
    [Theory]
    [InlineData("", "a:up", null)]
    [InlineData("gpu=a100", "a:up b:up:gpu=a100", null)]
    [InlineData("gpu=a100", "a:up b:up:gpu=t4", "target: none of 2 executors has gpu=a100")]
    [InlineData("gpu=a100", "a:up b:down:gpu=a100", "target: none of 1 executors has gpu=a100")]
    [InlineData("gpu=a100", "a:up b:drained:gpu=a100", "target: no node can run it now: b is drained")]
    [InlineData(
        "gpu=a100",
        "a:unreachable:gpu=a100 b:drained:gpu=a100",
        "target: no node can run it now: a is unreachable, b is drained"
    )]
    [InlineData("gpu=a100", "a:joining:gpu=a100", null)]
    [InlineData("", "a:api", "target: no executor is up")]
    [InlineData("gpu=a100", "", null)] // no node is known yet, not even this one
    public void Warns_when_no_node_can_run_the_job(string tags, string nodes, string? warning)
    {
        var known = nodes.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(Node).ToList();
        Assert.True(ScheduleParser.TryParse("@manually", null, JobId.Parse("train"), out var schedule, out _));

        Assert.Equal(
            warning is null ? [] : [warning],
            (IEnumerable<string>)
                JobWarnings.Collect(Target.AnyOneNode with { Tags = Tags(tags) }, schedule, known, _ => true)
        );
    }

    [Fact]
    public void Warns_about_each_upstream_job_that_does_not_exist()
    {
        var after = new AfterSchedule(
            [JobId.Parse("extract"), JobId.Parse("load"), JobId.Parse("stock")],
            AfterOn.Success,
            AfterJoin.All
        );

        var warnings = JobWarnings.Collect(Target.AnyOneNode, after, [Node("a:up")], job => job.Value == "load");

        Assert.Equal(["after: job 'extract' does not exist yet", "after: job 'stock' does not exist yet"], warnings);
    }

    // Parses name:status:tags. The status 'api' means a node without the executor role.
    private static NodeView Node(string text)
    {
        var parts = text.Split(':');
        var view = new NodeView(
            parts[0],
            "",
            [parts[1] == "api" ? NodeRoles.Api : NodeRoles.Executor],
            Tags(parts.ElementAtOrDefault(2) ?? ""),
            parts[1] is "api" or "drained" ? NodeStatus.Up : NodeStatusNames.Parse(parts[1]),
            null,
            null,
            null,
            null
        );
        return parts[1] == "drained"
            ? view with
            {
                Drain = new Drain(parts[0], "", "", DateTimeOffset.UnixEpoch),
            }
            : view;
    }

    private static ImmutableSortedDictionary<string, string> Tags(string text) =>
        text.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(t => t.Split('='))
            .ToImmutableSortedDictionary(t => t[0], t => t[1], StringComparer.Ordinal);
}
