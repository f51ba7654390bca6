using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using static Dcron.Core.Primitives.Outcome;

namespace Dcron.Core.Tests.Rules;

public sealed class FailureStreakSpec
{
    [Theory]
    [InlineData(3, Failed, TimedOut, Lost)]
    [InlineData(0, Failed, Failed, Succeeded)]
    [InlineData(1, Failed, Succeeded, Failed)]
    [InlineData(2, Failed, Skipped, Cancelled, Failed, Skipped)]
    [InlineData(0, Cancelled, Skipped)]
    public void Counts_failed_executions_since_the_last_success(int failures, params Outcome[] outcomes)
    {
        var job = RunWithOutcomes(outcomes).Job;

        Assert.Equal(failures, job.ConsecutiveFailures);
        Assert.Equal(failures, FailureStreak.CountFromOutcomes(job.Last, job.Recent));
        Assert.Equal(failures, FailureStreak.CountFromOutcomes(job.Last, RecentOutcomes.None));
    }

    [Fact]
    public void Counts_an_execution_once_after_its_last_retry()
    {
        var story = Story
            .Create(Story.Definition("* * * * *") with { Retry = RetryPolicy.None with { Attempts = 2 } })
            .At(60)
            .Plan();

        story.Finish(story.FirstAttempt(60), Failed);
        Assert.Equal(0, story.Job.ConsecutiveFailures);
        story.Finish(story.FirstAttempt(60) with { Number = 2 }, Failed);
        Assert.Equal(1, story.Job.ConsecutiveFailures);
    }

    [Fact]
    public void The_failure_count_survives_trimming_of_recent_outcomes_and_a_restore_from_the_trash()
    {
        var story = RunWithOutcomes([.. Enumerable.Repeat(Failed, 25), .. Enumerable.Repeat(Skipped, 25)]);
        var deleted = DeletedJob.FromState(story.Job, story.Now);

        story.Delete();
        story.Send(new JobCommand.Put(Story.Definition("@manually")) { Restores = deleted });

        Assert.Equal(25, story.Job.ConsecutiveFailures);
    }

    private static Story RunWithOutcomes(Outcome[] outcomes)
    {
        var story = Story.Create("@manually");
        foreach (var (index, outcome) in outcomes.Index())
        {
            var run = (JobReply.RunAccepted)story.At(index + 1).Run($"r{index}");
            story.Finish(new AttemptId(run.Execution, "a", 1), outcome);
        }

        return story;
    }
}
