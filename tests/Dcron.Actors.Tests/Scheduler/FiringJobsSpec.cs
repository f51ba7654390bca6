using Dcron.Actors.Alerts;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Core.Alerts;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>When a job with a firing alert is evaluated again.</summary>
public sealed class FiringJobsSpec(ITestOutputHelper output) : PartitionTest(output)
{
    private static readonly Alert Failure = new(AlertKind.Failed, "a", Noon, "exit code 1");

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_success_or_a_deletion_is_evaluated_at_once(bool deletes)
    {
        Options = new(ShouldReportFailures: () => true);
        var partition = await StartAsync();
        var armed = await PutAndArmAsync(partition, Job("a"));
        partition.Tell(
            new FiringAlerts(FiringAlerts.None.AlertStatesByKey.Add("a", new("a", Noon, [Failure])), null),
            TestActor
        );

        if (deletes)
            SendCommand(partition, new JobCommand.Delete(JobId.Parse("a")));
        else
            SendReports(partition, Finished(armed.Id, Outcome.Succeeded, Due));

        var requested = (JobsToEvaluate)await Owner.FishForMessageAsync(m => m is JobsToEvaluate);
        Assert.Equal((JobId.Parse("a"), null), requested.Jobs[0]);
        Assert.Null(JobsToEvaluate.FromEvents([.. Events], FiringAlerts.None));
    }

    [Fact]
    public void Without_an_event_jobs_take_turns_unless_time_alone_can_resolve_their_alert()
    {
        List<Watch> watches =
        [
            .. Enumerable.Range(0, 2 * FiringJobRotation.JobsPerTurn).Select(i => new Watch($"j{i}", Noon, [Failure])),
            new("damped", Noon, [Failure with { ClearedAt = Noon }]),
            new("ongoing", Noon, [Failure with { IsOngoing = true }]),
        ];
        var rotation = new FiringJobRotation();

        var turns = Enumerable.Range(0, 6).SelectMany(_ => rotation.SelectNext(watches)).CountBy(job => job.Value);

        Assert.Equal(
            watches.ToDictionary(watch => watch.Key, watch => watch.Key[0] == 'j' ? 2 : 6),
            turns.ToDictionary()
        );
    }
}
