using Akka.Event;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Actors.Settings;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>Recovery of an entry for a job that the journal lacks, which happens if a scheduler keeps writing after its
/// store is restored.</summary>
public sealed class JournalGapSpec
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);
    private static readonly JobId Kept = JobId.Parse("kept");

    private static readonly PartitionEvents Entry = new([
        new JobEvent.Paused(JobId.Parse("missing"), Noon, ""),
        new JobEvent.Put(Kept, Noon, Job(Kept), 1),
    ]);

    private readonly Partition partition = new(
        DcronSettings.FromConfig(DcronSettings.ReferenceConfig),
        NoLogger.Instance
    );

    [Fact]
    public void After_a_gap_skips_events_of_missing_jobs_and_keeps_the_rest()
    {
        partition.Recover(Entry, followsGap: true);

        Assert.Equal(Kept, Assert.Single(partition.Jobs.AllJobs).Name);
    }

    [Fact]
    public void Rejects_events_of_missing_jobs_if_the_journal_has_no_gap() =>
        Assert.Throws<InvalidOperationException>(() => partition.Recover(Entry));

    private static JobDefinition Job(JobId name) =>
        new()
        {
            Name = name,
            Schedule = ScheduleParser.Parse("* * * * *", null, name),
            Work = new NoopWork(),
        };
}
