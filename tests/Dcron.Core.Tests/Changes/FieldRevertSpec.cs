using CsCheck;
using Dcron.Core.Changes;
using Dcron.Core.Definitions;
using Dcron.Core.Documents;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;

namespace Dcron.Core.Tests.Changes;

/// <summary>JSON is written with single quotes here. A document without a schedule or work gets a default
/// one.</summary>
public sealed class FieldRevertSpec
{
    private const string Shell = "'work': {'kind': 'shell', 'command': ";

    // Each function sets one field: 0 is its default, and 1 and 2 are other values.
    private static readonly Func<JobDefinition, int, JobDefinition>[] FieldSetters =
    [
        (job, n) => job with { Description = n == 0 ? "" : $"text {n}" },
        (job, n) => job with { Labels = n == 0 ? job.Labels.Remove("a.b") : job.Labels.SetItem("a.b", $"{n}") },
        (job, n) => job with { Labels = n == 0 ? job.Labels.Remove("team") : job.Labels.SetItem("team", $"{n}") },
        (job, n) =>
            job with
            {
                Target = job.Target with
                {
                    Tags = n == 0 ? job.Target.Tags.Remove("dc") : job.Target.Tags.SetItem("dc", $"{n}"),
                },
            },
        (job, n) => job with { Timeout = n == 0 ? null : TimeSpan.FromMinutes(n) },
        (job, n) => job with { Retry = job.Retry with { Attempts = n + 1 } },
        (job, n) => job with { Retry = job.Retry with { Delay = TimeSpan.FromSeconds(10 + n) } },
        (job, n) => job with { Owner = job.Owner with { Name = n == 0 ? "" : $"owner {n}" } },
        (job, n) => job with { Priority = n },
    ];

    [Theory]
    [InlineData("", "'timeout': '1m'", "'timeout': '1m'", "", null)]
    [InlineData(
        "",
        "'target': {'tags': {'dc': 'moon'}}",
        "'target': {'tags': {'dc': 'moon'}}, 'description': 'x'",
        "'description': 'x'",
        null
    )]
    [InlineData("", "'labels': {'a': '1'}", "'labels': {'a': '1', 'b': '2'}", "'labels': {'b': '2'}", null)]
    [InlineData("'labels': {'a': '1'}", "", "'labels': {'b': '2'}", "'labels': {'a': '1', 'b': '2'}", null)]
    [InlineData("", "'timeout': '1m'", "", "", null)]
    [InlineData(
        "",
        "'timezone': 'Europe/Berlin'",
        "'timezone': 'Europe/Berlin', 'schedule': '5 4 * * *'",
        "'schedule': '5 4 * * *'",
        null
    )]
    [InlineData("", "'timeout': '1m'", "'timeout': '2m'", "'timeout': '2m'", "a later edit of timeout is kept")]
    [InlineData("'timeout': '5m'", "'timeout': '1m'", "", "", "a later edit of timeout is kept")]
    [InlineData(
        "",
        "'timeout': '1m', 'priority': 1",
        "'timeout': '2m', 'priority': 1",
        "'timeout': '2m'",
        "timeout is kept; other fields are reverted"
    )]
    [InlineData(
        "",
        "'calendars': ['a']",
        "'calendars': ['a', 'b']",
        "'calendars': ['a', 'b']",
        "a later edit of calendars is kept"
    )]
    [InlineData(
        "",
        "'overlap': 'skip'",
        "'overlap': 'skip', 'cooldown': '1m'",
        "'overlap': 'skip', 'cooldown': '1m'",
        "with a later edit: see cooldown"
    )]
    [InlineData("", "'schedule': '@hourly'", "'after': {'jobs': ['a']}", "'after': {'jobs': ['a']}", "a later edit")]
    [InlineData(
        Shell + "'a'}",
        Shell + "'b'}",
        Shell + "'b', 'environment': {'K': 'v'}}",
        Shell + "'a', 'environment': {'K': 'v'}}",
        null
    )]
    [InlineData(
        Shell + "'a', 'stdin': '1'}",
        Shell + "'b', 'stdin': '2'}",
        Shell + "'c', 'stdin': '2'}",
        Shell + "'c', 'stdin': '2'}",
        "work.command is kept"
    )]
    public void Reverts_only_the_fields_that_were_not_edited_later(
        string before,
        string after,
        string present,
        string expected,
        string? conflict
    )
    {
        var reversal = SingleChangedItem(Put(Job(before), Job(after))).Revert(Job(present));

        Assert.Equal(
            JobDocument.ToJson(Job(expected)),
            JobDocument.ToJson((reversal.Step as ChangeStep.Job)?.After ?? Job(present))
        );
        Assert.Equal(conflict is null, reversal.ConflictMessage is null);
        Assert.Contains(conflict ?? "", reversal.ConflictMessage ?? "");
    }

