using Dcron.Application.Jobs;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Ui.Editor;

namespace Dcron.Ui.Tests.Jobs;

public sealed class RestoringSpec
{
    private readonly FakeClient client = new();

    [Fact]
    public async Task Restores_deleted_jobs_and_reports_those_that_cannot_be_restored()
    {
        foreach (var name in new[] { "backup", "taken" })
            await PutAsync(name, "0 3 * * *");
        var jobs = new List<JobView>();
        foreach (var name in new[] { "backup", "taken" })
            jobs.Add((await client.FindJobAsync(JobId.Parse(name), CancellationToken.None))!);
        foreach (var job in jobs)
            await client.SendAsync(new JobCommand.Delete(job.Definition.Name), CancellationToken.None);
        await PutAsync("taken", "0 5 * * *");

        var undo = new JobService(client.CreateGuardedClient(), client.AnonymousCaller()).RestoreAll([
            JobId.Parse("forgotten"),
            .. jobs.Select(job => job.Definition.Name),
        ]);
        await undo.Completion;

        Assert.Equal(
            jobs[0].Definition,
            (await client.FindJobAsync(JobId.Parse("backup"), CancellationToken.None))!.Definition
        );
        Assert.Equal(
            [
                ("forgotten", "the deleted job is no longer retained"),
                ("taken", "another job with this name now exists"),
            ],
            undo.RejectedSteps.Select(r => (r.Thing, r.Text))
        );
    }

    private async Task PutAsync(string name, string schedule)
    {
        var draft = JobDraft.ForNewJob();
        draft.SetYaml($"name: {name}\nschedule: {schedule}\nwork: {{kind: noop}}");
        await client.SendAsync(new JobCommand.Put(draft.Definition!), CancellationToken.None);
    }
}
