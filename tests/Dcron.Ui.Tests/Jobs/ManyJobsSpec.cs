using Dcron.Actors.Protocol;
using Dcron.Application.Changes;
using Dcron.Application.Jobs;
using Dcron.Core.Changes;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Ui.Changes;
using Dcron.Ui.Editor;
using Dcron.Ui.Jobs;

namespace Dcron.Ui.Tests.Jobs;

public sealed class ManyJobsSpec
{
    private readonly FakeClient client = new();

    [Fact]
    public async Task Pauses_each_job_with_the_reason()
    {
        var jobs = await PutAsync("a", "b", "c");

        var commands = await ApplyAsync(Proposal.Pause(jobs, "maintenance", "", null));

        Assert.True(commands.Completion.IsCompleted);
        Assert.Equal((3, 0), (commands.CompletedCount, commands.RejectedSteps.Count));
        foreach (var job in jobs)
            Assert.Equal("maintenance", (await FindAsync(job))!.Pause!.Reason);
    }

    [Fact]
    public async Task Reports_each_job_that_was_not_deleted_with_the_reason()
    {
        var jobs = await PutAsync("a", "b", "c");
        await client.SendAsync(
            new JobCommand.Put(jobs[1].Definition with { Description = "edited" }),
            CancellationToken.None
        );
        client.RemoveJob(jobs[2].Definition.Name);

        var commands = await ApplyAsync(Proposal.Delete(jobs));

        Assert.Equal(["b", "c"], commands.RejectedSteps.Select(r => r.Thing));
        Assert.Contains(
            "was changed by someone else in the meantime",
            commands.RejectedSteps[0].Text,
            StringComparison.Ordinal
        );
        Assert.Equal("it has been deleted", commands.RejectedSteps[1].Text);
        Assert.Null(await FindAsync(jobs[0]));
        Assert.NotNull(await FindAsync(jobs[1]));
    }

    [Fact]
    public async Task Deletes_a_job_whose_edit_the_page_does_not_show_yet()
    {
        var shown = await PutAsync("a");
        await ApplyAsync(Proposal.EditJob(shown, new EditForm { ["timeout"] = "17m" }.ParsedEdit!));
        client.Projection.IsLagging = true;

        var commands = await ApplyAsync(Proposal.Delete(await BulkDialog.ReadLatestAsync(client.Projection, shown)));

        Assert.Empty(commands.RejectedSteps);
        Assert.Null(await FindAsync(shown[0]));
    }

    [Fact]
    public async Task Acts_on_the_shown_jobs_while_the_job_list_is_incomplete()
    {
        var shown = await PutAsync("a");
        client.Projection.IsPartial = true;

        Assert.Equal(shown, await BulkDialog.ReadLatestAsync(client.Projection, shown));
    }

    [Fact]
    public async Task A_bulk_label_edit_changes_only_the_named_labels()
    {
        var jobs = await PutAsync("a");

        await ApplyAsync(Proposal.EditJob(jobs, new EditForm { ["labels"] = "team=ops, -old" }.ParsedEdit!));

        var job = (await FindAsync(jobs[0]))!.Definition;
        Assert.Equal(
            jobs[0].Definition with
            {
                Labels = jobs[0].Definition.Labels.Remove("old").Add("team", "ops"),
            },
            job
        );
    }

    [Fact]
    public async Task Runs_each_job_once_with_a_shared_execution_suffix()
    {
        await new JobService(client.CreateGuardedClient(), client.AnonymousCaller())
            .RunAll([.. (await PutAsync("a", "b")).Select(job => job.Definition.Name)], "")
            .Completion;

        var runs = client.Commands.OfType<JobCommand.Run>().ToList();
        Assert.Equal(["a", "b"], runs.Select(r => r.Job.Value).Order());
        Assert.Single(runs.Select(r => r.Suffix).Distinct());
    }

    [Fact]
    public async Task Reports_an_unknown_outcome_when_no_scheduler_responds()
    {
        var jobs = await PutAsync("a");
        client.Fault = new SchedulerUnavailableException("no scheduler within 10 s");

        var commands = await ApplyAsync(Proposal.Resume(jobs));

        Assert.Equal(
            "no response, so the change may or may not have been applied: no scheduler within 10 s",
            Assert.Single(commands.RejectedSteps).Text
        );
    }

    [Fact]
    public async Task Lists_the_dependent_jobs_that_a_deletion_orphans()
    {
        var load = (await PutAsync("load"))[0] with { Dependents = [JobId.Parse("stock"), JobId.Parse("report")] };
        var report = (await PutAsync("report"))[0] with { Dependents = [JobId.Parse("mail")] };

        Assert.Equal(["report", "stock"], OrphanedDependents.Find([load]).Select(j => j.Value));
        Assert.Equal(["mail", "stock"], OrphanedDependents.Find([load, report]).Select(j => j.Value));
    }

    private async Task<ChangeRun> ApplyAsync(Proposal proposal)
    {
        var run = new ChangeRun(proposal.Steps, step =>
            new StepExecutor(client.CreateGuardedClient(), TimeProvider.System, isUndo: false).ExecuteAsync(step)
        );
        await run.Completion;
        return run;
    }

    private async Task<List<JobView>> PutAsync(params string[] names)
    {
        var jobs = new List<JobView>();
        foreach (var name in names)
        {
            var draft = JobDraft.ForNewJob();
            draft.SetYaml($"name: {name}\nschedule: 0 3 * * *\nlabels: {{old: '1'}}\nwork: {{kind: noop}}");
            await client.SendAsync(new JobCommand.Put(draft.Definition!), CancellationToken.None);
            jobs.Add((await client.FindJobAsync(JobId.Parse(name), CancellationToken.None))!);
        }

        return jobs;
    }

    private Task<JobView?> FindAsync(JobView job) => client.FindJobAsync(job.Definition.Name, CancellationToken.None);
}
