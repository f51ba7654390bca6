using System.Collections.Immutable;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;
using Dcron.Core.Work;
using Dcron.Ui.Jobs;
using Dcron.Ui.Now;

namespace Dcron.Ui.Tests.Now;

public sealed class StuckJobsSpec
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);

    private static readonly NodeView[] Nodes =
        [new("n1", "127.0.0.1:1", [NodeRoles.Executor], ImmutableSortedDictionary<string, string>.Empty.Add("dc", "eu"), "up", Armed: 0, Running: 0, Queued: 0, ClockOffset: null)];

    [Fact]
    public void Names_the_jobs_that_no_node_can_run_and_those_that_nothing_starts()
    {
        var jobs = new[] { Job("train", "0 3 * * *", "gpu=a100"), Job("plain", "0 3 * * *", "dc=eu"), After("report", "load"), After("mail", "plain"), Job("held", "0 3 * * *", "gpu=a100") with { Pause = new Pause(Noon, "") } };

        var stuck = StuckJobs.Of(jobs, new JobBlockers(Nodes, name => jobs.Any(j => j.Definition.Name == name), default));

        Assert.Equal([("report", "upstream job not found: load"), ("train", "none of 1 executors has gpu=a100")], stuck.First.Select(j => (j.Job.Value, j.Why)));
    }

    [Fact]
    public void Shows_a_page_of_many()
    {
        var stuck = StuckJobs.Of(Enumerable.Range(0, 100).Select(i => Job("job-" + i, "0 3 * * *", "gpu=a100")), new JobBlockers(Nodes, _ => true, default));

        Assert.Equal((100, StuckJobs.MaxShown), (stuck.Total, stuck.First.Length));
    }

    [Fact]
    public void Says_nothing_of_nodes_that_are_not_known_yet() =>
        Assert.Null(new JobBlockers([], _ => true, default).Why(Job("train", "0 3 * * *", "gpu=a100")));

    private static JobView Job(string name, string schedule, string tag)
    {
        var job = JobId.Of(name);
        var target = new Target(ImmutableSortedDictionary<string, string>.Empty.Add(tag.Split('=')[0], tag.Split('=')[1]), 1);
        return View(new JobDefinition { Name = job, Schedule = ScheduleParser.Parse(schedule, null, job), Work = new NoopWork(), Target = target });
    }

    private static JobView After(string name, string parent) =>
        View(new JobDefinition { Name = JobId.Of(name), Schedule = new AfterSchedule([JobId.Of(parent)], default, default), Work = new NoopWork() });

    private static JobView View(JobDefinition job) => new(job, 1, Noon, Noon, null, Noon, [], [], []);
}
