using Akka.Actor;
using Dcron.Actors.Protocol;
using Dcron.Actors.Upgrades;
using Dcron.Core.Calendars;
using Dcron.Core.Connectors;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>Jobs and calendars that release 0.2.0 cannot read are saved only once the store has format 3.</summary>
public sealed class JobFormatsSpec(ITestOutputHelper output) : SingleNodeTest(output)
{
    private static readonly JobDefinition Format3Job = Job(ConnectorKind.Nats, "jetstream", "true");

    private readonly BlockingFormatMarker formatMarker = new();

    [Fact]
    public async Task Rejects_format_3_jobs_while_an_old_member_blocks_the_upgrade()
    {
        var scheduler = await StartAsync("scheduler", "name:old");
        var after = new AfterSchedule([JobId.Parse("parent")], AfterOn.Success, AfterJoin.All);

        foreach (
            var (job, feature) in ((JobDefinition, string)[])
                [
                    (Format3Job, "work.jetstream"),
                    (Job(ConnectorKind.Nats, "credentials", "x") with { Schedule = after }, "work.credentials"),
                    (Job(ConnectorKind.RabbitMq, "routingKey", ""), "an empty work.routingKey"),
                ]
        )
        {
            var refused = Assert.IsType<JobReply.Refused>(await PutAsync(scheduler, job));
            Assert.Contains(
                $"uses {feature}, which needs storage format 3. That format is held back by old.",
                refused.Reason,
                StringComparison.Ordinal
            );
        }

        Assert.Null(await FindAsync(scheduler, "a"));
        Assert.IsType<JobReply.Accepted>(
            await PutAsync(scheduler, Job(ConnectorKind.RabbitMq, "routingKey", "payroll"))
        );
        Assert.False(formatMarker.WasRead);
    }

    [Fact]
    public async Task A_format_3_job_waits_for_the_storage_upgrade()
    {
        var scheduler = await StartAsync("scheduler", "setting:formats-3=on");
        Assert.IsType<JobReply.Accepted>(
            await PutAsync(scheduler, Job(ConnectorKind.Nats, "subject", "s") with { Name = JobId.Parse("plain") })
        );
        Assert.False(formatMarker.WasRead);

        var put = PutAsync(scheduler, Format3Job);
        Assert.Null(await FindAsync(scheduler, "a"));
        formatMarker.Upgrade.SetResult();

        Assert.IsType<JobReply.Accepted>(await put);
    }