    [Fact]
    public void Each_field_is_reverted_or_kept_independently()
    {
        var values = Gen.Int[0, 2].Array[FieldSetters.Length];
        Gen.Select(values, values, values)
            .Seeded()
            .Sample(
                (before, after, present) =>
                {
                    if (before.SequenceEqual(after))
                        return;
                    int[] expected = [.. present.Select((value, i) => value == after[i] ? before[i] : value)];
                    var hasConflict = present
                        .Where((value, i) => before[i] != after[i] && value != before[i] && value != after[i])
                        .Any();

                    var reversal = SingleChangedItem(Put(Job(before), Job(after))).Revert(Job(present));

                    Assert.Equal(Job(expected), (reversal.Step as ChangeStep.Job)?.After ?? Job(present));
                    Assert.Equal(hasConflict, reversal.ConflictMessage is not null);
                },
                iter: 2000
            );
    }

    [Fact]
    public void Reverting_any_sequence_of_commands_restores_the_initial_state() =>
        Gen.Int[0, 2]
            .Array[FieldSetters.Length]
            .Select(Job)
            .Null()
            .Array[2, 6]
            .Seeded()
            .Sample(
                states =>
                {
                    var steps = states
                        .Zip(states.Skip(1), (before, after) => after is null ? Delete(before) : Put(before, after))
                        .SelectMany(one => one)
                        .ToList();
                    if (steps.Count == 0)
                        return;

                    var reversal = SingleChangedItem(steps).Revert(states[^1]);

                    Assert.Null(reversal.ConflictMessage);
                    Assert.Equal(states[0], reversal.Step is ChangeStep.Job step ? step.After : states[^1]);
                },
                iter: 1000
            );

    [Fact]
    public void Undo_data_and_conflict_messages_do_not_reveal_environment_values_needlessly()
    {
        var first = Secret("one");
        var second = Secret("two");
        var third = Secret("three");

        Assert.DoesNotContain("hush", Put(null, first)[0].Data + Put(first, first with { Priority = 1 })[0].Data);
        Assert.Equal(
            "a later edit of work.environment.KEY is kept",
            SingleChangedItem(Put(first, second)).Revert(third).ConflictMessage
        );

        static JobDefinition Secret(string value) => Job(Shell + $"'a', 'environment': {{'KEY': 'hush {value}'}}}}");
    }

    [Fact]
    public void Revert_reports_a_conflict_for_a_job_edited_recreated_or_deleted_since()
    {
        var job = Job("");
        var other = Job("'priority': 1");

        Assert.Equal(
            new Reversal(null, "it was edited later, so it is not deleted; undo that edit first"),
            SingleChangedItem(Put(null, job)).Revert(other)
        );
        Assert.Equal(
            new Reversal(null, "another job with this name now exists"),
            SingleChangedItem(Delete(job)).Revert(other)
        );
        Assert.Equal(
            new Reversal(null, "it has been deleted"),
            SingleChangedItem(Put(job, other)).Revert((JobDefinition?)null)
        );
    }

    [Theory]
    [InlineData(JobChange.Updated, 2, StepAction.Edited)]
    [InlineData(JobChange.Updated, 3, StepAction.Unknown)]
    [InlineData(JobChange.Created, 1, StepAction.Created)]
    [InlineData(JobChange.None, 2, null)]
    public void The_revision_in_the_reply_reveals_a_concurrent_edit(
        JobChange change,
        long revision,
        StepAction? recorded
    )
    {
        var read = View(Job(""));
        var put = new JobCommand.Put(Job("'priority': 1"));

        var steps = RecordedStep.GetActualSteps(
            put,
            read,
            RecordedStep.PredictSteps(put, read),
            new JobReply.Accepted(change, revision, [])
        );

        Assert.Equal(recorded, steps.SingleOrDefault()?.Action);
    }

    private static ChangedItem SingleChangedItem(IEnumerable<RecordedStep> steps) =>
        Assert.Single(ChangedItem.FromSteps(steps));

    private static IReadOnlyList<RecordedStep> Put(JobDefinition? before, JobDefinition after) =>
        RecordedStep.PredictSteps(new JobCommand.Put(after), View(before));

    private static IReadOnlyList<RecordedStep> Delete(JobDefinition? job) =>
        RecordedStep.PredictSteps(new JobCommand.Delete(JobId.Parse("j")), View(job));

    private static JobView? View(JobDefinition? job) =>
        job is null
            ? null
            : new JobView(job, 1, ForecastSamples.Now, ForecastSamples.Now, null, ForecastSamples.Now, [], [], []);

    private static JobDefinition Job(int[] values) =>
        values.Index().Aggregate(Job(""), (job, one) => FieldSetters[one.Index](job, one.Item));

    private static JobDefinition Job(string members)
    {
        string[] all =
        [
            members,
            members.Contains("'schedule'") || members.Contains("'after'") ? "" : "'schedule': '0 3 * * *'",
            members.Contains("'work'") ? "" : "'work': {'kind': 'noop'}",
        ];
        var document = ForecastSamples.Json(string.Join(", ", all.Where(member => member.Length > 0)));
        Assert.True(
            JobDocument.TryRead(document, JobId.Parse("j"), out var job, out var problems),
            string.Join('\n', problems)
        );
        return job;
    }
}
