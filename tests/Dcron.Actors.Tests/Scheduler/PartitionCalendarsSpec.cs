using Akka.Actor;
using Akka.TestKit;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Core.Calendars;
using Dcron.Core.Definitions;
using Dcron.Core.Executor;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;

namespace Dcron.Actors.Tests.Scheduler;

public sealed class PartitionCalendarsSpec(ITestOutputHelper output) : PartitionTest(output)
{
    private static readonly CalendarId Name = CalendarId.Parse("c");
    private static readonly CalendarDefinition EmptyCalendar = new() { Name = Name };

    // Excludes the minute from 12:01, when the jobs of these tests are due.
    private static readonly CalendarDefinition OneMinuteCalendar = EmptyCalendar with
    {
        Windows =
        [
            new CalendarWindow(
                ScheduleParser.Parse("@at 2026-11-24T12:01:00Z", null, JobId.Parse("c")),
                TimeSpan.FromMinutes(1)
            ),
        ],
    };

    private TestProbe CalendarProbe => field ??= CreateTestProbe("keeper");

    [Fact]
    public async Task Acknowledges_the_calendars_once_they_are_in_the_journal()
    {
        var partition = await StartAsync();
        Journal.Hold("partition-0");

        SendCalendars(partition, 1, EmptyCalendar);
        await Journal.WaitForHeldWriteAsync();
        await AssertNoMessageAsync(CalendarProbe);
        Journal.ReleaseWrites();

        Assert.Equal((0, 1L), await ExpectRecordedAsync());
        Assert.Equal(1, Assert.Single(Entries.OfType<CalendarEntry>()).Version);
    }

    [Fact]
    public async Task Journals_only_changed_calendars_and_ignores_a_repeated_update()
    {
        var partition = await StartAsync();
        var other = new CalendarDefinition { Name = CalendarId.Parse("other"), Weekly = [DayOfWeek.Sunday] };
        SendCalendars(partition, 1, EmptyCalendar, other);
        await ExpectRecordedAsync();
        SendCalendars(partition, 2, OneMinuteCalendar);
        await ExpectRecordedAsync();
        SendCalendars(partition, 2, OneMinuteCalendar);
        await ExpectRecordedAsync();

        var last = Entries.OfType<CalendarEntry>().Last();
        Assert.Equal(2, Entries.OfType<CalendarEntry>().Count());
        Assert.Equal(Name, Assert.Single(last.Put).Name);
        Assert.Equal(other.Name, Assert.Single(last.Deleted));
    }

    [Fact]
    public async Task Revokes_a_newly_excluded_attempt_before_acknowledging_the_calendar()
    {
        var partition = await StartAsync();
        SendCalendars(partition, 1, EmptyCalendar);
        await ExpectRecordedAsync();
        var armed = await PutAndArmAsync(partition, JobWithCalendar("a"));

        SendCalendars(partition, 2, OneMinuteCalendar);
        var disarm = await ExpectOrderAsync<Order.Disarm>(Link1);
        await DrainMailboxAsync(partition);
        await AssertNoMessageAsync(CalendarProbe);
        SendReports(partition, new Report.Disarmed(disarm.Attempt, disarm.RevocationId));

        Assert.Equal((0, 2L), await ExpectRecordedAsync());
        Assert.Equal(armed.Id, disarm.Attempt);
        Assert.Empty((await FindAsync(partition, "a"))!.OpenExecutions);
        await AdvanceToAsync(partition, Due);
        await WaitForWritesAsync(partition);
        Assert.Equal(
            "calendar 'c': its window from 2026-11-24T12:01:00Z, 1m long",
            Assert.Single(Events.OfType<JobEvent.DueTimesSkipped>()).Reason
        );
    }

    [Fact]
    public async Task Acknowledges_after_the_timeout_and_names_the_unresponsive_node()
    {
        var partition = await StartAsync();
        SendCalendars(partition, 1, EmptyCalendar);
        await ExpectRecordedAsync();
        await PutAndArmAsync(partition, JobWithCalendar("a"));
        SendCalendars(partition, 2, OneMinuteCalendar);
        await ExpectOrderAsync<Order.Disarm>(Link1);

        await AdvanceToAsync(partition, Clock.GetUtcNow() + Settings.RevocationTimeout);

        Assert.Equal(["n1"], (await CalendarProbe.ExpectMsgAsync<CalendarsRecorded>()).UnresponsiveNodes);
    }

