using Akka.Event;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Actors.Settings;
using Dcron.Actors.Tests.Simulation;
using Dcron.Actors.Wire;
using Dcron.Core.Calendars;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>A partition recovers a job that names a time zone which this machine lacks.</summary>
public sealed class StoredTimeZonesSpec : IDisposable
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);
    private static readonly JobId Name = JobId.Parse("payroll");
    private static readonly JobDefinition Valid = new()
    {
        Name = Name,
        Schedule = ScheduleParser.Parse("0 18 * * *", null, Name),
        Work = new NoopWork(),
    };

    private readonly TempZoneFile zone = new();
    private readonly Partition partition = new(
        DcronSettings.FromConfig(DcronSettings.ReferenceConfig),
        NoLogger.Instance
    );

    public StoredTimeZonesSpec() => TimeZones.Register(zone.Id, zone.FilePath);

    public static TheoryData<string> Places => ["schedule", "text", "deadline", "calendar", "window"];

    private JobView View => JobViews.CreateJobView(partition.Jobs.Find(Name)!, partition, Noon);

    public void Dispose() => zone.Dispose();

    [Theory, MemberData(nameof(Places))]
    public void The_job_stays_quarantined_across_a_pause_until_it_is_edited(string place)
    {
        Recover(place);
        Assert.Equal([Name], partition.SampleWork(Noon).QuarantinedJobs);
        Send(new JobCommand.Pause(Name, ""));
        Send(new JobCommand.Resume(Name));

        Assert.Contains(zone.Id, View.QuarantineReason);
        Assert.Null(partition.DueQueue.NextWakeAt);

        Send(new JobCommand.Put(Valid));
        Assert.Null(View.QuarantineReason);
        Assert.NotNull(partition.DueQueue.NextWakeAt);
    }

    [Theory, MemberData(nameof(Places))]
    public void The_job_can_be_deleted_and_backed_up_from_the_trash(string place)
    {
        var job = Recover(place);
        Send(new JobCommand.Delete(Name));

        Assert.Empty(partition.Quarantine.Jobs);
        Assert.Equal(
            job,
            JobBackupRules.CreateBackupStateOfDeletedJob(partition.DeletedJobs.Find(Name, Noon)!)?.Definition
        );
    }

    [Theory]
    [InlineData("schedule")]
    [InlineData("deadline")]
    [InlineData("calendar")]
    [InlineData("window")]
    public void Installing_the_zone_ends_the_quarantine(string place)
    {
        Recover(place);
        Install("AAA0");

        Assert.Null(View.QuarantineReason);
        Assert.Equal([Name], partition.DueQueue.TakeDueJobs(Noon.AddHours(6)));
    }

    [Fact]
    public void New_rules_move_the_next_run()
    {
        Install("AAA0");
        Recover("schedule");
        Assert.Equal(Noon.AddHours(6), View.NextDueTimes[0]);
        Install("AAA-2");

        Assert.Equal(Noon.AddHours(4), View.NextDueTimes[0]);
        Assert.Equal([Name], partition.DueQueue.TakeDueJobs(Noon.AddHours(4)));
    }

    [Fact]
    public void A_restore_skips_the_due_times_since_the_backup_although_they_are_unknown()
    {
        var job = Recover("schedule");
        var restore = new JobCommand.Put(job) { Saved = partition.Jobs.Find(Name), CatchesUp = false };

        var restored = JobDecisions.Decide(null, restore, partition.CreatePlanningContext(Noon.AddDays(1))).State!;

        Assert.Equal(Noon.AddDays(1), restored.Cursor);
    }

    [Fact]
    public void New_input_with_the_zone_is_still_rejected()
    {
        Recover("schedule");
        Assert.False(ScheduleParser.TryParse(Valid.Schedule.Text, zone.Id, Name, out _, out _));
    }

    private JobDefinition Recover(string place)
    {
        var calendarName = CalendarId.Parse("holidays");
        var job = (Valid with { Calendars = [calendarName] }).ToProto();
        var calendar = new CalendarDefinition { Name = calendarName }.ToProto();
        switch (place)
        {
            case "schedule":
                job.TimeZone = zone.Id;
                break;
            case "text":
                job.Schedule = $"@sunrise {zone.Id}";
                break;
            case "deadline":
                job.Expect = new() { DoneBy = 0, TimeZone = zone.Id };
                break;
            case "calendar":
                calendar.TimeZone = zone.Id;
                break;
            default:
                calendar.Windows.Add([
                    new()
                    {
                        Start = "@daily",
                        Duration = 1000,
                        TimeZone = zone.Id,
                    },
                ]);
                break;
        }

        Assert.Equal(job, job.ToCore().ToProto());
        Assert.Equal(calendar, calendar.ToCore().ToProto());
        partition.Recover(new CalendarEntry(1, [calendar.ToCore()], []));
        partition.Recover(new PartitionEvents([new JobEvent.Put(Name, Noon, job.ToCore(), 1)]));
        partition.BeginTerm(Noon);
        return job.ToCore();
    }

    private void Install(string rule)
    {
        zone.Write(rule);
        TimeZones.Refresh();
        _ = new PartitionRound(partition, Noon);
    }

    private void Send(JobCommand command)
    {
        var replies = new List<object>();
        var round = new PartitionRound(partition, Noon.AddMinutes(5));
        round.TryHandleMessage(new RoutedCommand(command, new CallbackActorRef("client", replies.Add)));
        round.SendOrdersAndReplies(new CallbackActorRef("partition", _ => { }));
        Assert.IsType<JobReply.Accepted>(Assert.Single(replies));
    }
}
