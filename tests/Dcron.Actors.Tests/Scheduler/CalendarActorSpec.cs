using Akka.Actor;
using Akka.TestKit;
using Akka.TestKit.Xunit;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Scheduler.Calendars;
using Dcron.Core.Calendars;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>The calendar actor, with two test probes as its partitions.</summary>
public sealed class CalendarActorSpec(ITestOutputHelper output) : TestKit(Store.Settings, "keeper", output)
{
    private static readonly CalendarId Name = CalendarId.Parse("c");
    private static readonly CalendarDefinition Sundays = new() { Name = Name, Weekly = [DayOfWeek.Sunday] };

    private readonly FakeTimeProvider clock = new(new DateTimeOffset(2026, 11, 24, 12, 0, 0, TimeSpan.Zero));

    private Store Journal => Store.For(Sys);
    private TestProbe FirstPartition => field ??= CreateTestProbe("one");
    private TestProbe SecondPartition => field ??= CreateTestProbe("two");

    [Fact]
    public async Task Replies_once_every_partition_has_recorded_the_change()
    {
        var keeper = await StartAsync();
        var asker = SendCommand(keeper, new CalendarCommand.Put(Sundays));

        var told = await FirstPartition.ExpectMsgAsync<CalendarsUpdate>();
        Assert.Equal((1, Sundays), (told.Catalogue.Version, told.Catalogue.Find(Name)));
        keeper.Tell(new CalendarsRecorded(0, 1, ["n2"]));
        await DrainMailboxAsync(keeper);
        Assert.False(asker.HasMessages);
        keeper.Tell(new CalendarsRecorded(1, 1, ["n1"]));

        var accepted = await asker.ExpectMsgAsync<CalendarReply.Accepted>();
        Assert.Equal((JobChange.Created, "n1 n2"), (accepted.Change, string.Join(' ', accepted.Unreached)));
    }

    [Fact]
    public async Task Resends_an_update_until_the_partition_has_recorded_it()
    {
        var keeper = await StartAsync();
        SendCommand(keeper, new CalendarCommand.Put(Sundays));
        await FirstPartition.ExpectMsgAsync<CalendarsUpdate>();
        await SecondPartition.ExpectMsgAsync<CalendarsUpdate>();
        keeper.Tell(new CalendarsRecorded(0, 1, []));
        await DrainMailboxAsync(keeper);

        clock.Advance(TimeSpan.FromSeconds(3));

        await SecondPartition.ExpectMsgAsync<CalendarsUpdate>();
        Assert.False(FirstPartition.HasMessages);
    }

    [Fact]
    public async Task Sends_the_calendars_to_a_partition_that_starts()
    {
        var keeper = await StartAsync();
        await ApplyCommandAsync(keeper, new CalendarCommand.Put(Sundays), 1);

        keeper.Tell(new PartitionUp(1));

        Assert.NotNull((await SecondPartition.ExpectMsgAsync<CalendarsUpdate>()).Catalogue.Find(Name));
    }

    [Fact]
    public async Task Recovers_calendars_from_the_snapshot_and_journal_after_a_failover()
    {
        var keeper = await StartAsync();
        for (var i = 1; i <= 25; i++)
            await ApplyCommandAsync(keeper, new CalendarCommand.Put(Sundays with { Description = $"{i}" }), i);
        await AwaitAssertAsync(() => Assert.NotEmpty(Journal.Snapshots("calendars")));
        await WatchAsync(keeper);
        Sys.Stop(keeper);
        await ExpectTerminatedAsync(keeper);

        keeper = await StartAsync(term: 2, version: 25);

        Assert.Equal("25", (await keeper.Ask<CalendarFound>(new FindCalendar(Name))).Calendar!.Description);
        Assert.True(Journal.GetReplayCount("calendars") < 25);
    }

    [Fact]
    public async Task Applies_changes_one_at_a_time()
    {
        var keeper = await StartAsync();
        var first = SendCommand(keeper, new CalendarCommand.Put(Sundays));
        var second = SendCommand(keeper, new CalendarCommand.Import(Name, [new DateOnly(2026, 12, 25)]));
        var third = SendCommand(keeper, new CalendarCommand.Put(Sundays with { Dates = [new DateOnly(2026, 12, 25)] }));

        await AcknowledgeUpdateAsync(keeper, 1);
        Assert.Equal(JobChange.Created, (await first.ExpectMsgAsync<CalendarReply.Accepted>()).Change);
        await AcknowledgeUpdateAsync(keeper, 2);
        Assert.Equal(JobChange.Updated, (await second.ExpectMsgAsync<CalendarReply.Accepted>()).Change);
        Assert.Equal(JobChange.None, (await third.ExpectMsgAsync<CalendarReply.Accepted>()).Change);
    }

    [Fact]
    public async Task Refuses_to_delete_a_calendar_in_use_and_lists_its_jobs()
    {
        var keeper = await StartAsync();
        await ApplyCommandAsync(keeper, new CalendarCommand.Put(Sundays), 1);
        var asker = SendCommand(keeper, new CalendarCommand.Delete(Name));
        await FirstPartition.ExpectMsgAsync<AskCalendarUsers>();
        await SecondPartition.ExpectMsgAsync<AskCalendarUsers>();

        keeper.Tell(new CalendarUsers(0, Name, 6, [.. Enumerable.Range(1, 5).Select(i => JobId.Parse($"b{i}"))]));
        keeper.Tell(new CalendarUsers(1, Name, 1, [JobId.Parse("a")]));

        Assert.Equal(
            "calendar 'c' is used by 7 jobs: a, b1, b2, b3, b4, ...; remove it from them first",
            (await asker.ExpectMsgAsync<CalendarReply.Refused>()).Reason
        );
        // After refusing the deletion, the calendar actor sends an update that lets jobs reference the calendar again.
        await FirstPartition.ExpectMsgAsync<CalendarsUpdate>();
    }

