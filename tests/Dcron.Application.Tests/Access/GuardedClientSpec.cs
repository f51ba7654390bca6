using System.Threading.Channels;
using Dcron.Application.Access;
using Dcron.Application.Errors;
using Dcron.Cli.Primitives;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Identity;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Application.Tests.Access;

/// <summary>Tests of GuardedClient that need more jobs or more elapsed time than is practical on a real test
/// node.</summary>
public sealed class GuardedClientSpec : IDisposable
{
    private readonly FakeClient unguarded = new();
    private readonly CallerContext access;
    private readonly GuardedClient client;

    public GuardedClientSpec()
    {
        access = new CallerContext(
            new AccessSettings(IsAuthenticationRequired: true),
            unguarded.Tokens.Copy,
            unguarded.Tokens.Clock
        );
        access.SetCaller(new Caller(CallerKind.Person, "ada", Role.Editor, [new("team", "web")]), "127.0.0.1", "ui");
        client = new GuardedClient(
            unguarded,
            unguarded.Projection,
            new GuardedProjection(
                access,
                new CallerViews(unguarded, unguarded.Projection, unguarded.Tokens.Copy, unguarded.Tokens.Clock)
            ),
            access
        );
    }

    public void Dispose() => access.Dispose();

    [Fact]
    public async Task Paginates_a_few_visible_jobs_among_many_hidden_ones()
    {
        for (var i = 1; i <= 3300; i++)
            StoreJob($"job{i:0000}", i % 1100 == 0 ? "web" : "db");

        var first = await client.ListJobsAsync(null, 2, default);
        var second = await client.ListJobsAsync(JobId.Parse(first.Next!), 2, default);

        Assert.Equal(
            ["job1100", "job2200", "job3300"],
            first.Items.Concat(second.Items).Select(job => job.Definition.Name.Value)
        );
        Assert.Null(second.Next);
    }

    [Theory]
    [InlineData(-10, false)]
    [InlineData(1, true)]
    public async Task Hides_runs_of_a_previous_job_with_the_same_name_but_not_backfills(int startedAfterDays, bool seen)
    {
        StoreJob("backup", "web");
        var id = ExecutionId.Scheduled(JobId.Parse("backup"), FakeClient.Now.AddDays(-10));
        var started = FakeClient.Now.AddDays(startedAfterDays);
        var attempt = new AttemptView(new AttemptId(id, "a", 1), AttemptState.Ended, started, started, null);
        unguarded.Executions[id] = new ExecutionView(id, Trigger.Schedule, 1, [attempt]);

        Assert.Equal(seen, await client.FindExecutionAsync(id, default) is not null);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Followed_output_ends_when_the_job_is_relabelled_but_not_when_it_is_deleted(bool relabelled)
    {
        StoreJob("backup", "web");
        var attempt = new AttemptId(ExecutionId.Scheduled(JobId.Parse("backup"), FakeClient.Now), "a", 1);
        unguarded.Executions[attempt.Execution] = new ExecutionView(attempt.Execution, Trigger.Schedule, 1, []);
        var output = unguarded.Outputs[attempt] = Channel.CreateUnbounded<OutputPart>();
        Assert.True(
            output.Writer.TryWrite(new OutputPart(0, "a", 1, 0)) && output.Writer.TryWrite(new OutputPart(1, "b", 2, 0))
        );
        await using var parts = client.FollowOutputAsync(attempt, 0, default).GetAsyncEnumerator();
        Assert.True(await parts.MoveNextAsync());

        if (relabelled)
            StoreJob("backup", "db");
        else
            unguarded.RemoveJob(attempt.Execution.Job);

        if (relabelled)
            await Assert.ThrowsAsync<RefusalException>(async () => await parts.MoveNextAsync());
        else
            Assert.True(await parts.MoveNextAsync());
    }

    private void StoreJob(string name, string team)
    {
        var job = new JobDefinition
        {
            Name = JobId.Parse(name),
            Schedule = ScheduleParser.Parse("@manually", null, JobId.Parse(name)),
            Work = new NoopWork(),
        };
        unguarded.SetJob(
            new JobView(
                job with
                {
                    Labels = job.Labels.Add("team", team),
                },
                1,
                FakeClient.Now,
                FakeClient.Now,
                null,
                FakeClient.Now,
                [],
                [],
                []
            )
        );
    }
}
