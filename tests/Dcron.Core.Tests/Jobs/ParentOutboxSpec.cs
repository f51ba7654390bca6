using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Tests.Rules;

namespace Dcron.Core.Tests.Jobs;

public sealed class ParentOutboxSpec
{
    [Fact]
    public void Keeps_each_result_until_every_dependent_job_acknowledges_it()
    {
        var story = new Story { Dependents = [JobId.Parse("x"), JobId.Parse("y")] };
        story.Put(Story.Definition("@every 60s"));
        story.At(60).Plan();
        story.Finish(story.FirstAttempt(60), Outcome.Failed);
        story.At(120).Plan();
        story.Finish(story.FirstAttempt(120), Outcome.Succeeded);

        Assert.Equal(
            [(1L, Outcome.Failed, 2), (2L, Outcome.Succeeded, 2)],
            story.Job.ParentOutbox.Undelivered.Select(u => (u.Number, u.Outcome, u.Dependents.Length))
        );
        story.AcknowledgeDelivery("x", 2);
        story.AcknowledgeDelivery("y", 1);
        Assert.Equal([JobId.Parse("y")], Assert.Single(story.Job.ParentOutbox.Undelivered).Dependents);
    }

    [Fact]
    public void Keeps_at_most_1000_results_for_an_unresponsive_dependent_job()
    {
        var story = new Story { Dependents = [JobId.Parse("x")] };
        story.Put(Story.Definition("@every 1s"));
        for (var t = 1; t <= ParentOutbox.MaxUndeliveredResults + 2; t++)
        {
            story.At(t).Plan();
            story.Finish(story.FirstAttempt(t), Outcome.Succeeded);
        }

        Assert.Equal(ParentOutbox.MaxUndeliveredResults, story.Job.ParentOutbox.Undelivered.Length);
        Assert.Equal(
            (3L, ParentOutbox.MaxUndeliveredResults + 2L),
            (story.Job.ParentOutbox.Undelivered[0].Number, story.Job.ParentOutbox.Undelivered[^1].Number)
        );
    }

    [Fact]
    public void A_deleted_job_is_kept_until_its_results_are_acknowledged()
    {
        var story = new Story { Dependents = [JobId.Parse("x")] };
        story.Put(Story.Definition("@every 60s"));
        story.At(60).Plan();
        story.Finish(story.FirstAttempt(60), Outcome.Succeeded);

        story.At(61).Delete();
        story.DisarmAll();
        Assert.NotNull(story.State);
        Assert.Null(
            Planning.GetNextPlanningTime(story.Job, null, new PlanningContext(story.Now, default, default, []))
        );
        story.AcknowledgeDelivery("x", 1);

        Assert.Null(story.State);
    }
}
