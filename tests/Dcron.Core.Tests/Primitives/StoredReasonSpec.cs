using System.Text.RegularExpressions;
using Dcron.Core.Alerts;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Findings;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Tests.Rules;

namespace Dcron.Core.Tests.Primitives;

public sealed class StoredReasonSpec
{
    [Theory]
    [InlineData("it ran longer than its timeout", "exceeded its timeout")]
    [InlineData("no eligible node: no executor is up", "no eligible node: no executor is up and undrained")]
    [InlineData(
        JobBackupRules.RestoreSkipReason,
        "the job was restored from a backup that has no record of this due time; it may have run before the restore"
    )]
    [InlineData(
        "no record yet; it may still be written",
        "no record yet; it may still be written, unless it predates a restore from backup"
    )]
    [InlineData("the node stopped before it had ended", "the node was shut down while the attempt was running")]
    [InlineData(
        "the node's process crashed while it ran, and it has ended since, how is not known",
        "the node crashed; the attempt's result is unknown, and it may not have started"
    )]
    [InlineData(
        "overlap: a.20260302T120000Z was still open",
        "overlap: a.20260302T120000Z was still running or queued"
    )]
    [InlineData("after: 'a' failed, so 'b' did not run", "'a' failed, so 'b' did not run")]
    [InlineData(
        "after: 'a' succeeded, so 'b' did not run: it runs on failure",
        "'a' succeeded, so 'b' did not run: its dependency condition is 'failure'"
    )]
    [InlineData("after: there is no job 'a', so 'b' did not run", "job 'a' does not exist, so 'b' did not run")]
    [InlineData("there is no job 'a', so 'b' did not run", "job 'a' does not exist, so 'b' did not run")]
    [InlineData(
        "after: 'a', 'b' had not ended, and 64 later due times wait",
        "upstream 'a', 'b' had not finished, and 64 later due times are waiting"
    )]
    [InlineData(
        "after: parent 'a' ended Failed, this job runs on success",
        "upstream job 'a' ended as Failed, and the dependency condition is 'success'"
    )]
    [InlineData(
        "after: 'a' was skipped (misfire: no scheduler or no store was there to start it; the policy is skip), so 'b' did not run",
        "'a' was skipped (misfire: the scheduler or the store was unavailable; the misfire policy is skip), so 'b' did not run"
    )]
    [InlineData(
        "calendar 'bank': 2026-12-25, as every year in Europe/Berlin",
        "calendar 'bank': 2026-12-25 (yearly) in Europe/Berlin"
    )]
    [InlineData(
        "blackout 'db': its window from 2026-03-02T12:00:00Z, 1h30m long",
        "blackout 'db': 1h30m window starting at 2026-03-02T12:00:00Z"
    )]
    [InlineData(
        "killed by SIGKILL: it needed more than the 64MiB of dcron.executor.limits.memory",
        "killed by SIGKILL: exceeded the memory limit of 64MiB (dcron.executor.limits.memory)"
    )]
    [InlineData(
        "it ran longer than its timeout; output dropped: the history was away",
        "exceeded its timeout; output discarded: the history store was unavailable"
    )]
    [InlineData(
        "not allowed on node n1: dcron.executor.allow.kinds does not allow work of kind 'http'",
        "not allowed on node n1: dcron.executor.allow.kinds does not allow the job type 'http'"
    )]
    [InlineData(
        "not started: '/opt/my tool {x}' could not be started: the interpreter that it names does not exist",
        "not started: '/opt/my tool {x}' could not be started: its interpreter does not exist"
    )]
    [InlineData(
        "no secure connection to example.com:443: bad certificate: expired",
        "TLS connection to example.com:443 failed: bad certificate: expired"
    )]
    [InlineData(
        "not sent: work.body.b is given beside a; keep one of them",
        "not sent: work.body.b and a are mutually exclusive"
    )]
    [InlineData(
        "after: 'a' would run after itself: a -> b -> a; take one of these out of the other's `after`",
        "after: 'a' would run after itself: a -> b -> a; remove one of these dependencies to break the cycle"
    )]
    public void Rewords_stored_reasons_for_display(string stored, string shown) =>
        Assert.Equal(shown, StoredReason.ToDisplayText(stored));

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    [InlineData("exit code 3")]
    [InlineData("after: something that a later release says")]
    [InlineData("not started: something that a later release says")]
    [InlineData("I think it ran longer than its timeout")]
    [InlineData("killed by ada: it ran longer than its timeout")]
    [InlineData("killed by ada: 'x' is not a header's name")]
    [InlineData("killed: there is no job 'a', so 'b' did not run")]
    [InlineData("paused by ada: there is no job 'a', so 'b' did not run")]
    [InlineData("the body does not match 'it ran longer than its timeout'")]
    [InlineData("our proxy closed the connection without a whole answer")]
    [InlineData("not started: k does not allow the program 'a', to which 'b', to which 'c' leads")]
    public void Leaves_unknown_text_and_user_text_alone(string? text) =>
        Assert.Equal(text, StoredReason.ToDisplayText(text));