    [Fact]
    public async Task Applies_journaled_calendars_after_a_failover()
    {
        var partition = await StartAsync();
        SendCalendars(partition, 1, OneMinuteCalendar);
        await ExpectRecordedAsync();
        await PutAsync(partition, JobWithCalendar("a"));

        partition = await FailOverAsync(partition);
        ConnectNode1(partition);
        await AdvanceToAsync(partition, Due);
        await WaitForWritesAsync(partition);

        Assert.Contains("calendar 'c'", Assert.Single(Events.OfType<JobEvent.DueTimesSkipped>()).Reason);
        Assert.Empty(Events.OfType<JobEvent.ExecutionPlanned>());
    }

    [Fact]
    public async Task Keeps_the_calendars_in_its_snapshots()
    {
        Settings = Settings with { SnapshotAfterEvents = 1 };
        var partition = await StartAsync();
        SendCalendars(partition, 1, OneMinuteCalendar);
        await ExpectRecordedAsync();
        for (var i = 0; i < 5; i++)
            await PutAsync(partition, JobWithCalendar("a") with { Description = $"{i}" });
        await AwaitAssertAsync(() => Assert.True(Journal.Snapshots("partition-0").Length >= 2));

        partition = await FailOverAsync(partition);

        Assert.Equal("c", Assert.Single((await QueryJobAsync(partition, "a")).Calendars).Name.Value);
    }

    [Fact]
    public async Task Rejects_a_job_whose_calendar_is_missing_or_being_deleted()
    {
        var partition = await StartAsync();
        Assert.Contains(
            "does not exist",
            (await AskAndExpectAsync<JobReply.Refused>(partition, new JobCommand.Put(JobWithCalendar("a")))).Reason
        );
        SendCalendars(partition, 1, EmptyCalendar);
        await ExpectRecordedAsync();

        partition.Tell(new AskCalendarUsers(Name, CalendarProbe.Ref));
        Assert.Equal(0, (await CalendarProbe.ExpectMsgAsync<CalendarUsers>()).JobCount);
        Assert.Contains(
            "is being deleted",
            (await AskAndExpectAsync<JobReply.Refused>(partition, new JobCommand.Put(JobWithCalendar("a")))).Reason
        );

        SendCalendars(partition, 1, EmptyCalendar);
        await ExpectRecordedAsync();
        await PutAsync(partition, JobWithCalendar("a"));
        partition.Tell(new AskCalendarUsers(Name, CalendarProbe.Ref));
        Assert.Equal(["a"], (await CalendarProbe.ExpectMsgAsync<CalendarUsers>()).SampleJobs.Select(j => j.Value));
    }

    [Fact]
    public async Task Shows_the_next_due_times_and_the_excluded_ones()
    {
        var partition = await StartAsync();
        SendCalendars(partition, 1, OneMinuteCalendar);
        await ExpectRecordedAsync();
        await PutAsync(partition, JobWithCalendar("a", "0 * * * * *"));

        var view = (await FindAsync(partition, "a"))!;

        Assert.Equal(Due.AddMinutes(1), view.NextDueTimes[0]);
        Assert.Equal(Due, Assert.Single(view.NextExcludedDueTimes).Due);
    }

    private void SendCalendars(IActorRef partition, long version, params CalendarDefinition[] calendars) =>
        partition.Tell(new CalendarsUpdate(CalendarCatalogue.Create(version, calendars), CalendarProbe.Ref));

    private async Task<(int Partition, long Version)> ExpectRecordedAsync()
    {
        var recorded = await CalendarProbe.ExpectMsgAsync<CalendarsRecorded>();
        return (recorded.Partition, recorded.Version);
    }

    private async Task<JobFound> QueryJobAsync(IActorRef partition, string job)
    {
        var asker = CreateTestProbe();
        partition.Tell(new PartitionQuery(new FindJob(JobId.Parse(job)).Evaluate, asker.Ref));
        return await asker.ExpectMsgAsync<JobFound>();
    }

    // A query is answered only after all earlier decisions are in the journal.
    private async Task WaitForWritesAsync(IActorRef partition) => await FindAsync(partition, "a");

    private static JobDefinition JobWithCalendar(string name, string schedule = "0 1 12 * * *") =>
        Job(name, schedule) with
        {
            Calendars = [Name],
        };
}
