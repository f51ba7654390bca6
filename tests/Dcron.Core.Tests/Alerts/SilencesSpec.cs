using System.Collections.Immutable;
using System.Text.Json;
using Dcron.Core.Alerts;
using Dcron.Core.Definitions;
using Dcron.Core.Primitives;
using Dcron.Core.Tests.Rules;
using static Dcron.Core.Tests.Alerts.AlertStory;

namespace Dcron.Core.Tests.Alerts;

public sealed class SilencesSpec
{
    private static readonly Acknowledgement AdaAcknowledgement = new(Story.Noon, "ada", "looking");

    [Theory]
    [InlineData("", "FFFFFS", "4 c: j failed", "6 c: j recovered")]
    [InlineData("", "FFS...")]
    [InlineData("F", "S", "1 c: j failed", "2 c: j recovered")]
    [InlineData("F", ".....", "1 c: j failed", "5 c: Reminder: j failed")]
    public void A_silence_mutes_alerts_and_reminders_but_not_recoveries_of_notified_alerts(
        string before,
        string during,
        params string[] sent
    )
    {
        var story = new AlertStory(Channel("c", repeat: 3)).Play(before);
        story.Store(
            AlertCommandRules
                .DecideAddSilence(story.State, new AddSilence(CreateSilence(story, minutes: 4)), story.Now)
                .Entry
        );

        Assert.Equal(sent, story.Play(during).Sent);
    }

    [Fact]
    public void A_silenced_alert_is_listed_and_is_notified_when_the_silence_is_removed()
    {
        var story = new AlertStory(Channel("c"));
        story.Store(
            AlertCommandRules
                .DecideAddSilence(story.State, new AddSilence(CreateSilence(story, minutes: 60)), story.Now)
                .Entry
        );
        var shown = AlertsShown.FromState(
            story.Play("F").State,
            story.Policy,
            new ShowAlerts([], "", "", 10),
            story.Now
        );
        Assert.Equal((1, Story.Noon.AddHours(1)), (shown.Alerts.Length, shown.Open[0].SilencedUntil));

        Assert.Empty(
            AlertCommandRules
                .DecideRemoveSilence(story.State, new RemoveSilence([new JobLabel("team", "web")], "s"), story.Now)
                .Answer.Silences
        );
        story.Store(AlertCommandRules.DecideRemoveSilence(story.State, new RemoveSilence([], "s"), story.Now).Entry);

        Assert.Equal(["2 c: j failed"], story.Play("..").Sent);
    }

    [Fact]
    public void An_acknowledgement_stops_reminders_and_ends_with_its_alert()
    {
        var story = new AlertStory(Channel("c", repeat: 2)).Play("F");
        story.Store(
            AlertCommandRules
                .DecideAcknowledgement(story.State, new AcknowledgeAlerts([], "j", IsNode: false, AdaAcknowledgement))
                .Entry
        );

        Assert.Equal(
            ["1 c: j failed", "5 c: j recovered", "6 c: j failed", "8 c: Reminder: j failed"],
            story.Play("FFFSF..").Sent
        );
    }

    [Fact]
    public void An_evaluation_that_began_before_an_acknowledgement_does_not_remove_it()
    {
        var story = new AlertStory(Channel("c")).Play("F");
        var stale = new AlertEntry { Watches = [story.State.StatesBySubject["j"] with { Notices = null }] };
        story.Store(
            AlertCommandRules
                .DecideAcknowledgement(story.State, new AcknowledgeAlerts([], "j", IsNode: false, AdaAcknowledgement))
                .Entry
        );

        story.Store(Routing.RouteAlerts(story.State, stale, story.Policy, story.Now));

        Assert.Equal(AdaAcknowledgement, story.State.StatesBySubject["j"].Open[0].Acknowledged);
        Assert.Single(story.Play(".").Sent);
    }

    [Theory]
    [InlineData("j", true, "")]
    [InlineData("j", false, "web")]
    [InlineData("k", false, "")]
    public void An_acknowledgement_with_a_different_subject_or_labels_has_no_effect(
        string subject,
        bool isNode,
        string team
    )
    {
        var asked = new AcknowledgeAlerts(
            team.Length == 0 ? [] : [new JobLabel("team", team)],
            subject,
            isNode,
            AdaAcknowledgement
        );

        Assert.True(AlertCommandRules.DecideAcknowledgement(new AlertStory().Play("F").State, asked).Entry.IsEmpty);
    }

    [Theory]
    [InlineData(""" "jobs": ["*"] """, true, false)]
    [InlineData(""" "jobs": ["x", "a*"], "labels": {"team": "web"} """, true, false)]
    [InlineData(""" "jobs": ["a*"], "labels": {"team": "db"} """, false, false)]
    [InlineData(""" "jobs": ["a*"], "kinds": ["late"] """, false, false)]
    [InlineData(""" "nodes": ["a*"] """, false, true)]
    [InlineData(""" "kinds": ["failed", "node-gone"] """, true, true)]
    public void A_silence_applies_only_to_alerts_that_match_all_its_filters(
        string filters,
        bool coversJob,
        bool coversNode
    )
    {
        var (silence, problems) = Read(filters);
        var failed = new Alert(AlertKind.Failed, "app", Story.Noon, "");

        Assert.Empty(problems);
        Assert.Equal(
            coversJob,
            silence.MutesAlert(failed with { Labels = failed.Labels.Add("team", "web") }, Story.Noon)
        );
        Assert.Equal(coversNode, silence.MutesAlert(failed with { Kind = AlertKind.NodeGone }, Story.Noon));
    }

