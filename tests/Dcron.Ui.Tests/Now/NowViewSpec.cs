using System.Collections.Immutable;
using Dcron.Actors.Projection;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;
using Dcron.Ui.Now;

namespace Dcron.Ui.Tests.Now;

public sealed class NowViewSpec
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);

    [Fact]
    public void Shows_the_longest_running_first_and_what_should_have_started()
    {
        var view = View(
            Job("a", [], Attempt("a", AttemptState.Running, 5), Attempt("a", AttemptState.Armed, -10)),
            Job("b", [], Attempt("b", AttemptState.Running, 60)),
            Job("c", [], Attempt("c", AttemptState.Unplaced, 30, "no node has the tag dc=eu")));

        Assert.Equal(["b", "a"], view.Running.Select(r => r.Execution.Job.Value));
        Assert.Equal("no node has the tag dc=eu", Assert.Single(view.Waiting).Reason);
        Assert.Equal((2, 1, 2), (view.RunningTotal, view.WaitingTotal, view.ByNode["n1"]));
    }

    [Fact]
    public void Names_each_job_once_by_its_next_due_time_within_the_hour()
    {
        var view = View(
            Job("a", [-1, 2, 4]), Job("b", [2, 3]), Job("late", [61]), Job("never", []),
            Job("c", [2]), Job("d", [2]));

        var next = Assert.Single(view.Next);
        Assert.Equal((Noon.AddMinutes(2), 4), (next.Due, next.Total));
        Assert.Equal(["a", "b", "c"], next.Jobs.Select(j => j.Value));
        Assert.Equal(4, view.NextTotal);
    }

    [Fact]
    public void Shows_a_page_of_many()
    {
        var view = View([.. Enumerable.Range(0, 100).Select(i => Job("job-" + i, [i % 50 + 1], Attempt("job-" + i, AttemptState.Running, i)))]);

        Assert.Equal((NowView.MaxShown, 100, NowView.MaxShown, 100), (view.Running.Length, view.RunningTotal, view.Next.Length, view.NextTotal));
    }

    [Fact]
    public void Shows_what_a_deleted_job_still_runs()
    {
        var picture = JobReadModel.Of([Job("a", [], Attempt("a", AttemptState.Running, 5))], 1, complete: true, staleSince: null,
            [Attempt("deleted", AttemptState.Running, 60)]);

        var view = NowView.Of(picture, Noon);

        Assert.Equal(["deleted", "a"], view.Running.Select(r => r.Execution.Job.Value));
        Assert.Equal(2, view.ByNode["n1"]);
    }

    private static NowView View(params JobView[] jobs) => NowView.Of(JobReadModel.Of(jobs, 1, complete: true, staleSince: null), Noon);

    private static JobView Job(string name, int[] next, params ExecutionView[] open)
    {
        var job = JobId.Of(name);
        return new JobView(
            new JobDefinition { Name = job, Schedule = ScheduleParser.Parse("@manually", null, job), Work = new NoopWork() }, 1, Noon, Noon, null, Noon, [.. next.Select(m => Noon.AddMinutes(m))], [.. open], []);
    }

    private static ExecutionView Attempt(string job, AttemptState state, int secondsAgo, string reason = "")
    {
        var since = Noon.AddSeconds(-secondsAgo);
        var id = ExecutionId.Scheduled(JobId.Of(job), since);
        var attempt = new AttemptView(new AttemptId(id, "n1", 1), state, since, state == AttemptState.Running ? since : null, null) { Reason = reason };
        return new ExecutionView(id, Trigger.Schedule, 1, [attempt]);
    }
}
