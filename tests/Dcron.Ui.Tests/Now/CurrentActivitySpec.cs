using System.Collections.Immutable;
using Dcron.Actors.Projection;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Findings;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;
using Dcron.Ui.Editor;
using Dcron.Ui.Now;

namespace Dcron.Ui.Tests.Now;

public sealed class CurrentActivitySpec
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);

    [Fact]
    public void Lists_running_attempts_longest_first_and_overdue_attempts_as_waiting()
    {
        var view = View(
            Job("a", [], Attempt("a", AttemptState.Running, 5), Attempt("a", AttemptState.Armed, -10)),
            Job("b", [], Attempt("b", AttemptState.Running, 60)),
            Job("c", [], Attempt("c", AttemptState.Unplaced, 30, "no node has the tag dc=eu"))
        );

        Assert.Equal(["b", "a"], view.RunningAttempts.Select(r => r.Execution.Job.Value));
        Assert.Equal("no node has the tag dc=eu", Assert.Single(view.WaitingAttempts).WaitReason);
        Assert.Equal((2, 1), (view.RunningTotal, view.WaitingTotal));
    }

    [Fact]
    public void Lists_each_job_once_by_next_due_time_and_counts_what_is_due_in_the_next_hour()
    {
        var view = View(
            Job("a", [-1, 2, 4]),
            Job("b", [2, 3]),
            Job("late", [61]),
            Job("never", []),
            Job("c", [2]),
            Job("d", [2])
        );

        var next = view.NextDueTimes[0];
        Assert.Equal("late", Assert.Single(view.NextDueTimes[^1].Jobs).Value);
        Assert.Equal((Noon.AddMinutes(2), 4), (next.DueTime, next.JobCount));
        Assert.Equal(["a", "b", "c"], next.Jobs.Select(j => j.Value));
        Assert.Equal(4, view.JobsDueSoonCount);
    }

    [Fact]
    public void Limits_long_lists_but_reports_their_totals()
    {
        var view = View([
            .. Enumerable
                .Range(0, 100)
                .Select(i => Job("job-" + i, [i % 50 + 1], Attempt("job-" + i, AttemptState.Running, i))),
        ]);

        Assert.Equal(
            (CurrentActivity.MaxShown, 100, CurrentActivity.MaxShown, 100),
            (view.RunningAttempts.Length, view.RunningTotal, view.NextDueTimes.Length, view.JobsDueSoonCount)
        );
    }

    [Fact]
    public void Shows_running_executions_of_deleted_jobs()
    {
        var readModel = JobReadModel.Create(
            [Job("a", [], Attempt("a", AttemptState.Running, 5))],
            1,
            complete: true,
            staleSince: null,
            [Attempt("deleted", AttemptState.Running, 60)]
        );

        var view = CurrentActivity.Create(readModel.Jobs, readModel.OpenExecutionsOfDeletedJobs, Noon);

        Assert.Equal(["deleted", "a"], view.RunningAttempts.Select(r => r.Execution.Job.Value));
    }

    [Fact]
    public void Problems_are_grouped_by_cause_and_ordered_by_impact()
    {
        FailingJob[] failing =
        [
            Failing("alone", "failed", "exit code 1"),
            Failing("also-alone", "failed", "exit code 1"),
            Failing("a", "failed", "exit code 1: no route"),
            Failing("b", "failed", "exit code 1: no route"),
            Failing("root", "failed", "exit code 1: disk full"),
            Failing("child", "upstream", "", after: "root"),
            Failing("grandchild", "upstream", "", after: "child"),
            Failing("stopped", "quarantined", "unreadable") with
            {
                Finding = new Finding(FindingCode.ForReason(MissReason.Quarantined).Ongoing, "unreadable"),
            },
        ];

        var groups = ProblemGroup
            .GroupByCause(failing)
            .Select(group =>
                $"{string.Join('+', group.Jobs.Select(one => one.Job.Definition.Name))}>{string.Join('+', group.BlockedDependents.Select(job => job.Definition.Name))}"
            );

        Assert.Equal(["stopped>", "root>child+grandchild", "a+b>", "alone>", "also-alone>"], groups);
    }

    private static FailingJob Failing(string name, string code, string cause, string? after = null)
    {
        var job = Job(name, []) with
        {
            LastOutcomes =
            [
                new LastOutcome(ExecutionId.Scheduled(JobId.Parse(name), Noon), Outcome.Failed, "exit code 1", Noon),
            ],
        };
        if (after is not null)
        {
            var draft = JobDraft.ForNewJob();
            draft.SetYaml($"name: {name}\nafter: {{jobs: [{after}]}}\nwork: {{kind: noop}}");
            job = job with { Definition = draft.Definition! };
        }

        return new FailingJob(
            job,
            JobFindings.FromRuns(
                job.Definition.Name,
                after is null ? AlertKind.Failed : AlertKind.Skipped,
                cause,
                null,
                MissReasons.FromCode(code)
            )
        );
    }

    private static CurrentActivity View(params JobView[] jobs) => CurrentActivity.Create(jobs, [], Noon);

    private static JobView Job(string name, int[] next, params ExecutionView[] open)
    {
        var job = JobId.Parse(name);
        return new JobView(
            new JobDefinition
            {
                Name = job,
                Schedule = ScheduleParser.Parse("@manually", null, job),
                Work = new NoopWork(),
            },
            1,
            Noon,
            Noon,
            null,
            Noon,
            [.. next.Select(m => Noon.AddMinutes(m))],
            [.. open],
            []
        );
    }

    private static ExecutionView Attempt(string job, AttemptState state, int secondsAgo, string reason = "")
    {
        var since = Noon.AddSeconds(-secondsAgo);
        var id = ExecutionId.Scheduled(JobId.Parse(job), since);
        var attempt = new AttemptView(
            new AttemptId(id, "n1", 1),
            state,
            since,
            state == AttemptState.Running ? since : null,
            null
        )
        {
            Reason = reason,
        };
        return new ExecutionView(id, Trigger.Schedule, 1, [attempt]);
    }
}
