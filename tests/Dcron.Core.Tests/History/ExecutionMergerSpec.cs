using System.Collections.Immutable;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.History;
using Dcron.Core.Primitives;

namespace Dcron.Core.Tests.History;

public sealed class ExecutionMergerSpec
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);
    private static readonly ExecutionId Id = ExecutionId.Scheduled(JobId.Parse("a"), Noon);

    // Columns: the history's records, the scheduler's view, and the expected result.
    [Theory]
    [InlineData("", "", "nothing")]
    [InlineData("", "open", "open")]
    [InlineData("n1/1 Failed", "open n1/1 Failed", "open")] // a retry is pending
    [InlineData("n1/1 Succeeded", "open n1/1 Succeeded", "open")] // another node is still running
    [InlineData("n1/1 Failed", "closed n1/1 Failed, n1/2 Succeeded", "Succeeded")] // the second record is not written yet
    [InlineData("n1/1 Succeeded", "closed n1/1 Succeeded, n2/1 Failed", "Failed")]
    [InlineData("", "closed n1/1 Succeeded", "Succeeded")]
    [InlineData("n1/1 Failed, n1/2 Succeeded", "closed n1/1 Failed, n1/2 Succeeded", "Succeeded")]
    [InlineData("n1/1 Failed, n1/2 Succeeded", "", "Succeeded")]
    [InlineData("n1/1 Succeeded", "closed n1/1 Lost", "Succeeded")] // a late result from the node overrides Lost
    public void An_execution_has_an_outcome_only_once_it_has_ended_and_the_outcome_combines_all_attempts(
        string recorded,
        string known,
        string expected
    )
    {
        var word = known.Split(' ')[0];
        var view = ExecutionMerger.Merge(
            Recorded(recorded),
            word == "open" ? SchedulerView(known[4..]) : null,
            word == "closed" ? SchedulerView(known[6..]) : null
        );

        Assert.Equal(expected, view is null ? "nothing" : view.Outcome?.ToString() ?? "open");
    }

    [Fact]
    public void Output_that_is_not_recorded_yet_is_null_rather_than_empty()
    {
        var view = ExecutionMerger.Merge(
            Recorded("n1/1 Failed"),
            open: null,
            SchedulerView("n1/1 Failed, n1/2 Succeeded")
        )!;

        Assert.Equal(["out", null], view.Attempts.Select(a => a.Output));
    }

    // Attempts are reported and recorded in any order, while a client keeps reading first the history and then the
    // scheduler.
    [Fact]
    public void Outcomes_are_stable_and_executions_stay_visible_in_any_event_order()
    {
        for (var seed = 0; seed < 2000; seed++)
        {
            var random = new Random(seed);
            var attempts = RandomAttempts(random);
            var last = Outcomes.FromAttempts(attempts);
            var reported = new HashSet<int>();
            var recorded = new HashSet<int>();
            var forgotten = false;
            while (!forgotten)
            {
                var read = Recorded(attempts.Where((_, i) => recorded.Contains(i)));
                if (random.Next(2) == 0)
                    ApplyRandomEvent();
                var known = SchedulerView(attempts.Where((_, i) => reported.Contains(i)));
                var isClosed = reported.Count == attempts.Count;
                var view = ExecutionMerger.Merge(read, isClosed ? null : known, isClosed && !forgotten ? known : null);

                Assert.True(view is not null, $"seed {seed}: it vanished");
                Assert.True(
                    isClosed ? view.Outcome == last : view.Outcome is null,
                    $"seed {seed}: {view.Outcome} was told of what ends as {last}"
                );
                ApplyRandomEvent();
            }

            // The scheduler forgets an execution only after the history has all of its attempts.
            void ApplyRandomEvent()
            {
                var to = random.Next(3);
                if (to == 0)
                    reported.Add(random.Next(attempts.Count));
                else if (to == 1)
                    recorded.Add(random.Next(attempts.Count));
                else if (reported.Count == attempts.Count && recorded.Count == attempts.Count)
                    forgotten = true;
            }
        }
    }

    [Fact]
    public void Lists_a_finished_execution_in_due_time_order_before_the_history_has_recorded_it()
    {
        var page = ExecutionMerger.BuildPage(
            new Page<RecordedExecution>([RecordedAt(0, "n1/1 Failed"), RecordedAt(-2, "n1/1 Succeeded")], "more"),
            [SchedulerView("") with { Id = RecordedAt(1, "").Id }],
            [EndedAt(0, "n1/1 Failed, n1/2 Succeeded"), EndedAt(-1, "n1/1 TimedOut"), EndedAt(-9, "n1/1 Lost")], // the last one belongs to a later page
            behind: null,
            limit: 10
        );

        Assert.Equal(
            ["open", "Succeeded", "TimedOut", "Succeeded"],
            page.Items.Select(e => e.Outcome?.ToString() ?? "open")
        );
        Assert.Equal(ExecutionCursor.AfterExecution(RecordedAt(-2, "").Id).ToString(), page.Next);
    }

    [Fact]
    public void Accounting_includes_a_finished_execution_before_it_is_recorded()
    {
        var range = ExecutionMerger.MergeClosedExecutions(
            new RecordedRange([RecordedAt(0, "n1/1 Failed")], []),
            [EndedAt(0, "n1/1 Failed, n1/2 Succeeded"), EndedAt(-1, "n1/1 Lost"), EndedAt(-9, "n1/1 Lost")],
            Noon.AddMinutes(-5),
            Noon
        );

        Assert.Equal(
            [(Noon.AddMinutes(-1), 1), (Noon, 2)],
            range.Executions.Select(e => (e.Id.Due, e.Attempts.Length))
        );
    }

    [Fact]
    public void Jitter_is_not_counted_as_lateness_before_the_record_exists()
    {
        var started = new AttemptResult(Outcome.Succeeded, 0, "", Noon.AddSeconds(81), Noon.AddSeconds(90));
        var ended = SchedulerView("") with
        {
            Attempts =
            [
                new AttemptView(
                    new AttemptId(Id, "n1", 1),
                    AttemptState.Ended,
                    Noon.AddSeconds(80),
                    started.StartedAt,
                    started
                ),
            ],
        };

        var range = ExecutionMerger.MergeClosedExecutions(
            new RecordedRange([], []),
            [ended],
            Noon.AddMinutes(-5),
            Noon
        );

        Assert.Equal(TimeSpan.FromSeconds(1), Lateness.Compute(Assert.Single(range.Executions)));
    }

    private static List<(string Node, int Number, Outcome Outcome)> RandomAttempts(Random random)
    {
        Outcome[] ends = [Outcome.Succeeded, Outcome.Failed, Outcome.TimedOut, Outcome.Lost];
        return
        [
            .. Enumerable
                .Range(1, random.Next(1, 4))
                .SelectMany(node =>
                    Enumerable
                        .Range(1, random.Next(1, 4))
                        .Select(number => ($"n{node}", number, ends[random.Next(ends.Length)]))
                ),
        ];
    }

    private static RecordedExecution RecordedAt(int minute, string attempts)
    {
        var id = ExecutionId.Scheduled(Id.Job, Noon.AddMinutes(minute));
        return new RecordedExecution(
            id,
            [.. (Recorded(attempts)?.Attempts ?? []).Select(a => a with { Id = a.Id with { Execution = id } })]
        );
    }

    private static ExecutionView EndedAt(int minute, string attempts)
    {
        var id = ExecutionId.Scheduled(Id.Job, Noon.AddMinutes(minute));
        return SchedulerView(attempts) with
        {
            Id = id,
            Attempts = [.. SchedulerView(attempts).Attempts.Select(a => a with { Id = a.Id with { Execution = id } })],
        };
    }

    private static List<(string, int, Outcome)> Parse(string attempts) =>
        [
            .. attempts
                .Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
                .Select(a => (a[..2], a[3] - '0', Enum.Parse<Outcome>(a[5..]))),
        ];

    private static RecordedExecution? Recorded(string attempts) => Recorded(Parse(attempts));

    private static RecordedExecution? Recorded(IEnumerable<(string Node, int Number, Outcome Outcome)> attempts)
    {
        var records = attempts
            .Select(a => new AttemptRecord(
                new AttemptId(Id, a.Node, a.Number),
                Trigger.Schedule,
                1,
                Result(a.Outcome),
                "out",
                0,
                HistoryPolicy.Default
            ))
            .ToImmutableArray();
        return records.IsEmpty ? null : new RecordedExecution(Id, records);
    }

    private static ExecutionView SchedulerView(string attempts) => SchedulerView(Parse(attempts));

    private static ExecutionView SchedulerView(IEnumerable<(string Node, int Number, Outcome Outcome)> attempts) =>
        new(
            Id,
            Trigger.Schedule,
            1,
            [
                .. attempts.Select(a => new AttemptView(
                    new AttemptId(Id, a.Node, a.Number),
                    AttemptState.Ended,
                    Noon,
                    Noon,
                    Result(a.Outcome)
                )),
            ]
        );

    private static AttemptResult Result(Outcome outcome) => new(outcome, null, "", Noon, Noon.AddSeconds(1));
}
