using System.Collections.Immutable;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Core.Tests.Rules;

public sealed class PinnedJobsSpec
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);

    [Fact]
    public void Names_the_jobs_that_no_other_working_node_can_run()
    {
        JobView[] jobs = [Job("anywhere"), Job("ssd", "disk=ssd"), Job("eu", "dc=eu"), Job("nowhere", "gpu=a100")];
        var own = Node("n1", "disk=ssd", "dc=eu");
        var other = Node("n2", "dc=eu");
        var drained = Node("n3", "disk=ssd") with { Drain = new Drain("n3", "", "", Noon) };

        Assert.Equal(["ssd"], PinnedToFirstNode(own, other, drained));
        Assert.Equal(
            ["anywhere", "eu", "ssd"],
            PinnedToFirstNode(own, drained, other with { Status = NodeStatus.Unreachable })
        );
        Assert.Equal(["anywhere", "eu", "ssd"], PinnedToFirstNode(own, other with { Roles = ["scheduler"] }));
        Assert.Empty(PinnedToFirstNode(other, own));

        IEnumerable<string> PinnedToFirstNode(params NodeView[] nodes) =>
            PinnedJobs.FindJobsPinnedTo(nodes[0], nodes, jobs).Select(j => j.Value);
    }

    [Fact]
    public void Warns_that_pinned_jobs_will_not_run_during_a_drain()
    {
        Assert.Null(PinnedJobs.GetDrainWarning("n1", []));
        Assert.Equal(
            "No other node can run ssd: it will not run until n1 is undrained.",
            PinnedJobs.GetDrainWarning("n1", ["ssd"])
        );
    }

    private static NodeView Node(string name, params string[] tags) =>
        new(
            name,
            "127.0.0.1:1",
            [NodeRoles.Executor],
            Tags(tags),
            NodeStatus.Up,
            Armed: 0,
            Running: 0,
            Queued: 0,
            ClockOffset: null
        );

    private static JobView Job(string name, params string[] tags)
    {
        var job = JobId.Parse(name);
        var definition = new JobDefinition
        {
            Name = job,
            Schedule = ScheduleParser.Parse("@daily", null, job),
            Work = new NoopWork(),
            Target = new Target(Tags(tags), 1),
        };
        return new JobView(definition, 1, Noon, Noon, null, Noon, [], [], []);
    }

    private static ImmutableSortedDictionary<string, string> Tags(string[] tags) =>
        tags.Select(t => t.Split('=')).ToImmutableSortedDictionary(t => t[0], t => t[1]);
}
