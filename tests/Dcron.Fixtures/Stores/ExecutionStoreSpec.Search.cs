using System.Collections.Immutable;
using Dcron.Actors.Protocol;
using Dcron.Core.Executions;
using Dcron.Core.History;
using Dcron.Core.Primitives;
using static Dcron.Fixtures.Records;

namespace Dcron.Fixtures;

public abstract partial class ExecutionStoreSpec
{
    private static readonly JobId OtherJob = JobId.Of("other");

    [Fact]
    public async Task Searches_the_output_of_every_attempt_ignoring_case()
    {
        await WriteAsync([
            .. Enumerable
                .Range(1, 250)
                .Select(i => Attempt(Noon.AddSeconds(i), output: i % 100 == 0 ? "Übel: 5%" : "übel: 50")),
        ]);
        await WriteAsync(
            Attempt(Noon, outcome: Outcome.Failed, output: new string('x', 2_000) + "ÜBEL: 5%"),
            Attempt(Noon, number: 2)
        );

        var found = new List<RecordedExecution>();
        string? cursor = null;
        do
        {
            var page = await store.SearchAsync(new ExecutionQuery { Output = "übel: 5%" }, cursor, 2, Cancel);
            found.AddRange(page.Items);
            cursor = page.Next;
        } while (cursor is not null);

        Assert.Equal(
            [(200, 1), (100, 1), (0, 2)],
            found.Select(e => ((int)(e.Id.Due - Noon).TotalSeconds, e.Attempts.Length))
        );
        Assert.All(found.SelectMany(e => e.Attempts), a => Assert.Equal("", a.Output));
    }

    [Theory]
    [InlineData(5_000_000_000)]
    [InlineData(null)]
    public async Task Returns_an_attempt_with_its_resource_usage(long? peak)
    {
        var written = Attempt(Noon, output: "");
        written = written with { Result = written.Result with { Usage = new(TimeSpan.FromMilliseconds(1_234), peak) } };
        await WriteAsync(written);
        Assert.Equal(written, (await store.FindAsync(written.Id.Execution, Cancel))!.Attempts[0]);
        Assert.Equal(written, (await store.SearchAsync(ExecutionQuery.All, null, 1, Cancel)).Items[0].Attempts[0]);
    }

    [Fact]
    public async Task Searches_all_jobs_newest_first_with_all_attempts_and_no_output()
    {
        await WriteAsync(
            Attempt(Noon, number: 2),
            Attempt(Noon, outcome: Outcome.Failed),
            Attempt(Noon, node: "n2"),
            Attempt(Noon.AddMinutes(1), OtherJob),
            Attempt(Noon.AddMinutes(2), suffix: "m1") with
            {
                Trigger = Trigger.Manual,
            }
        );
        await store.WriteAsync([], [Skip(Noon, Noon.AddMinutes(1))], Cancel);

        var page = await store.SearchAsync(ExecutionQuery.All, null, 10, Cancel);

        Assert.Equal(
            ["backup.20261124T120200Z.m1", "other.20261124T120100Z", "backup.20261124T120000Z"],
            page.Items.Select(e => e.Id.ToString())
        );
        Assert.Equal(["n1/1", "n1/2", "n2/1"], page.Items[2].Attempts.Select(a => $"{a.Id.Node}/{a.Id.Number}"));
        Assert.Equal(Attempt(Noon, outcome: Outcome.Failed, output: ""), page.Items[2].Attempts[0]);
        Assert.Null(page.Next);
    }

