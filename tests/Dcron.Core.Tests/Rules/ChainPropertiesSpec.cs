using CsCheck;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;

namespace Dcron.Core.Tests.Rules;

/// <summary>Random dependency graphs whose jobs fail, are paused, deleted and rerun.</summary>
public sealed class ChainPropertiesSpec
{
    [Fact]
    public void Every_due_time_is_resolved_and_no_dependent_job_runs_twice()
    {
        var follower = Gen.Select(Gen.Int[1, 1000], Gen.Enum<AfterOn>(), Gen.Enum<AfterJoin>());
        var step = Gen.Select(Gen.Int[0, 13], Gen.Int[0, 1000], Gen.Int[1, 6]);
        Gen.Select(follower.Array[2, 5], step.Array[1, 50]).Seeded().Sample((followers, steps) =>
        {
            var chain = Build(followers);
            var time = 0;
            foreach (var (what, which, outcome) in steps) time = Do(chain, what, which, (Outcome)outcome, time);
            Settle(chain);

            Assert.All(chain.Jobs, job => Assert.Empty(Joins.Awaited(job)));
            Assert.All(chain.Jobs, job => Assert.DoesNotContain(job.FollowerInbox.Joins, join => !join.Settled));
            CheckFates(chain);
        }, iter: 1000);
    }

    // Two scheduled jobs, one at half the rate, and dependent jobs with any earlier jobs upstream.
    private static Chain Build((int Parents, AfterOn On, AfterJoin Join)[] followers)
    {
        var chain = new Chain();
        chain.Put("j0", "@every 10s");
        chain.Ask(new JobCommand.Put(Story.Definition("@every 20s") with { Name = JobId.Of("j1"), Misfire = new MisfirePolicy(CatchUp.Skip, TimeSpan.FromHours(1)) }));
        foreach (var (i, (parents, on, join)) in followers.Index())
        {
            var named = Enumerable.Range(0, i + 2).Where(p => (parents >> p & 1) == 1).DefaultIfEmpty(i + 1).Select(p => $"j{p}").ToArray();
            chain.PutAfter($"j{i + 2}", on, join, named);
        }

        return chain;
    }

    private static int Do(Chain chain, int what, int which, Outcome outcome, int time)
    {
        var jobs = chain.Jobs.Where(j => !j.Deleted).OrderBy(j => j.Name).ToList();
        if (jobs.Count == 0) return time;
        var job = jobs[which % jobs.Count];
        switch (what)
        {
            case 0 when which % 5 == 0: chain.Ask(new JobCommand.Delete(job.Name)); break;
            case 1: chain.Ask(new JobCommand.Pause(job.Name, "")); break;
            case 2: chain.Ask(new JobCommand.Resume(job.Name)); break;
            case 3: chain.Run(job.Name.Value); break;
            case 4 or 5 when job.Last is { IsEmpty: false } last: chain.RunAgain(Place(chain, last[which % last.Length].Execution)); break;
            case 6: chain.Inquire(); break;
            case 7 or 8 or 9:
                time += 10;
                chain.At(time);
                break;
            default:
                if (job.Open is { IsEmpty: false } open && open[which % open.Length] is var one && one.Due <= chain.Now) chain.End(one, outcome);
                break;
        }

        return time;
    }

    // Maps a rerun to the execution that it replaced.
    private static ExecutionId Place(Chain chain, ExecutionId id) =>
        chain.Events.OfType<JobEvent.ExecutionPlanned>().FirstOrDefault(e => e.Execution == id)?.InPlaceOf is { } place ? id with { Suffix = place } : id;

    private static void Settle(Chain chain)
    {
        foreach (var job in chain.Jobs.Where(j => j.Pause is not null).Select(j => j.Name).ToList()) chain.Ask(new JobCommand.Resume(job));
        // Each round propagates results by at least one job.
        for (var i = 0; i < chain.Jobs.Count() || chain.Jobs.Any(j => !j.Open.IsEmpty); i++)
        {
            foreach (var open in chain.Jobs.SelectMany(j => j.Open).ToList()) chain.End(open, Outcome.Succeeded);
            chain.Inquire();
            Assert.True(i < 100, "the chain comes to no end");
        }
    }

    private static void CheckFates(Chain chain)
    {
        foreach (var of in chain.Events.GroupBy(FateOf).Where(g => g.Key is not null))
        {
            // Manual reruns are unlimited, but a dependency triggers at most one run. A due time is skipped again only after a rerun has revived it.
            var fates = of.Select(e => e is JobEvent.JoinSkipped ? "skipped" : "runs").ToList();
            var revived = chain.Events.OfType<JobEvent.ParentEnded>().Count(e => e.Revives && e.Parent with { Job = e.Job } == of.Key);
            Assert.True(fates.Count <= 1 + revived && !fates.SkipLast(1).Contains("runs"), $"{of.Key}: {string.Join(", ", fates)}, revived {revived} times");
        }

        // Every upstream result must have led to a run or a skip.
        foreach (var told in chain.Events.OfType<JobEvent.ParentEnded>())
        {
            var id = told.Parent with { Job = told.Job };
            Assert.True(told.Again || chain.Events.Any(e => FateOf(e) == id || e is JobEvent.ExecutionPlanned { InPlaceOf: { } place } x && x.Execution with { Suffix = place } == id), $"{id} has no fate");
        }
    }

    private static ExecutionId? FateOf(JobEvent e) => e switch
    {
        JobEvent.ExecutionPlanned { Trigger: Trigger.After } x => x.Execution,
        JobEvent.JoinSkipped x => x.Execution,
        _ => null,
    };
}