    // Detects a template that is shadowed by an earlier one, drops a value, or produces text that another template
    // rewrites.
    [Fact]
    public void Every_display_template_is_applied_and_preserves_its_placeholder_values() =>
        Assert.All(StoredReason.Templates, template =>
        {
            var stored = FillPlaceholders(template.StoredText);
            var shown = FillPlaceholders(template.DisplayText);

            Assert.Equal(shown, StoredReason.ToDisplayText(stored));
            Assert.Equal(shown, StoredReason.ToDisplayText(shown));
            Assert.All(Placeholder.Matches(template.StoredText), value =>
                Assert.Contains(FillPlaceholders(value.Value), shown, StringComparison.Ordinal)
            );
        });

    [Theory]
    [InlineData("not started: ", "")]
    [InlineData("'a' was skipped (", ")")]
    [InlineData("'", ", so '")]
    public void Displays_a_deeply_nested_reason_unchanged_without_a_stack_overflow(string open, string close)
    {
        var text = string.Concat(Enumerable.Repeat(open, 100_000)) + string.Concat(Enumerable.Repeat(close, 100_000));

        Assert.Equal(text, StoredReason.ToDisplayText(text));
    }

    [Theory]
    [InlineData("after: 'a' failed, so 'b' did not run", "dependency intended")]
    [InlineData("after: there is no job 'a', so 'b' did not run", "dependency")]
    [InlineData(
        "after: a.20260302T120000Z ended, but its due time is outside the job's startsAt and expiresAt",
        "dependency intended"
    )]
    [InlineData("misfire: no scheduler or no store was there to start it; the policy is skip", "misfire")]
    [InlineData("misfire: the job was paused from 2026-03-02T12:00:00Z; the policy is skip", "misfire intended")]
    [InlineData("the job was paused", "intended")]
    [InlineData("calendar 'bank': Sunday", "intended")]
    [InlineData("blackout 'db': its window from 2026-03-02T12:00:00Z, 1h long", "intended")]
    [InlineData("overlap: a.20260302T120000Z was still open", "overlap")]
    [InlineData("cooldown: the previous run, a.20260302T120000Z, had not finished", "intended")]
    [InlineData("no eligible node: no executor is up", "no-node")]
    [InlineData("not allowed on node n1: a rule", "not-allowed")]
    [InlineData("not started: the node could not make a pipe: Too many open files", "node-fault")]
    [InlineData(
        "not started: the limits of dcron.executor.limits could not be set in /sys/fs/cgroup: denied",
        "node-fault"
    )]
    [InlineData("not started: the program 'x' does not exist on node n1", "")]
    [InlineData("the node stopped before it had ended", "cut-off")]
    [InlineData("killed by ada: overlap: misfire: after: 'a'", "")]
    public void Classifies_stored_reasons_by_cause_such_as_misfire_or_overlap(string reason, string expected)
    {
        (string Name, Func<string, bool> Applies)[] classes =
        [
            ("dependency", StoredReason.IsDependencySkip),
            ("misfire", StoredReason.IsMisfire),
            ("intended", StoredReason.IsIntendedSkip),
            ("overlap", StoredReason.IsOverlap),
            ("no-node", text => StoredReason.Classify(text) == MissReason.NoNode),
            ("not-allowed", StoredReason.IsForbiddenByPolicy),
            ("node-fault", StoredReason.IsNodeFault),
            ("cut-off", StoredReason.IsLegacyNodeShutdown),
        ];

        Assert.Equal(expected, string.Join(' ', classes.Where(one => one.Applies(reason)).Select(one => one.Name)));
    }