    [Fact]
    public async Task Deletes_an_unused_calendar()
    {
        var keeper = await StartAsync();
        await ApplyCommandAsync(keeper, new CalendarCommand.Put(Sundays), 1);
        var asker = SendCommand(keeper, new CalendarCommand.Delete(Name));
        await FirstPartition.ExpectMsgAsync<AskCalendarUsers>();
        await SecondPartition.ExpectMsgAsync<AskCalendarUsers>();
        keeper.Tell(new CalendarUsers(0, Name, 0, []));
        clock.Advance(TimeSpan.FromSeconds(3));
        await SecondPartition.ExpectMsgAsync<AskCalendarUsers>();
        keeper.Tell(new CalendarUsers(1, Name, 0, []));
        await AcknowledgeUpdateAsync(keeper, 2);

        Assert.Equal(JobChange.Deleted, (await asker.ExpectMsgAsync<CalendarReply.Accepted>()).Change);
        Assert.Null((await keeper.Ask<CalendarFound>(new FindCalendar(Name))).Calendar);
        Assert.IsType<CalendarReply.NotFound>(await keeper.Ask<CalendarReply>(new CalendarCommand.Delete(Name)));
    }

    [Fact]
    public async Task Asks_a_restarted_partition_again_which_jobs_use_a_calendar()
    {
        var keeper = await StartAsync();
        await ApplyCommandAsync(keeper, new CalendarCommand.Put(Sundays), 1);
        var asker = SendCommand(keeper, new CalendarCommand.Delete(Name));
        await FirstPartition.ExpectMsgAsync<AskCalendarUsers>();
        keeper.Tell(new CalendarUsers(0, Name, 0, []));

        // A restarted partition has forgotten the pending deletion and lets jobs reference the calendar, so it must be
        // asked again which jobs use it.
        keeper.Tell(new PartitionUp(0));
        await FirstPartition.ExpectMsgAsync<CalendarsUpdate>();
        await FirstPartition.ExpectMsgAsync<AskCalendarUsers>();
        keeper.Tell(new CalendarUsers(1, Name, 0, []));
        keeper.Tell(new CalendarUsers(0, Name, 1, [JobId.Parse("a")]));

        Assert.Equal(
            "calendar 'c' is used by 1 job: a; remove it from it first",
            (await asker.ExpectMsgAsync<CalendarReply.Refused>()).Reason
        );
    }

    [Fact]
    public async Task Cannot_write_once_a_later_term_has_begun()
    {
        var old = await StartAsync();
        await StartAsync(term: 2);
        await WatchAsync(old);

        old.Tell(new CalendarCommand.Put(Sundays));

        await ExpectTerminatedAsync(old);
    }

    [Fact]
    public async Task Stops_if_the_snapshot_is_from_a_later_term()
    {
        var keeper = await StartAsync(term: 2);
        for (var i = 1; i <= 25; i++)
            await ApplyCommandAsync(keeper, new CalendarCommand.Put(Sundays with { Description = $"{i}" }), i);
        await AwaitAssertAsync(() => Assert.NotEmpty(Journal.Snapshots("calendars")));

        var partitions = (IReadOnlyList<IActorRef>)[FirstPartition.Ref, SecondPartition.Ref];
        var time = clock;
        var old = Sys.ActorOf(Props.Create(() => new CalendarActor(1, partitions, time, null)));
        await WatchAsync(old);

        await ExpectTerminatedAsync(old);
        Assert.False(FirstPartition.HasMessages);
    }

    private async Task<IActorRef> StartAsync(long term = 1, long version = 0)
    {
        var partitions = (IReadOnlyList<IActorRef>)[FirstPartition.Ref, SecondPartition.Ref];
        var time = clock;
        var keeper = Sys.ActorOf(Props.Create(() => new CalendarActor(term, partitions, time, null)));
        await AcknowledgeUpdateAsync(keeper, version);
        return keeper;
    }

    private async Task AcknowledgeUpdateAsync(IActorRef keeper, long version)
    {
        Assert.Equal(version, (await FirstPartition.ExpectMsgAsync<CalendarsUpdate>()).Catalogue.Version);
        Assert.Equal(version, (await SecondPartition.ExpectMsgAsync<CalendarsUpdate>()).Catalogue.Version);
        keeper.Tell(new CalendarsRecorded(0, version, []));
        keeper.Tell(new CalendarsRecorded(1, version, []));
        await DrainMailboxAsync(keeper);
    }

    private async Task ApplyCommandAsync(IActorRef keeper, CalendarCommand command, long version)
    {
        var asker = SendCommand(keeper, command);
        await AcknowledgeUpdateAsync(keeper, version);
        await asker.ExpectMsgAsync<CalendarReply.Accepted>();
    }

    private TestProbe SendCommand(IActorRef keeper, CalendarCommand command)
    {
        var asker = CreateTestProbe();
        keeper.Tell(command, asker.Ref);
        return asker;
    }

    private static Task DrainMailboxAsync(IActorRef keeper) =>
        keeper.Ask<CalendarsListed>(new ListCalendars(), TimeSpan.FromSeconds(60));
}