    [Fact]
    public async Task Rejects_a_format_3_job_if_the_storage_upgrade_fails()
    {
        var scheduler = await StartAsync("scheduler", "setting:formats-3=on");

        var put = PutAsync(scheduler, Format3Job);
        formatMarker.Upgrade.SetException(new IOException("the disk is full"));

        Assert.Contains(
            "could not be upgraded",
            Assert.IsType<JobReply.Refused>(await put).Reason,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task A_save_that_waits_for_the_upgrade_does_not_undo_a_later_request()
    {
        var scheduler = await StartAsync("scheduler", "setting:formats-3=on");

        var put = PutAsync(scheduler, Format3Job);
        Assert.IsType<JobReply.Accepted>(await PutAsync(scheduler, Job(ConnectorKind.Nats, "subject", "s")));

        Assert.Contains(
            "changed by a later request",
            Assert.IsType<JobReply.Refused>(await put).Reason,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Rejects_a_format_3_calendar_while_an_old_member_blocks_the_upgrade()
    {
        var scheduler = await StartAsync("scheduler", "name:old");

        var refused = Assert.IsType<CalendarReply.Refused>(
            await PutCalendarAsync(scheduler, "@every 2w from 2027-01-08")
        );

        Assert.Contains(
            "calendar 'c' uses a schedule with '@every ... from', which needs storage format 3",
            refused.Reason,
            StringComparison.Ordinal
        );
        Assert.Equal(
            JobChange.Created,
            Assert.IsType<CalendarReply.Accepted>(await PutCalendarAsync(scheduler, "@every 2w")).Change
        );
        Assert.False(formatMarker.WasRead);
    }

    [Fact]
    public async Task A_format_3_calendar_waits_for_the_storage_upgrade()
    {
        var scheduler = await StartAsync("scheduler", "setting:formats-3=on");

        var put = PutCalendarAsync(scheduler, "0 H(0-7) * * *");
        await AwaitAssertAsync(() => Assert.True(formatMarker.WasRead), Patience);
        Assert.Null((await scheduler.Ask<CalendarFound>(new FindCalendar(CalendarId.Parse("c")), Patience)).Calendar);
        formatMarker.Upgrade.SetResult();

        Assert.Equal(JobChange.Created, Assert.IsType<CalendarReply.Accepted>(await put).Change);
    }

    [Fact]
    public async Task Rejects_marking_a_run_succeeded_while_an_old_member_blocks_the_upgrade()
    {
        var scheduler = await StartAsync("scheduler", "name:old");

        var refused = Assert.IsType<JobReply.Refused>(await await SendMarkSucceededAsync(scheduler));

        Assert.Contains(
            "succeeded needs storage format 3. That format is held back by old.",
            refused.Reason,
            StringComparison.Ordinal
        );
        Assert.Empty((await FindAsync(scheduler, "a"))!.LastOutcomes);
        Assert.False(formatMarker.WasRead);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Marks_a_run_succeeded_only_after_the_storage_upgrade(bool isUpgraded)
    {
        var scheduler = await StartAsync("scheduler", "setting:formats-3=on");

        var reply = await SendMarkSucceededAsync(scheduler);
        Assert.Empty((await FindAsync(scheduler, "a"))!.LastOutcomes);
        if (isUpgraded)
            formatMarker.Upgrade.SetResult();
        else
            formatMarker.Upgrade.SetException(new IOException("the disk is full"));

        Assert.Equal(isUpgraded, await reply is JobReply.Accepted);
        Assert.Equal(isUpgraded ? 1 : 0, (await FindAsync(scheduler, "a"))!.LastOutcomes.Count);
    }

    private async Task<Task<JobReply>> SendMarkSucceededAsync(IActorRef scheduler)
    {
        await PutAsync(scheduler, Job(ConnectorKind.Nats, "subject", "s"));
        return scheduler.Ask<JobReply>(
            new JobCommand.MarkSucceeded(ExecutionId.Parse("a.20200101T000000Z"), "s1", "repaired"),
            Patience
        );
    }

    private static Task<CalendarReply> PutCalendarAsync(IActorRef scheduler, string start)
    {
        var window = new CalendarWindow(ScheduleParser.Parse(start, null, JobId.Parse("c")), TimeSpan.FromHours(1));
        return scheduler.Ask<CalendarReply>(
            new CalendarCommand.Put(new CalendarDefinition { Name = CalendarId.Parse("c"), Windows = [window] }),
            Patience
        );
    }

    private async Task<IActorRef> StartAsync(params string[] roles)
    {
        Options = Options with
        {
            FormatGate = new FormatGate(
                formatMarker,
                () => [roles.ToHashSet(StringComparer.Ordinal)],
                NullLogger.Instance,
                Clock
            ),
        };
        await JoinAsync();
        return StartScheduler();
    }

    private static JobDefinition Job(string connector, string field, string value) =>
        new()
        {
            Name = JobId.Parse("a"),
            Schedule = ScheduleParser.Parse("@manually", null, JobId.Parse("a")),
            Work = new ConnectorWork { Connector = connector }.With(field, value),
        };

    private sealed class BlockingFormatMarker : IStoreFormatMarker
    {
        public TaskCompletionSource Upgrade { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public bool WasRead { get; private set; }

        public Task<StoreFormat> ReadFormatAsync(CancellationToken cancel)
        {
            WasRead = true;
            return Task.FromResult(StoreFormat.V2);
        }

        public Task RaiseFormatAsync(StoreFormat format, CancellationToken cancel) => Upgrade.Task;
    }
}
