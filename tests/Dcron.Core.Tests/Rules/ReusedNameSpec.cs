using Dcron.Core.Alerts;
using Dcron.Core.Findings;
using Dcron.Core.Identity;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;

namespace Dcron.Core.Tests.Rules;

/// <summary>A job is deleted while it runs, and another is created with its name.</summary>
public sealed class ReusedNameSpec
{
    private readonly Story story = Story.Create("@manually");
    private readonly AttemptId oldAttempt;

    public ReusedNameSpec()
    {
        story.Run("m1");
        oldAttempt = story.Job.Open[0].Attempts[0].Id;
        story.MarkStarted(oldAttempt);
        story.At(5).Delete();
        story.At(6).Put(Story.Definition("@manually"));
    }

    [Fact]
    public void A_run_of_the_deleted_job_does_not_affect_the_results_or_alerts_of_the_new_job()
    {
        story.At(7).Finish(oldAttempt, Outcome.Failed);

        Assert.Empty(story.Job.Open);
        Assert.Empty(story.Job.Last);
        Assert.Equal(Counters.None, story.Job.Counters);
        Assert.Null(RunFailure.FromEvent(Assert.Single(story.EndedExecutions)));
    }

    [Fact]
    public void A_run_of_the_new_job_is_included_in_its_results()
    {
        story.Send(new JobCommand.Run(story.Job.Name, "m2") { Force = true });

        story.At(7).Finish(story.Job.Open[1].Attempts[0].Id, Outcome.Failed);

        Assert.Equal((1, 1L), (story.Job.Last.Count, story.Job.Counters.Failed));
        Assert.NotNull(RunFailure.FromEvent(Assert.Single(story.EndedExecutions)));
    }

    [Fact]
    public void Only_a_caller_without_label_restrictions_can_kill_a_run_of_the_deleted_job()
    {
        var kill = new JobCommand.Kill(oldAttempt.Execution, "killed");

        Assert.IsType<JobReply.NotFound>(
            story.Send(kill with { Caller = new Caller(CallerKind.Person, "ada", Role.Operator, [new("team", "a")]) })
        );
        Assert.IsType<JobReply.KillAccepted>(story.Send(kill));
    }
}
