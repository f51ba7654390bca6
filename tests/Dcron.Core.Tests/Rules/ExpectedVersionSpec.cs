using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Work;

namespace Dcron.Core.Tests.Rules;

public sealed class ExpectedVersionSpec
{
    private static readonly JobDefinition EveryTen = Story.Definition("@every 10s");
    private static readonly JobDefinition OtherWork = EveryTen with { Work = new ShellWork { Command = "other" } };

    [Fact]
    public void A_version_conflict_changes_nothing_and_returns_the_current_version()
    {
        var story = Story.Create(EveryTen);
        story.At(1).Put(OtherWork);
        var before = story.Events.Count;
        var present = JobVersion.FromState(story.Job);
        var first = present with { Revision = 1 };
        var earlier = present with { CreatedAt = present.CreatedAt.AddDays(-1) };

        foreach (var expected in (JobVersion[])[first, earlier, JobVersion.Absent])
        {
            Assert.Equal(
                new JobReply.Changed(story.Job.Name, present),
                story.Send(new JobCommand.Put(EveryTen) { Expected = expected })
            );
            Assert.Equal(
                new JobReply.Changed(story.Job.Name, present),
                story.Send(new JobCommand.Delete(story.Job.Name) { Expected = expected })
            );
        }

        Assert.Equal(before, story.Events.Count);
        Assert.IsType<JobReply.Accepted>(story.Send(new JobCommand.Put(EveryTen) { Expected = present }));
        Assert.IsType<JobReply.Accepted>(
            story.Send(new JobCommand.Delete(story.Job.Name) { Expected = JobVersion.FromState(story.Job) })
        );
    }

    // A client that retries after a lost reply gets no conflict with its own change. Creating an existing job still
    // conflicts.
    [Fact]
    public void An_already_applied_change_is_accepted_despite_a_stale_version()
    {
        var story = Story.Create(EveryTen);
        var first = JobVersion.FromState(story.Job);
        story.At(1).Put(OtherWork);

        Assert.Equal(
            JobChange.None,
            Assert
                .IsType<JobReply.Accepted>(story.Send(new JobCommand.Put(OtherWork with { }) { Expected = first }))
                .Change
        );
        Assert.IsType<JobReply.Changed>(
            story.Send(new JobCommand.Put(OtherWork with { }) { Expected = JobVersion.Absent })
        );
    }

    [Fact]
    public void A_conditional_change_to_a_deleted_job_reports_it_as_absent()
    {
        var story = Story.Create(EveryTen);
        var first = JobVersion.FromState(story.Job);
        story.Send(new JobCommand.Delete(story.Job.Name));

        Assert.Equal(
            new JobReply.Changed(EveryTen.Name, JobVersion.Absent),
            story.Send(new JobCommand.Put(EveryTen) { Expected = first })
        );
        Assert.IsType<JobReply.NotFound>(story.Send(new JobCommand.Delete(EveryTen.Name) { Expected = first }));
        Assert.IsType<JobReply.Accepted>(story.Send(new JobCommand.Put(EveryTen) { Expected = JobVersion.Absent }));
    }
}
