using Dcron.Application.Events;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Updates;
using Dcron.Core.Work;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Application.Tests.Access;

/// <summary>The event stream of a label-scoped caller after a job's name is reused. The fake client holds only the jobs
/// that the caller may see.</summary>
public sealed class SkipEventsSpec
{
    private static readonly JobId Shop = JobId.Parse("shop");

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Skips_of_a_previous_job_with_the_same_name_are_hidden(bool withCreation)
    {
        var client = new FakeClient();
        var created = FakeClient.Now;
        var job = new JobDefinition
        {
            Name = Shop,
            Schedule = ScheduleParser.Parse("0 12 * * *", null, Shop),
            Work = new ShellWork { Command = "true" },
        };
        await client.SendAsync(new JobCommand.Put(job), TestContext.Current.CancellationToken);
        Update[] own =
        [
            .. withCreation ? new[] { new Update.JobChanged(created, Shop, 1, JobChange.Created) } : [],
            new Update.DueTimesSkipped(created.AddSeconds(1), Shop, created, "paused by the new team"),
        ];
        Update[] all =
        [
            new Update.DueTimesSkipped(
                created.AddSeconds(-1),
                Shop,
                created.AddSeconds(-1),
                "paused by the previous team"
            ),
            .. own,
        ];

        var seen = await new UpdateVisibilityFilter(
            client,
            client.Projection,
            new FakeTimeProvider(created.AddSeconds(2))
        ).FilterAsync(
            [.. all.Select((update, number) => new NumberedUpdate(number, update))],
            TestContext.Current.CancellationToken
        );

        Assert.Equal(own, seen.Select(one => one.Update));
    }
}