    [Theory]
    [InlineData(""" "reason": "x" """, "specify jobs, labels, nodes or kinds")]
    [InlineData(""" "job": "a" """, "did you mean 'jobs'?")]
    [InlineData(""" "jobs": ["a"], "nodes": ["b"] """, "cannot be combined")]
    [InlineData(""" "kinds": ["no-scheduler"] """, "must be among failed")]
    public void An_invalid_silence_is_rejected_with_the_cause(string filters, string cause) =>
        Assert.Contains(cause, string.Join('\n', Read(filters).Problems));

    [Fact]
    public void The_duration_and_the_number_of_silences_are_limited()
    {
        var story = new AlertStory();
        Assert.Single(CreateSilence(story, minutes: 91 * 1440).Validate());
        story.Store(
            new AlertEntry
            {
                Silences =
                [
                    .. Enumerable
                        .Range(0, Silence.MaxActiveSilences)
                        .Select(i => CreateSilence(story, minutes: 1) with { Id = $"{i}" }),
                ],
            }
        );

        Assert.Empty(
            AlertCommandRules
                .DecideAddSilence(story.State, new AddSilence(CreateSilence(story, minutes: 9)), story.Now)
                .Answer.Silences
        );
        story.Store(
            AlertCommandRules
                .DecideAddSilence(story.Play(".").State, new AddSilence(CreateSilence(story, minutes: 9)), story.Now)
                .Entry
        );
        Assert.Equal("s", Assert.Single(story.State.Snapshot.Silences).Id);
    }

    [Fact]
    public void No_team_can_exhaust_the_silence_limit()
    {
        var story = new AlertStory();

        Assert.Equal([50, 25, 25], new[] { "a", "b", null }.Select(Fill).ToList());

        int Fill(string? team) =>
            Enumerable
                .Range(0, Silence.MaxActiveSilences)
                .Count(i =>
                {
                    // Each silence has a different Subject, as if it were created with a different token, so only the
                    // label scope links it to the team.
                    ImmutableArray<JobLabel> scope = team is null ? [] : [new("team", team)];
                    var silence = CreateSilence(story, minutes: 9) with
                    {
                        Id = $"{team}{i}",
                        Subject = $"{team}{i}",
                        Labels = scope,
                    };
                    var (entry, answer) = AlertCommandRules.DecideAddSilence(
                        story.State,
                        new AddSilence(silence) { Scope = scope },
                        story.Now
                    );
                    story.Store(entry);
                    return !answer.Silences.IsEmpty;
                });
    }

    [Theory]
    [InlineData("backup", true)]
    [InlineData("backup-fz57zas674ka", true)]
    [InlineData("back", false)]
    [InlineData("backup@web1", true)]
    [InlineData("*@web*", true)]
    [InlineData("backup@web2", false)]
    [InlineData("*web1", false)]
    public void Silences_and_channels_match_a_watched_crontab_job_name_with_or_without_its_hash(
        string name,
        bool matches
    )
    {
        var failed = new Alert(AlertKind.Failed, "backup-fz57zas674ka", Story.Noon, "")
        {
            ShortName = "backup",
            LineNode = "web1",
        };

        Assert.Equal(
            matches,
            (CreateSilence(new AlertStory(), minutes: 1) with { Jobs = [name] }).MutesAlert(failed, Story.Noon)
        );
        Assert.Equal(matches, (Channel("c") with { JobNamePatterns = [name] }).MatchesJobFilters(failed));
    }

    [Theory]
    [InlineData("'j' failed", true)]
    [InlineData("'k' failed", false)]
    public void A_silence_also_mutes_alerts_for_dependent_jobs_skipped_because_of_its_job(string cause, bool covers)
    {
        var skipped = new Alert(AlertKind.Skipped, "dependent", Story.Noon, cause) { Reason = MissReason.Upstream };

        Assert.Equal(covers, CreateSilence(new AlertStory(), minutes: 1).MutesAlert(skipped, Story.Noon));
    }

    private static Silence CreateSilence(AlertStory story, int minutes) =>
        new("s", story.Now, story.Now.AddMinutes(minutes), "", "") { Jobs = ["j"] };

    private static (Silence Silence, List<string> Problems) Read(string filters)
    {
        using var json = JsonDocument.Parse($$"""{ {{filters}}, "until": "{{Story.Noon.AddHours(1):O}}" }""");
        var silence = SilenceDocument.Read(json.RootElement, out var problems) with { CreatedAt = Story.Noon };
        return (silence, [.. problems.Concat(silence.Validate()).Select(problem => problem.ToString())]);
    }
}
