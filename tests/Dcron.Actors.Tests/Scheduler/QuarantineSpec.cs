using Akka.Event;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Actors.Settings;
using Dcron.Actors.Tests.Simulation;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>A job whose schedule always throws is quarantined until it is changed or deleted.</summary>
public sealed class QuarantineSpec
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);
    private static readonly JobId Good = JobId.Parse("good");
    private static readonly JobId Poisoned = JobId.Parse("poisoned");

    private readonly Partition partition = new(
        DcronSettings.FromConfig(DcronSettings.ReferenceConfig),
        NoLogger.Instance
    );
    private readonly List<object> replies = [];

    public QuarantineSpec()
    {
        partition.Recover(
            new PartitionEvents([
                new JobEvent.Put(Poisoned, Noon, Job(Poisoned) with { Schedule = new ThrowingSchedule() }, 1),
                new JobEvent.Put(Good, Noon, Job(Good), 1),
            ])
        );
        partition.BeginTerm(Noon);
    }

    [Fact]
    public void A_quarantined_job_does_not_affect_other_jobs()
    {
        Assert.NotNull(partition.DueQueue.NextWakeAt);
        Assert.Equal(1, partition.Quarantine.Count);
        Assert.Null(JobViews.CreateJobView(partition.Jobs.Find(Good)!, partition, Noon).QuarantineReason);
        Assert.Equal([Good], partition.DueQueue.TakeDueJobs(Noon.AddHours(1)));
    }

    [Fact]
    public void A_quarantined_job_shows_the_reason_and_no_due_times()
    {
        var view = JobViews.CreateJobView(partition.Jobs.Find(Poisoned)!, partition, Noon);

        Assert.Contains("poison", view.QuarantineReason);
        Assert.Contains("until it is changed", view.QuarantineReason);
        Assert.Empty(view.NextDueTimes);
    }

    [Fact]
    public void A_valid_definition_ends_the_quarantine_and_skips_the_missed_due_times()
    {
        var events = RunCommand(new JobCommand.Put(Job(Poisoned)), Noon.AddMinutes(5));

        Assert.Equal(JobChange.Updated, Assert.IsType<JobReply.Accepted>(Assert.Single(replies)).Change);
        Assert.Null(partition.Quarantine.GetQuarantineReason(Poisoned));
        var skipped = Assert.IsType<JobEvent.DueTimesSkipped>(events[0]);
        Assert.Equal((Noon, Noon.AddMinutes(5)), (skipped.After, skipped.Through));
        Assert.StartsWith("quarantined: ", skipped.Reason);
        Assert.Contains(Poisoned, partition.DueQueue.TakeDueJobs(Noon.AddHours(1)));
    }

    [Fact]
    public void Deleting_the_job_ends_the_quarantine()
    {
        RunCommand(new JobCommand.Delete(Poisoned), Noon.AddMinutes(5));

        Assert.IsType<JobReply.Accepted>(Assert.Single(replies));
        Assert.Null(partition.Quarantine.GetQuarantineReason(Poisoned));
    }

    [Fact]
    public void An_exception_during_planning_quarantines_the_job()
    {
        partition.Jobs.SetJobState(
            Good,
            partition.Jobs.Find(Good)! with
            {
                Definition = Job(Good) with { Target = null! },
            }
        );
        var round = new PartitionRound(partition, Noon.AddHours(1));
        partition.Nodes.MarkReady(
            new Core.Nodes.NodeInfo(
                "n1",
                new Core.Nodes.Incarnation(1),
                System.Collections.Immutable.ImmutableSortedDictionary<string, string>.Empty
            ),
            Akka.Actor.ActorRefs.Nobody,
            1,
            []
        );

        round.PlanDueJobs([Good]);

        Assert.Empty(round.Events);
        Assert.NotNull(partition.Quarantine.GetQuarantineReason(Good));
    }

    private IReadOnlyList<JobEvent> RunCommand(JobCommand command, DateTimeOffset at)
    {
        var round = new PartitionRound(partition, at);
        round.TryHandleMessage(new RoutedCommand(command, new CallbackActorRef("client", replies.Add)));
        round.SendOrdersAndReplies(new CallbackActorRef("partition", _ => { }));
        return round.Events;
    }

    private sealed class ThrowingSchedule() : Schedule("* * * * *", "Poison/Land")
    {
        public override DateTimeOffset? GetNextDueTime(DateTimeOffset after) => throw new OverflowException("poison");
    }

    private static JobDefinition Job(JobId name) =>
        new()
        {
            Name = name,
            Schedule = ScheduleParser.Parse("* * * * *", null, name),
            Work = new NoopWork(),
        };
}