    [Fact]
    public async Task Filters_executions_by_job_node_trigger_outcome_and_due_time()
    {
        await WriteAsync(
            Attempt(Noon, outcome: Outcome.Failed),
            Attempt(Noon, number: 2),
            Attempt(Noon.AddMinutes(1), outcome: Outcome.Failed),
            Attempt(Noon.AddMinutes(2), OtherJob, outcome: Outcome.TimedOut, node: "n2"),
            Attempt(Noon.AddMinutes(2), OtherJob),
            Attempt(Noon.AddMinutes(3), OtherJob, suffix: "m1", node: "n2") with
            {
                Trigger = Trigger.Manual,
            },
            Attempt(Noon.AddMinutes(4))
        );

        await AssertFoundAsync([3, 2], new ExecutionQuery { Job = OtherJob });
        await AssertFoundAsync([3, 2], new ExecutionQuery { Node = "n2" });
        await AssertFoundAsync([3], new ExecutionQuery { Trigger = Trigger.Manual });
        await AssertFoundAsync([1], new ExecutionQuery { Outcomes = [Outcome.Failed] });
        await AssertFoundAsync([2, 1], new ExecutionQuery { Outcomes = [Outcome.Failed, Outcome.TimedOut] });
        await AssertFoundAsync([4, 3, 0], new ExecutionQuery { Outcomes = [Outcome.Succeeded] });
        await AssertFoundAsync([2], new ExecutionQuery { Outcomes = [Outcome.Failed, Outcome.TimedOut], Node = "n2" });
        await AssertFoundAsync([3, 2, 1], new ExecutionQuery { From = Noon.AddMinutes(1), To = Noon.AddMinutes(3) });
        await AssertFoundAsync([1, 0], new ExecutionQuery { Job = Backup, To = Noon.AddMinutes(3.5) });
        await AssertFoundAsync([4], new ExecutionQuery { Job = Backup, From = Noon.AddMinutes(1.5) });
        await AssertFoundAsync([], new ExecutionQuery { Job = JobId.Of("nobody") });
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Search_pages_return_each_execution_once_while_executions_are_added(bool ofOneJob)
    {
        await store.WriteAsync(
            [
                .. Enumerable
                    .Range(0, 40)
                    .Select(i =>
                        Attempt(
                            Noon.AddSeconds(i / 8),
                            ofOneJob ? Backup : JobId.Of("job-" + (i % 4)),
                            i % 8 < 4 ? "" : "m" + (i % 8)
                        )
                    ),
            ],
            [],
            Cancel
        );
        var query = new ExecutionQuery { Job = ofOneJob ? Backup : null };
        var all = (await store.SearchAsync(query, null, 100, Cancel)).Items.Select(e => e.Id.ToString()).ToList();
        var seen = new List<string>();
        string? cursor = null;
        do
        {
            var page = await store.SearchAsync(query, cursor, 3, Cancel);
            Assert.InRange(page.Items.Length, 1, 3);
            seen.AddRange(page.Items.Select(e => e.Id.ToString()));
            cursor = page.Next;
            await WriteAsync(
                Attempt(Noon.AddHours(1).AddSeconds(seen.Count)),
                Attempt(Noon.AddHours(1).AddSeconds(seen.Count), OtherJob)
            );
        } while (cursor is not null);

        Assert.Equal(all.Count, all.Distinct().Count());
        Assert.Equal(seen.Count, seen.Distinct().Count());
        Assert.Equal(all, seen);
    }

    [Fact]
    public async Task Finds_the_few_final_failures_among_many_successful_retries()
    {
        await store.WriteAsync(
            [
                .. Enumerable
                    .Range(0, 300)
                    .SelectMany(i =>
                        new[]
                        {
                            Attempt(Noon.AddSeconds(i), outcome: Outcome.Failed),
                            Attempt(
                                Noon.AddSeconds(i),
                                number: 2,
                                outcome: i % 100 == 50 ? Outcome.Failed : Outcome.Succeeded
                            ),
                        }
                    ),
            ],
            [],
            Cancel
        );

        var found = new List<int>();
        string? cursor = null;
        do
        {
            var page = await store.SearchAsync(new ExecutionQuery { Outcomes = [Outcome.Failed] }, cursor, 2, Cancel);
            found.AddRange(page.Items.Select(e => (int)(e.Id.Due - Noon).TotalSeconds));
            cursor = page.Next;
        } while (cursor is not null);

        Assert.Equal([250, 150, 50], found);
    }

    [Theory]
    [InlineData("")]
    [InlineData("12.")]
    [InlineData("backup.'; DROP TABLE")]
    public async Task Search_rejects_a_malformed_cursor(string cursor) =>
        await Assert.ThrowsAsync<FormatException>(() => store.SearchAsync(ExecutionQuery.All, cursor, 10, Cancel));

    [Fact]
    public async Task Counts_executions_by_due_time_and_outcome()
    {
        await WriteAsync(
            Attempt(Noon.AddSeconds(-1)),
            Attempt(Noon),
            Attempt(Noon.AddSeconds(59), OtherJob),
            Attempt(Noon.AddSeconds(59), OtherJob, node: "n2"),
            Attempt(Noon.AddSeconds(30), outcome: Outcome.Failed),
            Attempt(Noon.AddSeconds(30), number: 2),
            Attempt(Noon.AddSeconds(31), outcome: Outcome.Failed),
            Attempt(Noon.AddSeconds(31), number: 2, outcome: Outcome.Failed),
            Attempt(Noon.AddMinutes(2), node: "n1"),
            Attempt(Noon.AddMinutes(2), node: "n2", outcome: Outcome.Lost, started: false),
            Attempt(Noon.AddMinutes(2), OtherJob, outcome: Outcome.Skipped, started: false),
            Attempt(Noon.AddMinutes(3))
        );

        Assert.Equal(["Succeeded 3, Failed 1", "", "Lost 1, Skipped 1"], await CountsAsync(null));
        Assert.Equal(["Succeeded 1", "", "Skipped 1"], await CountsAsync(OtherJob));

        async Task<IEnumerable<string>> CountsAsync(JobId? job)
        {
            var chart = await store.ChartAsync(
                new ReadChart(Noon, Noon.AddMinutes(3), TimeSpan.FromMinutes(1), job),
                Cancel
            );
            Assert.Equal([Noon, Noon.AddMinutes(1), Noon.AddMinutes(2)], chart.Steps.Select(s => s.From));
            return chart.Steps.Select(s => string.Join(", ", s.Outcomes.Select(o => $"{o.Key} {o.Value}")));
        }
    }

    [Fact]
    public async Task A_chart_omits_excluded_executions()
    {
        var manual = Attempt(Noon) with { Id = new AttemptId(new ExecutionId(Backup, Noon, "m4f1d09ab"), "n1", 1) };
        await WriteAsync(
            Attempt(Noon, outcome: Outcome.Failed),
            manual,
            Attempt(Noon, OtherJob, outcome: Outcome.Failed),
            Attempt(Noon, OtherJob, number: 2),
            Attempt(Noon.AddSeconds(1))
        );
        var all = new ReadChart(Noon, Noon.AddMinutes(1), TimeSpan.FromMinutes(1), null);
        var one = ExecutionId.Scheduled(Backup, Noon);

        Assert.Equal("Succeeded 3, Failed 1", await CountAsync(all));
        Assert.Equal(
            "Succeeded 1",
            await CountAsync(all with { Except = [one, manual.Id.Execution, one with { Job = OtherJob }] })
        );
        Assert.Equal("Succeeded 2", await CountAsync(all with { Job = Backup, Except = [one] }));
        Assert.Equal(
            "Succeeded 3, Failed 1",
            await CountAsync(
                all with
                {
                    Except =
                    [
                        .. Enumerable.Range(1, ReadChart.MaxExcept).Select(i => one with { Due = Noon.AddDays(i) }),
                    ],
                }
            )
        );

        async Task<string> CountAsync(ReadChart asked) =>
            string.Join(
                ", ",
                (await store.ChartAsync(asked, Cancel)).Steps[0].Outcomes.Select(o => $"{o.Key} {o.Value}")
            );
    }

    // The exclusions exceed every database's parameter limit, so a statement that grows with them fails instead of just
    // being slow.
    [Fact]
    public async Task A_chart_can_exclude_tens_of_thousands_of_unfinished_executions()
    {
        var open = Enumerable
            .Range(0, 25_000)
            .Select(i => ExecutionId.Scheduled(JobId.Of($"büro-{i % 500}"), Noon.AddSeconds(i / 500)))
            .ToList();
        await store.WriteAsync(
            [
                .. open.Take(300).Select(id => Attempt(id.Due, id.Job)),
                Attempt(Noon),
                Attempt(Noon.AddSeconds(-1), open[0].Job),
            ],
            [],
            Cancel
        );

        var asked = new ReadChart(Noon.AddMinutes(-1), Noon.AddMinutes(1), TimeSpan.FromMinutes(2), null)
        {
            Except = [.. open],
        };
        var chart = await store.ChartAsync(asked, Cancel);

        Assert.Equal(2, Assert.Single(chart.Steps[0].Outcomes).Value);
    }

    [Fact]
    public async Task A_chart_reports_how_late_executions_started()
    {
        await store.WriteAsync(
            [.. Enumerable.Range(0, 100).Select(i => LateAttempt(Noon, JobId.Of("job-" + i), i + 1))],
            [],
            Cancel
        );
        await WriteAsync(
            LateAttempt(Noon, OtherJob, 123_456),
            LateAttempt(Noon, JobId.Of("backfilled"), 86_400_000) with
            {
                Trigger = Trigger.Backfill,
            },
            Attempt(Noon, JobId.Of("never"), outcome: Outcome.Skipped, started: false),
            LateAttempt(Noon.AddSeconds(10), Backup, -3),
            LateAttempt(Noon.AddSeconds(30), Backup, 61_010) with
            {
                ToStartAt = Noon.AddSeconds(91),
            },
            LateAttempt(Noon.AddSeconds(20), Backup, 3_000, Outcome.Failed),
            LateAttempt(Noon.AddSeconds(20), Backup, 90_000) with
            {
                Id = new AttemptId(ExecutionId.Scheduled(Backup, Noon.AddSeconds(20)), "n1", 2),
            }
        );

        var steps = (
            await store.ChartAsync(new ReadChart(Noon, Noon.AddSeconds(35), TimeSpan.FromSeconds(10), null), Cancel)
        ).Steps;

        Assert.Equal(
            [Lateness(51, 100, 123_000), Lateness(-3, -3, -3), Lateness(3_000, 3_000, 3_000), Lateness(10, 10, 10)],
            steps.Select(s => s.Lateness)
        );

        static ChartLateness Lateness(int median, int p99, int worst) =>
            new(TimeSpan.FromMilliseconds(median), TimeSpan.FromMilliseconds(p99), TimeSpan.FromMilliseconds(worst));

        static AttemptRecord LateAttempt(
            DateTimeOffset due,
            JobId job,
            int milliseconds,
            Outcome outcome = Outcome.Succeeded
        )
        {
            var attempt = Attempt(due, job, outcome: outcome);
            return attempt with { Result = attempt.Result with { StartedAt = due.AddMilliseconds(milliseconds) } };
        }
    }

    [Fact]
    public async Task Rejects_a_chart_with_an_invalid_range_or_step()
    {
        await Assert.ThrowsAsync<ArgumentException>(() =>
            store.ChartAsync(
                new ReadChart(Noon, Noon.AddSeconds(HistoryChart.MaxSteps + 1), TimeSpan.FromSeconds(1), null),
                Cancel
            )
        );
        await Assert.ThrowsAsync<ArgumentException>(() =>
            store.ChartAsync(new ReadChart(Noon, Noon, TimeSpan.FromSeconds(1), null), Cancel)
        );
        await Assert.ThrowsAsync<ArgumentException>(() =>
            store.ChartAsync(new ReadChart(Noon, Noon.AddDays(1), TimeSpan.FromMilliseconds(1_500), null), Cancel)
        );
    }

    [Fact]
    public async Task Trims_by_finish_time_an_attempt_that_ran_long_after_it_was_due()
    {
        await WriteAsync(Attempt(Noon, finished: Noon.AddDays(3)), Attempt(Noon.AddMinutes(1)));

        Assert.Equal(1, await store.TrimOlderAsync(Noon.AddDays(1), 10, Cancel));

        await AssertFoundAsync([0], ExecutionQuery.All);
        Assert.Equal(1, await store.TrimOlderAsync(Noon.AddDays(4), 10, Cancel));
        await AssertFoundAsync([], ExecutionQuery.All);
    }

    /// <summary>
    /// Asserts the due times found, in minutes after noon, both in one page and with a page size of one.
    /// </summary>
    private async Task AssertFoundAsync(int[] minutes, ExecutionQuery query)
    {
        Assert.Equal(
            minutes,
            (await store.SearchAsync(query, null, 100, Cancel)).Items.Select(e => (int)(e.Id.Due - Noon).TotalMinutes)
        );
        var single = ImmutableArray.CreateBuilder<int>();
        string? cursor = null;
        do
        {
            var page = await store.SearchAsync(query, cursor, 1, Cancel);
            single.AddRange(page.Items.Select(e => (int)(e.Id.Due - Noon).TotalMinutes));
            cursor = page.Next;
        } while (cursor is not null);
        Assert.Equal(minutes, single);
    }
}
