using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;

namespace Dcron.Core.Tests.Rules;

public sealed class RestoreSpec
{
    [Fact]
    public void Restores_a_job_with_its_pause_and_revisions_without_catching_up()
    {
        var story = Story.Create("* * * * *");
        story.Put(Story.Definition("*/2 * * * *"));
        story.Send(new JobCommand.Pause(JobId.Parse("j"), "it deletes too much") { By = "ada" });
        var deleted = DeletedJob.FromState(story.Job, story.Now);
        story.Delete();

        var reply = story
            .At(600)
            .Send(
                new JobCommand.Put(Story.Definition("*/2 * * * *"))
                {
                    Expected = JobVersion.Absent,
                    Paused = deleted.Pause,
                    Restores = deleted,
                }
            );

        Assert.Equal((JobChange.Created, 3L), (((JobReply.Accepted)reply).Change, ((JobReply.Accepted)reply).Revision));
        Assert.Equal(("it deletes too much", "ada"), (story.Job.Pause!.Reason, story.Job.Pause.By));
        Assert.Equal([1L], story.Job.EarlierDefinitions.Select(e => e.Revision));
        Assert.Equal(3, story.Job.Revision);
        Assert.DoesNotContain(story.Planned, p => p.At > Story.Noon);
        story.Resume();
        Assert.DoesNotContain(story.Planned, p => p.Execution.Due <= story.Now);
    }

    [Fact]
    public void Creates_a_job_paused_and_keeps_an_existing_pause()
    {
        var story = new Story();
        var pause = new Pause(default, "imported as paused");

        story.Send(new JobCommand.Put(Story.Definition("* * * * *")) { Paused = pause });
        Assert.Empty(story.Planned);
        Assert.Equal("imported as paused", story.Job.Pause?.Reason);

        story.Send(new JobCommand.Put(Story.Definition("* * * * *")) { Paused = new Pause(default, "again") });
        Assert.Equal("imported as paused", story.Job.Pause?.Reason);
    }

    [Fact]
    public void Saving_an_existing_job_as_paused_reports_an_update()
    {
        var story = Story.Create("@hourly");

        var reply = story.Send(
            new JobCommand.Put(Story.Definition("@hourly")) { Paused = new Pause(default, "imported as paused") }
        );

        Assert.Equal((JobChange.Updated, 1L), (((JobReply.Accepted)reply).Change, story.Job.Revision));
        Assert.NotNull(story.Job.Pause);
    }
}
