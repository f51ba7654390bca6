using Dcron.Application.Access;
using Dcron.Core.Definitions;
using Dcron.Core.Health;
using Dcron.Core.Identity;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Application.Tests.Access;

public sealed class StallAccessSpec
{
    private readonly FakeClient unguarded = new();

    [Theory]
    [InlineData("web", ". Jobs: site")]
    [InlineData("other", "")]
    [InlineData(null, ". Jobs: salaries, site, gone")]
    public async Task Every_caller_sees_a_stall_but_only_the_affected_jobs_in_their_label_scope(
        string? team,
        string jobs
    )
    {
        StoreJob("site", "web");
        StoreJob("salaries", "db");
        unguarded.Stalls =
        [
            new Stall(
                "a",
                StallCauses.SlotsFull,
                FakeClient.Now,
                "2 of 2 in use",
                [JobId.Parse("salaries"), JobId.Parse("site"), JobId.Parse("gone")]
            ),
        ];
        using var access = new CallerContext(
            new AccessSettings(IsAuthenticationRequired: true),
            unguarded.Tokens.Copy,
            unguarded.Tokens.Clock
        );
        access.SetCaller(
            new Caller(CallerKind.Person, "ada", Role.Viewer, team is null ? [] : [new JobLabel("team", team)]),
            "127.0.0.1",
            "ui"
        );
        var views = new CallerViews(unguarded, unguarded.Projection, unguarded.Tokens.Copy, unguarded.Tokens.Clock);
        var client = new GuardedClient(unguarded, unguarded.Projection, new GuardedProjection(access, views), access);

        var cluster = await client.GetClusterStatusAsync(TestContext.Current.CancellationToken);

        Assert.Equal(
            "Node a is stalled (slots-full): 2 of 2 in use" + jobs,
            Assert.Single(cluster.Stalls!.Value).Summary
        );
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
