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
        var dependent = Gen.Select(Gen.Int[1, 1000], Gen.Enum<AfterOn>(), Gen.Enum<AfterJoin>());
        var step = Gen.Select(Gen.Int[0, 13], Gen.Int[0, 1000], Gen.Int[1, 6]);
        Gen.Select(dependent.Array[2, 5], step.Array[1, 50])
            .Seeded()
            .Sample(
                (dependents, steps) =>
                {
                    var chain = Build(dependents);
                    var time = 0;
                    foreach (var (what, which, outcome) in steps)
                        time = ApplyStep(chain, what, which, (Outcome)outcome, time);
                    RunToCompletion(chain);

                    Assert.All(chain.Jobs, job => Assert.Empty(Joins.GetAwaitedParents(job)));
                    Assert.All(chain.Jobs, job =>
                        Assert.DoesNotContain(job.DependentInbox.Joins, join => !join.Settled)
                    );
                    AssertResolvedOnce(chain);
                },
                iter: 1000
            );
    }

    // Builds two scheduled jobs, due every 10 s and every 20 s, and dependent jobs that may depend on any job created
    // before them.
    private static Chain Build((int Parents, AfterOn On, AfterJoin Join)[] dependents)
    {
        var chain = new Chain();
        chain.Put("j0", "@every 10s");
        chain.Ask(
            new JobCommand.Put(
                Story.Definition("@every 20s") with
                {
                    Name = JobId.Parse("j1"),
                    Misfire = new MisfirePolicy(CatchUp.Skip, TimeSpan.FromHours(1)),
                }
            )
        );
        foreach (var (i, (parents, on, join)) in dependents.Index())
        {
            var named = Enumerable
                .Range(0, i + 2)
                .Where(p => (parents >> p & 1) == 1)
                .DefaultIfEmpty(i + 1)
                .Select(p => $"j{p}")
                .ToArray();
            chain.PutAfter($"j{i + 2}", on, join, named);
        }

        return chain;
    }

    private static int ApplyStep(Chain chain, int action, int selector, Outcome outcome, int time)
    {
        var jobs = chain.Jobs.Where(j => !j.Deleted).OrderBy(j => j.Name).ToList();
        if (jobs.Count == 0)
            return time;
        var job = jobs[selector % jobs.Count];
        switch (action)
        {
            case 0 when selector % 5 == 0:
                chain.Ask(new JobCommand.Delete(job.Name));
                break;
            case 1:
                chain.Ask(new JobCommand.Pause(job.Name, ""));
                break;
            case 2:
                chain.Ask(new JobCommand.Resume(job.Name));
                break;
            case 3:
                chain.Run(job.Name.Value);
                break;
            case 4 or 5 when job.Last is { IsEmpty: false } last:
                chain.Rerun(GetOriginalExecution(chain, last[selector % last.Count].Execution));
                break;
            case 6:
                chain.CheckAwaitedResults();
                break;
            case 7 or 8 or 9:
                time += 10;
                chain.At(time);
                break;
            default:
                if (
                    job.Open is { IsEmpty: false } open
                    && open[selector % open.Length] is var one
                    && one.Due <= chain.Now
                )
                    chain.Finish(one, outcome);
                break;
        }

        return time;
    }

    // Maps a rerun to the execution that it replaced.
    private static ExecutionId GetOriginalExecution(Chain chain, ExecutionId id) =>
        chain.Events.OfType<JobEvent.ExecutionPlanned>().FirstOrDefault(e => e.Execution == id)?.ReplacedSuffix
            is { } place
            ? id with
            {
                Suffix = place,
            }
            : id;

    private static void RunToCompletion(Chain chain)
    {
        foreach (var job in chain.Jobs.Where(j => j.Pause is not null).Select(j => j.Name).ToList())
            chain.Ask(new JobCommand.Resume(job));
        // Each iteration moves the results at least one job further down the dependency graph.
        for (var i = 0; i < chain.Jobs.Count() || chain.Jobs.Any(j => !j.Open.IsEmpty); i++)
        {
            foreach (var open in chain.Jobs.SelectMany(j => j.Open).ToList())
                chain.Finish(open, Outcome.Succeeded);
            chain.CheckAwaitedResults();
            Assert.True(i < 100, "the chain comes to no end");
        }
    }

    private static void AssertResolvedOnce(Chain chain)
    {
        foreach (var decisions in chain.Events.GroupBy(GetResolvedExecution).Where(g => g.Key is not null))
        {
            // Manual reruns are unlimited, but a dependency triggers at most one run. A due time can be skipped twice
            // only if an upstream job was rerun in between.
            var fates = decisions.Select(e => e is JobEvent.JoinSkipped ? "skipped" : "runs").ToList();
            var revived = chain
                .Events.OfType<JobEvent.ParentEnded>()
                .Count(e => e.Revives && e.Parent with { Job = e.Job } == decisions.Key);
            Assert.True(
                fates.Count <= 1 + revived && !fates.SkipLast(1).Contains("runs"),
                $"{decisions.Key}: {string.Join(", ", fates)}, revived {revived} times"
            );
        }

        // Every upstream result must have led to a run or a skip.
        foreach (var upstreamResult in chain.Events.OfType<JobEvent.ParentEnded>())
        {
            var id = upstreamResult.Parent with { Job = upstreamResult.Job };
            Assert.True(
                upstreamResult.Again
                    || chain.Events.Any(e =>
                        GetResolvedExecution(e) == id
                        || e is JobEvent.ExecutionPlanned { ReplacedSuffix: { } place } x
                            && x.Execution with { Suffix = place } == id
                    ),
                $"{id} has no fate"
            );
        }
    }

    private static ExecutionId? GetResolvedExecution(JobEvent e) =>
        e switch
        {
            JobEvent.ExecutionPlanned { Trigger: Trigger.After } x => x.Execution,
            JobEvent.JoinSkipped x => x.Execution,
            _ => null,
        };
}
