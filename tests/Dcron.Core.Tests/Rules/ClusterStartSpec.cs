using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;

namespace Dcron.Core.Tests.Rules;

public sealed class ClusterStartSpec
{
    [Fact]
    public void A_reboot_job_runs_once_when_the_cluster_starts()
    {
        var story = Story.Create("@reboot");
        var decision = JobDecisions.HandleClusterStarted(
            story.Job,
            new PlanningContext(story.Now, TimeSpan.Zero, TimeSpan.Zero, story.Nodes),
            TimeSpan.Zero
        );

        Assert.Equal(
            Trigger.Schedule,
            Assert.IsType<JobEvent.ExecutionPlanned>(Assert.Single(decision.Events)).Trigger
        );
        Assert.Empty(
            JobDecisions
                .HandleClusterStarted(
                    Story.Create("@every 1s").Job,
                    new PlanningContext(story.Now, TimeSpan.Zero, TimeSpan.Zero, story.Nodes),
                    TimeSpan.Zero
                )
                .Events
        );
    }

    // After a power failure, the scheduler needs a while to learn that the previous run was lost.
    [Fact]
    public void A_non_overlapping_reboot_job_waits_for_the_previous_runs_result()
    {
        var story = Story.Create(Story.Definition("@reboot") with { Overlap = OverlapPolicy.Skip });
        story.Run("m1");
        var before = story.Job.Open.Single().Attempts.Single().Id;

        story.At(5).StartCluster(TimeSpan.FromSeconds(20));
        Assert.Equal(2, story.At(6).Plan().Job.Open.Length);
        story.At(18).Finish(before, Outcome.Lost);

        var open = story.Job.Open.Single();
        Assert.Equal((Trigger.Schedule, AttemptPhase.Armed), (open.Trigger, open.Attempts.Single().Phase));
    }
}
