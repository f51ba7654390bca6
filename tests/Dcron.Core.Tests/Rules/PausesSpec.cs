using System.Collections.Immutable;
using CsCheck;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;

namespace Dcron.Core.Tests.Rules;

public sealed class PausesSpec
{
    private static readonly JobId JobName = JobId.Parse("j");
    private static readonly JobDefinition EveryTen = Story.Definition("@every 10s");
    private static readonly JobDefinition Labelled = EveryTen with { Labels = EveryTen.Labels.Add("pool", "db") };
    private static readonly PauseRule PauseAllRule = Rule(null, "moving house");
    private static readonly PauseRule PausePoolRule = Rule(new JobLabel("pool", "db"), "the database is away");

    [Fact]
    public void Records_the_author_reason_and_end_time_of_a_pause()
    {
        var story = Story.Create(EveryTen);
        story.At(5).Send(new JobCommand.Pause(JobName, "disk") { By = "ada", Until = Story.Noon.AddSeconds(60) });

        Assert.Equal(
            new Pause(Story.Noon.AddSeconds(5), "disk") { By = "ada", Until = Story.Noon.AddSeconds(60) },
            story.Job.Pause
        );
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_resume_can_skip_missed_runs_without_changing_the_policy(bool isDisarmed)
    {
        var story = Story.Create(EveryTen with { Misfire = new MisfirePolicy(CatchUp.All, TimeSpan.FromHours(1)) });
        story.At(5).Pause();
        if (isDisarmed)
            story.DisarmAll();

        story.At(125).Send(new JobCommand.Resume(JobName) { SkipsMissed = true });
        story.DisarmAll();

        Assert.Equal([130.0, 140], story.Plan().OpenDueTimes);
        Assert.Equal((CatchUp.All, 1), (story.Job.Definition.Misfire.Policy, story.Job.Revision));
    }

    [Fact]
    public void A_timed_pause_expires_and_applies_the_misfire_policy()
    {
        var story = Story.Create(EveryTen with { Misfire = new MisfirePolicy(CatchUp.Skip, TimeSpan.FromHours(1)) });
        story.At(5).Send(new JobCommand.Pause(JobName, "") { Until = Story.Noon.AddSeconds(35) });
        story.DisarmAll();
        Assert.Equal(Story.Noon.AddSeconds(35), story.WakeAt);

        Assert.NotNull(story.At(34.9).Plan().Job.Pause);
        Assert.Null(story.At(35).Plan().Job.Pause);

        Assert.Equal([40.0, 50], story.OpenDueTimes);
        Assert.Equal(3, story.Skips.Sum(s => DueTimes.Between(EveryTen, s.After, s.Through).Count()));
    }

    [Fact]
    public void An_expired_pause_waits_until_its_revocations_are_confirmed()
    {
        var story = Story.Create(EveryTen);
        story.At(5).Send(new JobCommand.Pause(JobName, "") { Until = Story.Noon.AddSeconds(6) });
        story.At(7).Plan();
        Assert.NotNull(story.Job.Pause);

        story.DisarmAll();

        Assert.Null(story.Job.Pause);
        Assert.Equal([10.0, 20], story.OpenDueTimes);
    }

    [Fact]
    public void A_second_pause_updates_the_reason_and_keeps_the_start_time()
    {
        var story = Story.Create(EveryTen);
        story.At(5).Send(new JobCommand.Pause(JobName, "disk"));
        Assert.Equal(
            JobChange.None,
            Assert.IsType<JobReply.Accepted>(story.At(6).Send(new JobCommand.Pause(JobName, "disk"))).Change
        );
        Assert.Equal(
            JobChange.Updated,
            Assert.IsType<JobReply.Accepted>(story.At(7).Send(new JobCommand.Pause(JobName, "two disks"))).Change
        );

        Assert.Equal(new Pause(Story.Noon.AddSeconds(5), "two disks"), story.Job.Pause);
    }

    [Fact]
    public void A_pause_rule_revokes_armed_attempts_and_its_removal_resumes_the_job()
    {
        var story = Story.Create(Labelled);
        story.At(5).SetPauseRules(CreateRules(PausePoolRule));
        Assert.True(story.Job.IsRevoking);
        story.DisarmAll();
        Assert.Empty(story.Job.Open);
        Assert.Equal((PausePoolRule.Reason, PausePoolRule.Id), (story.Job.Pause!.Reason, story.Job.Pause.Rule));

        story.At(12).SetPauseRules(PauseRules.None);

        Assert.Null(story.Job.Pause);
        Assert.Equal([10.0, 20], story.OpenDueTimes);
    }

    [Fact]
    public void A_pause_rule_does_not_affect_jobs_without_its_label()
    {
        var story = Story.Create(EveryTen);
        story.At(5).SetPauseRules(CreateRules(PausePoolRule));

        Assert.Null(story.Job.Pause);
        Assert.DoesNotContain(story.Events, e => e is JobEvent.Paused);
    }

    [Fact]
    public void A_job_paused_by_a_rule_cannot_be_resumed_individually()
    {
        var story = Story.Create(Labelled);
        story.At(5).SetPauseRules(CreateRules(PausePoolRule));

        var refused = Assert.IsType<JobReply.Refused>(story.Send(new JobCommand.Resume(JobName)));

        Assert.Contains("all jobs with label pool=db", refused.Reason, StringComparison.Ordinal);
        Assert.NotNull(story.Job.Pause);
    }

    [Fact]
    public void An_individually_paused_job_stays_paused_when_the_rule_is_removed()
    {
        var story = Story.Create(Labelled);
        story.At(5).Send(new JobCommand.Pause(JobName, "disk"));
        story.At(6).SetPauseRules(CreateRules(PausePoolRule));
        story.At(7).SetPauseRules(PauseRules.None);

        Assert.Equal("disk", story.Job.Pause?.Reason);
    }

    [Fact]
    public void A_job_can_be_paused_individually_while_a_rule_applies()
    {
        var story = Story.Create(Labelled);
        story.At(5).SetPauseRules(CreateRules(PausePoolRule));
        story.At(6).Send(new JobCommand.Pause(JobName, "disk"));
        story.At(7).SetPauseRules(PauseRules.None);

        Assert.Equal(new Pause(Story.Noon.AddSeconds(5), "disk"), story.Job.Pause);
    }

    [Fact]
    public void A_rule_keeps_the_job_paused_after_its_own_pause_expires()
    {
        var story = Story.Create(Labelled);
        story.At(5).Send(new JobCommand.Pause(JobName, "") { Until = Story.Noon.AddSeconds(20) });
        story.At(6).SetPauseRules(CreateRules(PausePoolRule));
        story.DisarmAll();
        story.At(20).Plan();

        Assert.Equal(PausePoolRule.Id, story.Job.Pause?.Rule);
        Assert.Null(story.WakeAt);
    }

    [Fact]
    public void A_job_stays_paused_while_another_rule_applies()
    {
        var story = Story.Create(Labelled);
        story.At(5).SetPauseRules(CreateRules(PausePoolRule, PauseAllRule));
        Assert.Equal(PauseAllRule.Id, story.Job.Pause?.Rule);
        story.At(6).SetPauseRules(CreateRules(PausePoolRule));

        Assert.Equal(PausePoolRule.Id, story.Job.Pause?.Rule);
        Assert.Empty(story.Events.OfType<JobEvent.Resumed>());
    }

    [Fact]
    public void A_rule_applies_to_new_jobs_and_follows_label_changes()
    {
        var story = new Story();
        story.SetPauseRules(CreateRules(PausePoolRule));
        story.Put(Labelled);
        Assert.Equal(PausePoolRule.Id, story.Job.Pause?.Rule);
        Assert.Empty(story.Job.Open);

        story.At(1).Put(EveryTen);
        Assert.Null(story.Job.Pause);
        Assert.NotEmpty(story.Job.Open);

        story.At(2).Put(Labelled);
        Assert.Equal(PausePoolRule.Id, story.Job.Pause?.Rule);
        Assert.True(story.Job.IsRevoking);
    }

    [Fact]
    public void An_edit_does_not_resume_a_job_paused_by_a_rule()
    {
        var story = Story.Create(Labelled);
        story.At(5).SetPauseRules(CreateRules(PausePoolRule));
        story.DisarmAll();
        story.At(6).Put(Labelled with { Schedule = Story.Definition("@every 3s").Schedule });

        Assert.Equal(PausePoolRule.Id, story.Job.Pause?.Rule);
        Assert.Empty(story.Job.Open);
    }

    [Fact]
    public void A_reboot_job_paused_by_a_rule_does_not_run()
    {
        var story = new Story();
        story.SetPauseRules(CreateRules(PauseAllRule));
        story.Put(Story.Definition("@reboot"));

        Assert.Empty(JobDecisions.HandleClusterStarted(story.Job, story.PlanningContext, TimeSpan.Zero).Events);
    }

    [Fact]
    public void A_rules_ID_depends_only_on_its_label()
    {
        Assert.Equal("all", PauseAllRule.Id);
        Assert.Equal(PausePoolRule.Id, Rule(new JobLabel("pool", "db"), "other").Id);
        Assert.NotEqual(PausePoolRule.Id, Rule(new JobLabel("poo", "ldb"), "").Id);
        Assert.Equal([PausePoolRule], CreateRules(PausePoolRule, PausePoolRule).Rules);
    }

    [Theory]
    [InlineData("pool=db", "pool", "db")]
    [InlineData("pool=", "pool", "")]
    [InlineData("a=b=c", "a", "b=c")]
    [InlineData("=b", null, null)]
    [InlineData("pool", null, null)]
    public void Parses_a_label(string text, string? name, string? value)
    {
        Assert.Equal(name is not null, JobLabel.TryParse(text, out var label));
        if (name is not null)
            Assert.Equal(new JobLabel(name, value!), label);
    }

    // Applies pause and resume operations in random order, and also checks that a paused job starts nothing.
    [Fact]
    public void Is_paused_exactly_while_a_rule_or_its_own_pause_applies()
    {
        Gen.Select(Gen.Int[0, 6], Gen.Int[1, 8])
            .Array[1, 30]
            .Seeded()
            .Sample(steps =>
            {
                var story = Story.Create(Labelled);
                DateTimeOffset? until = null;
                var own = false;
                var seconds = 0;
                foreach (var (what, wait) in steps)
                {
                    seconds += wait;
                    story.At(seconds);
                    if (own && until <= story.Now)
                        own = false;
                    switch (what)
                    {
                        case 0:
                            story.SetPauseRules(CreateRules(PausePoolRule));
                            break;
                        case 1:
                            story.SetPauseRules(CreateRules(PauseAllRule, PausePoolRule));
                            break;
                        case 2:
                            story.SetPauseRules(PauseRules.None);
                            break;
                        case 3:
                            own = true;
                            until = null;
                            story.Send(new JobCommand.Pause(JobName, "x"));
                            break;
                        case 4:
                            own = true;
                            until = story.Now.AddSeconds(5);
                            story.Send(new JobCommand.Pause(JobName, "y") { Until = until });
                            break;
                        case 5:
                            if (story.Send(new JobCommand.Resume(JobName)) is JobReply.Accepted)
                                own = false;
                            break;
                        default:
                            story.Put(Labelled with { Description = $"{seconds}" });
                            break;
                    }

                    story.DisarmAll();
                    story.Plan();
                    Assert.Equal(own || !story.Rules.Rules.IsEmpty, story.Job.Pause is not null);
                    if (story.Job.Pause is { At: var at })
                        Assert.DoesNotContain(story.Job.Open, o => o.Due > at && !o.Attempts.All(a => a.IsFinished));
                }
            });
    }

    private static PauseRules CreateRules(params PauseRule[] rules) =>
        rules.Aggregate(PauseRules.None, (all, rule) => all.With(rule));

    private static PauseRule Rule(JobLabel? label, string reason) => new(label, reason, "ada", Story.Noon, null);
}
