using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Tests.Rules;

namespace Dcron.Core.Tests.Jobs;

public sealed class ParentOutboxSpec
{
    [Fact]
    public void Owes_its_followers_every_end_until_they_know_of_it()
    {
        var story = new Story { Followers = [JobId.Of("x"), JobId.Of("y")] };
        story.Put(Story.Definition("@every 60s"));
        story.At(60).Plan();
        story.Finishes(story.First(60), Outcome.Failed);
        story.At(120).Plan();
        story.Finishes(story.First(120), Outcome.Succeeded);

        Assert.Equal([(1L, Outcome.Failed, 2), (2L, Outcome.Succeeded, 2)], story.Job.ParentOutbox.Undelivered.Select(u => (u.Number, u.Outcome, u.Followers.Length)));
        story.Tells("x", 2);
        story.Tells("y", 1);
        Assert.Equal([JobId.Of("y")], Assert.Single(story.Job.ParentOutbox.Undelivered).Followers);
    }

    [Fact]
    public void Keeps_no_more_than_a_thousand_ends_for_one_that_cannot_hear()
    {
        var story = new Story { Followers = [JobId.Of("x")] };
        story.Put(Story.Definition("@every 1s"));
        for (var t = 1; t <= ParentOutbox.MaxUndelivered + 2; t++)
        {
            story.At(t).Plan();
            story.Finishes(story.First(t), Outcome.Succeeded);
        }

        Assert.Equal(ParentOutbox.MaxUndelivered, story.Job.ParentOutbox.Undelivered.Length);
        Assert.Equal((3L, ParentOutbox.MaxUndelivered + 2L), (story.Job.ParentOutbox.Undelivered[0].Number, story.Job.ParentOutbox.Undelivered[^1].Number));
    }

    [Fact]
    public void Is_kept_after_its_deletion_until_its_followers_know()
    {
        var story = new Story { Followers = [JobId.Of("x")] };
        story.Put(Story.Definition("@every 60s"));
        story.At(60).Plan();
        story.Finishes(story.First(60), Outcome.Succeeded);

        story.At(61).Delete();
        story.DisarmsAll();
        Assert.NotNull(story.State);
        Assert.Null(Planning.WakeAt(story.Job, null, new PlanningContext(story.Now, default, default, [])));
        story.Tells("x", 1);

        Assert.Null(story.State);
    }
}
