using Dcron.Core.Executions;
using Dcron.Core.History;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using static Dcron.Core.Tests.Executions.ExecutionSamples;

namespace Dcron.Core.Tests.Executions;

public sealed class ExecutionViewsSpec
{
    [Fact]
    public void A_finished_manual_run_shows_its_request()
    {
        var overrides = new RunOverrides(
            System.Collections.Immutable.ImmutableSortedDictionary<string, string>.Empty.Add("LEVEL", "debug"),
            ["--full"]
        );
        var recorded = Recorded(1, "n1/1 Failed", "n1/2 Succeeded");
        var asked = recorded with
        {
            Attempts =
            [
                recorded.Attempts[0],
                recorded.Attempts[1] with
                {
                    ManualRunRequest = new RunRequest(true, overrides),
                },
            ],
        };

        var view = ExecutionViews.FromRecord(asked);

        Assert.Equal(new RunRequest(true, overrides), view.Request);
    }

    [Fact]
    public void A_recorded_execution_takes_its_outcome_from_the_deciding_attempt()
    {
        var view = ExecutionViews.FromRecord(Recorded(1, "n2/1 Failed", "n1/2 Succeeded", "n1/1 TimedOut"));

        Assert.Equal(
            (Id(1), Trigger.Schedule, 3, Outcome.Failed, "n2 Failed"),
            (view.Id, view.Trigger, view.Revision, view.Outcome, view.Reason)
        );
        Assert.Equal(["n1/1", "n1/2", "n2/1"], view.Attempts.Select(a => $"{a.Id.Node}/{a.Id.Number}"));
        Assert.All(view.Attempts, a => Assert.Equal((AttemptState.Ended, "output"), (a.State, a.Output)));
    }

    [Fact]
    public void An_execution_hides_its_earlier_skip_record_once_an_attempt_has_run()
    {
        Assert.Equal(
            Outcome.Skipped,
            Assert.Single(ExecutionViews.FromRecord(Recorded(1, "/1 Skipped")).Attempts).Result!.Outcome
        );
        Assert.Equal(
            "n1",
            Assert.Single(ExecutionViews.FromRecord(Recorded(1, "/1 Skipped", "n1/1 Succeeded")).Attempts).Id.Node
        );
    }

    [Theory]
    [InlineData(0.5, NodeStatus.Up, 3, AttemptState.Armed, "")]
    [InlineData(5, NodeStatus.Up, 3, AttemptState.Queued, "waiting for a free slot on n1, 8 of 10 in use, 3 queued")]
    [InlineData(5, NodeStatus.Up, 0, AttemptState.Armed, "")]
    [InlineData(5, NodeStatus.Unreachable, 3, AttemptState.Armed, "node n1 is unreachable")]
    public void Explains_why_an_overdue_attempt_is_waiting(
        double late,
        NodeStatus status,
        int queued,
        AttemptState state,
        string reason
    )
    {
        var open = new ExecutionView(
            Id(1),
            Trigger.Schedule,
            3,
            [new AttemptView(new AttemptId(Id(1), "n1", 1), AttemptState.Armed, Noon, null, null)]
        );
        var node = new NodeView(
            "n1",
            "",
            [],
            System.Collections.Immutable.ImmutableSortedDictionary<string, string>.Empty,
            status,
            1,
            8,
            queued,
            null
        )
        {
            MaxRunning = 10,
        };

        var attempt = Assert.Single(
            ExecutionViews
                .MergeWithRecord(ExecutionViews.WithWaitReasons(open, [node], Noon.AddSeconds(late)), null)
                .Attempts
        );

        Assert.Equal((state, reason), (attempt.State, attempt.Reason));
    }

    [Fact]
    public void Omits_output_from_lists() =>
        Assert.Null(
            Assert.Single(ExecutionViews.FromRecord(Recorded(1, "n1/1 Failed"), withOutput: false).Attempts).Output
        );

    [Fact]
    public void An_open_execution_includes_the_records_of_its_earlier_attempts()
    {
        var ended = new AttemptResult(Outcome.Failed, 3, "exit code 3", Noon, Noon.AddSeconds(1));
        var open = new ExecutionView(
            Id(1),
            Trigger.CatchUp,
            3,
            [
                new AttemptView(new AttemptId(Id(1), "n2", 1), AttemptState.Ended, Noon, Noon, ended),
                new AttemptView(new AttemptId(Id(1), "n1", 1), AttemptState.Ended, Noon, Noon, ended),
                new AttemptView(
                    new AttemptId(Id(1), "n1", 2),
                    AttemptState.Running,
                    Noon.AddSeconds(9),
                    Noon.AddSeconds(10),
                    null
                ),
            ]
        );

        var view = ExecutionViews.MergeWithRecord(open, Recorded(1, "n1/1 Failed"));

        Assert.Equal(
            (Trigger.CatchUp, 3, (Outcome?)null, ""),
            (view.Trigger, view.Revision, view.Outcome, view.Reason)
        );
        Assert.Equal(
            ["n1/1 Ended output", "n1/2 Running ", "n2/1 Ended "],
            view.Attempts.Select(a => $"{a.Id.Node}/{a.Id.Number} {a.State} {a.Output}")
        );
        Assert.Equal((Noon, "n1 Failed"), (view.Attempts[0].PlannedStartAt!.Value, view.Attempts[0].Reason));
        Assert.Equal((ended, "exit code 3"), (view.Attempts[2].Result, view.Attempts[2].Reason));
    }

    [Theory]
    [InlineData("0.", true)]
    [InlineData("1795608000.m4f1", true)]
    [InlineData("-5.", true)]
    [InlineData("", false)]
    [InlineData("1795608000", false)]
    [InlineData("1795608000.a.b", false)]
    [InlineData("1795608000.a b", false)]
    [InlineData("99999999999999999.a", false)]
    [InlineData(null, false)]
    public void Parses_valid_cursors_and_rejects_invalid_ones(string? text, bool valid)
    {
        Assert.Equal(valid, ExecutionCursor.TryParse(text, out var cursor));
        if (valid)
            Assert.Equal(text, cursor.ToString());
        else
            Assert.Throws<FormatException>(() => ExecutionCursor.Parse(text ?? ""));
    }

    [Fact]
    public void A_paging_cursor_continues_with_older_executions_and_breaks_ties_by_ID_suffix()
    {
        var cursor = ExecutionCursor.AfterExecution(Id(1, "m1"));
        Assert.Equal(
            [true, true, false, false, false],
            new[] { Id(0, "zz"), Id(1), Id(1, "m1"), Id(1, "m2"), Id(2) }.Select(cursor.Precedes)
        );
    }
}
