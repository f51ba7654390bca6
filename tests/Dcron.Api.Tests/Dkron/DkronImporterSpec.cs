using Dcron.Application.Dkron;
using Dcron.Application.Migration;
using Dcron.Core.Primitives;

namespace Dcron.Api.Tests.Dkron;

public sealed class DkronImporterSpec
{
    private readonly FakeClient client = new();
    private readonly DkronImporter importer;

    public DkronImporterSpec() =>
        importer = new DkronImporter(
            new DkronJobService(client.CreateGuardedClient(), client.Projection, client.Tokens.Clock),
            client.AnonymousCaller()
        );

    [Fact]
    public async Task Imports_jobs_from_a_running_Dkron_paused_and_parents_first()
    {
        await using var there = await ApiHost.StartAsync();
        await there.SendAsync(
            HttpMethod.Post,
            "/v1/jobs",
            """{"name":"z-parent","schedule":"@every 1h","executor":"shell","executor_config":{"command":"date"}}"""
        );
        await there.SendAsync(
            HttpMethod.Post,
            "/v1/jobs",
            """{"name":"a-child","parent_job":"z-parent","executor":"shell","executor_config":{"command":"date"}}"""
        );

        var found = await importer.PreviewAsync(there.Http.BaseAddress!.ToString(), CancellationToken.None);
        Assert.Equal(["z-parent", "a-child"], found.Select(j => j.Job.Name));
        Assert.All(found, job => Assert.Null(job.RejectionReason));
        Assert.NotEmpty(found[0].Notes);
        Assert.Null(await client.FindJobAsync(JobId.Parse("z-parent"), CancellationToken.None));

        var run = importer.ImportAll([.. found.Select(job => job.Job)], disabled: true);
        await run.Completion;
        Assert.Equal(2, run.SucceededCount);
        Assert.NotNull((await client.FindJobAsync(JobId.Parse("a-child"), CancellationToken.None))!.Pause);
    }

    [Fact]
    public async Task Reports_an_invalid_wrong_or_unreachable_Dkron_URL()
    {
        await using var there = await ApiHost.StartAsync();

        Assert.StartsWith(
            "Enter a valid server URL",
            (
                await Assert.ThrowsAsync<DkronRefusal>(() => importer.PreviewAsync("old:8080", CancellationToken.None))
            ).Message,
            StringComparison.Ordinal
        );
        Assert.Contains(
            "returned status 404",
            (
                await Assert.ThrowsAsync<DkronRefusal>(() =>
                    importer.PreviewAsync(there.Http.BaseAddress + "nothing", CancellationToken.None)
                )
            ).Message,
            StringComparison.Ordinal
        );
        Assert.StartsWith(
            "Cannot read jobs from",
            (
                await Assert.ThrowsAsync<DkronRefusal>(() =>
                    importer.PreviewAsync("http://127.0.0.1:1", CancellationToken.None)
                )
            ).Message,
            StringComparison.Ordinal
        );
    }
}
