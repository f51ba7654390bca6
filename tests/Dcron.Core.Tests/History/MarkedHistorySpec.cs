using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.History;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.RunReports;
using Dcron.Core.Tests.Rules;

namespace Dcron.Core.Tests.History;

/// <summary>The history of a due time that was marked as succeeded ten minutes after it was due.</summary>
public sealed class MarkedHistorySpec
{
    private static readonly DateTimeOffset Due = Story.Noon;
    private static readonly DateTimeOffset Now = Due.AddMinutes(50);
    private static readonly JobView Job = new(
        Story.Definition("0 * * * *"),
        1,
        Due.AddDays(-1),
        Due.AddDays(-1),
        null,
        Now,
        [],
        [],
        []
    );

    [Theory]
    [InlineData(Outcome.Failed, 0, 1, Fate.Marked)]
    [InlineData(Outcome.Skipped, 0, 0, Fate.Marked)]
    [InlineData(Outcome.Failed, 0, 20, Fate.Marked)]
    [InlineData(Outcome.Skipped, 20, 20, Fate.Marked)]
    [InlineData(Outcome.Failed, 20, 21, Fate.Failed)]
    [InlineData(Outcome.Succeeded, 20, 21, Fate.Ran)]
    public void Only_a_rerun_started_after_marking_as_succeeded_overrides_the_marked_outcome(
        Outcome outcome,
        int planned,
        int finished,
        Fate fate
    )
    {
        var entries = Accounting.BuildEntries(
            Job,
            new RecordedRange([CreateExecution("r1", "", outcome, planned, finished), Mark("")], []),
            Due.AddSeconds(-1),
            Due,
            Now
        );
        var manual = DueFate.ForWorkflowRun(
            Job,
            "m1",
            [
                ExecutionViews.FromRecord(CreateExecution("r1", "m1", outcome, planned, finished)),
                ExecutionViews.FromRecord(Mark("m1")),
            ],
            Now
        );

        Assert.Equal((fate, fate), (Assert.Single(DueFate.FromEntries(Job, entries, Now)).Fate, manual!.Fate));
    }

    [Fact]
    public void A_backfill_skips_a_due_time_marked_as_succeeded()
    {
        var plan = BackfillPlan.Create(
            Job,
            new RecordedRange([CreateExecution("", null, Outcome.Skipped, 0, 0), Mark("")], []),
            Due,
            Due,
            Now
        );

        Assert.Equal((0, 1), (plan.MissingDueTimes.Length, plan.ExecutedCount));
    }

    [Fact]
    public void The_marking_reason_is_shown_verbatim_and_a_failure_never_counts_as_marked_succeeded()
    {
        var reason = StoredReason.FormatMarkedSucceeded("", "overlap: 'a' was still open");

        Assert.Equal("marked as succeeded: overlap: 'a' was still open", StoredReason.ToDisplayText(reason));
        Assert.False(StoredReason.IsMarkedSucceeded(Outcome.Failed, reason));
    }

    private static RecordedExecution Mark(string place) =>
        CreateExecution(
            "s1",
            place,
            Outcome.Skipped,
            10,
            10,
            StoredReason.FormatMarkedSucceeded("ada", "loaded manually")
        );

    private static RecordedExecution CreateExecution(
        string suffix,
        string? inPlaceOf,
        Outcome outcome,
        int planned,
        int finished,
        string reason = ""
    )
    {
        var id = new ExecutionId(Job.Definition.Name, Due, suffix);
        var result = new AttemptResult(
            outcome,
            null,
            reason,
            outcome == Outcome.Skipped ? null : Due.AddMinutes(planned),
            Due.AddMinutes(finished)
        );
        var record = new AttemptRecord(
            new AttemptId(id, "", 1),
            inPlaceOf is null ? Trigger.Schedule : Trigger.Backfill,
            1,
            result,
            "",
            0,
            HistoryPolicy.Default
        );
        return new RecordedExecution(
            id,
            [
                record with
                {
                    PlannedAt = Due.AddMinutes(planned),
                    ManualRunRequest = RunRequest.None with { InPlaceOf = inPlaceOf },
                },
            ]
        );
    }
}