    [Theory]
    [InlineData("calendar 'holidays': 2026-12-25", MissReason.Calendar, true)]
    [InlineData("misfire: the job was paused from 2026-11-24T12:00:00Z; the policy is skip", MissReason.Paused, true)]
    [InlineData("cooldown: the previous run ended at 2026-11-24T12:00:00Z", MissReason.Cooldown, true)]
    [InlineData("overlap: j@1 was still open", MissReason.Overlap, true)]
    [InlineData("after: 'a' has no part in this run, so 'b' did not run", MissReason.NotRequired, true)]
    [InlineData("after: 'a' failed, so 'b' did not run", MissReason.Upstream, false)]
    [InlineData("the line is inactive on node a; 'dcron doctor' says why", MissReason.LineInactive, false)]
    [InlineData(
        "declined: the crontab line has changed on node a, or cannot be read there",
        MissReason.LineInactive,
        false
    )]
    [InlineData("node a has no record of this due time; it may have run", MissReason.NoRecord, false)]
    [InlineData("declined: cron was in charge of this line, and may have run it", MissReason.NoRecord, false)]
    [InlineData(
        "after: 'a' was skipped (declined: cron was in charge of this line, and may have run it), so 'b' did not run",
        MissReason.Upstream,
        false
    )]
    [InlineData("overlap: 100 executions of the job are open, and no more may wait", MissReason.QueueFull, false)]
    [InlineData("a reason of a later release", MissReason.Unclassified, false)]
    public void Only_intentional_skips_raise_no_alert(string reason, MissReason expected, bool isIntended)
    {
        var skip = new LastOutcome(
            ExecutionId.Scheduled(JobId.Parse("j"), DateTimeOffset.UnixEpoch),
            Outcome.Skipped,
            reason,
            DateTimeOffset.UnixEpoch
        );

        Assert.Equal((expected, isIntended), (StoredReason.Classify(reason), RunFailure.FromOutcome(skip) is null));
    }

    [Theory]
    [InlineData("after: 'extract' failed, so 'load' did not run", "extract")]
    [InlineData("after: there is no job 'extract', so 'load' did not run", null)]
    [InlineData("'extract' failed", null)]
    public void Extracts_the_upstream_job_name_from_a_stored_reason(string reason, string? job) =>
        Assert.Equal(job, StoredReason.FindUpstreamJob(reason)?.Value);

    [Fact]
    public void Stored_reason_texts_stay_unchanged()
    {
        var misfire = Misfires.FormatSkipReason(MisfirePolicy.Default, Planning.SchedulerUnavailableCause);

        Assert.Equal(
            "misfire: no scheduler or no store was there to start it; the policy is latest within 1h",
            misfire
        );
        Assert.Equal(
            "misfire: the scheduler or the store was unavailable; the misfire policy is latest within 1h",
            StoredReason.ToDisplayText(misfire)
        );
        Assert.Equal("no eligible node: no executor is up", Targeting.WhyNoEligibleNode(Target.AnyOneNode, []));
        Assert.Equal("not allowed on node n1: a rule", NotAllowedResults.FormatReason("n1", "a rule"));
        Assert.Equal("node n1 was stopped while it ran", CutOff.FormatReason("n1"));
        Assert.Equal(
            "node n1 was shut down while the attempt was running",
            StoredReason.ToDisplayText(CutOff.FormatReason("n1"))
        );
        Assert.Equal("'a' timed out", Cause.FromUpstreamOutcome(JobId.Parse("a"), Outcome.TimedOut).Text);
        Assert.Equal(
            "'a' was skipped (the job was paused)",
            Cause.FromSkip(JobId.Parse("a"), "the job was paused").Text
        );
    }

    [Fact]
    public void Rewords_the_advice_to_install_the_connectors() =>
        Assert.Equal(
            "not allowed on node n1: kafka jobs require the connectors; install dcron-connectors next to dcrond, "
                + "or set dcron.executor.connectors to its directory, and restart the node",
            StoredReason.ToDisplayText(
                NotAllowedResults.FormatReason("n1", $"kafka work needs the connectors; {ConnectorTag.InstallHint}")
            )
        );

    [Fact]
    public void Rewords_the_pause_reason_of_runaway_protection()
    {
        var story = new Story { Runaway = new RunawayLimits(1, 10) };
        story.Put(Story.Definition("@manually"));
        for (var i = 1; i <= 11; i++)
            story.Run($"m{i}");

        Assert.Equal(
            "11 executions in the minute starting at 2026-03-02T12:00:00Z exceed the limit of 10 set by its schedule and dcron.scheduler.runaway; "
                + "find the cause, then resume the job",
            StoredReason.ToDisplayText(story.Job.Pause?.Reason)
        );
    }

    private static readonly Regex Placeholder = new(
        @"\{(?<name>\w+)[*!]?\}",
        RegexOptions.ExplicitCapture,
        TimeSpan.FromSeconds(10)
    );

    private static string FillPlaceholders(string template) => Placeholder.Replace(template, "<${name}>");
}
