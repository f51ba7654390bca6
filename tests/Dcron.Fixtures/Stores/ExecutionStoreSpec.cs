using System.Collections.Immutable;
using Dcron.Actors.History;
using Dcron.Actors.Protocol;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.History;
using Dcron.Core.Primitives;
using static Dcron.Fixtures.Records;

namespace Dcron.Fixtures;

/// <summary>Contract tests for every <see cref="IExecutionStore"/>. Each store's spec derives from this
/// class.</summary>
public abstract class ExecutionStoreSpec : IAsyncLifetime
{
    private static readonly CancellationToken Cancel = CancellationToken.None;
    private static readonly JobId OtherJob = JobId.Parse("other");

    private static readonly JobId[] SeededJobs =
    [
        Backup,
        JobId.Parse("a"),
        JobId.Parse("a-1"),
        JobId.Parse("größe"),
        JobId.Parse("7"),
        JobId.Parse("77"),
    ];

    private IExecutionStore store = null!;

    /// <summary>Opens an empty store, ready for <see cref="IExecutionStore.InitializeAsync"/>.</summary>
    protected abstract Task<IExecutionStore> OpenAsync();

    public async ValueTask InitializeAsync()
    {
        store = await OpenAsync();
        await store.InitializeAsync(Cancel);
    }

    public virtual async ValueTask DisposeAsync()
    {
        await ((IAsyncDisposable)store).DisposeAsync();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public async Task Returns_an_attempt_as_it_was_written()
    {
        var written = Attempt(Noon, outcome: Outcome.Failed, reason: "exit code 3", output: "größer ✓ 🚀\n") with
        {
            TruncatedOutputBytes = 77,
        };
        await WriteAsync(written);

        var found = await store.FindAsync(written.Id.Execution, Cancel);

        Assert.Equal(written, Assert.Single(found!.Attempts));
    }

    [Fact]
    public async Task A_summary_follows_late_results_and_deleted_output_and_trimming()
    {
        var failed = Attempt(
            Noon,
            node: "a",
            outcome: Outcome.Failed,
            reason: "exit code 1",
            output: new string('.', 999) + "\nerror: hunter2"
        );
        await WriteAsync([
            failed,
            Attempt(Noon, node: "b", outcome: Outcome.Lost, reason: "gone"),
            .. OnNodes(Noon, 20),
        ]);
        await ExpectAsync("20 succeeded, 1 failed: hunter2 (a), 1 lost: gone (b)");

        await WriteAsync(Attempt(Noon, node: "b"));
        await ExpectAsync("21 succeeded, 1 failed: hunter2 (a)");

        await WriteAsync(Attempt(Noon, node: "c", output: "from c"));
        await ExpectAsync("22 succeeded, 1 failed: hunter2 (a)");
        var one = await SummarizedReads.FindAsync(
            store,
            new(failed.Id.Execution) { Summarized = true, Node = "c" },
            Cancel
        );
        Assert.Equal("from c", string.Concat(one!.Attempts.Select(a => a.Output)));

        await OutputDeletion.DeleteNextPageAsync(store, new(Backup, null, null), Cancel);
        await ExpectAsync("22 succeeded, 1 failed: exit code 1 (a)");

        await store.TrimOlderAsync(Noon.AddDays(1), [], 100, Cancel);
        await ExpectAsync(null);

        // The first read stores the summary, and the second uses it.
        async Task ExpectAsync(string? text)
        {
            for (var read = 0; read < 2; read++)
            {
                var range = await store.ReadRangeAsync(Backup, Noon.AddHours(-1), Noon, Cancel, summarized: true);
                Assert.Equal(text, range.Executions.SingleOrDefault()?.Summary!.Describe());
                await store.RunMaintenanceAsync(Cancel);
            }
        }
    }

    [Fact]
    public async Task Summarized_pages_have_the_same_executions_as_full_ones()
    {
        int[] sizes = [1, 600, 12, 1, 3, .. Enumerable.Repeat(11, 27), 1];
        await WriteAsync([
            Attempt(Noon.AddMinutes(1), OtherJob),
            .. sizes.SelectMany((size, i) => OnNodes(Noon.AddMinutes(i), size)),
        ]);
        ExecutionQuery[] queries = [new() { Job = Backup }, ExecutionQuery.All, new() { Node = "web11" }];

        foreach (var query in queries)
        foreach (var limit in (int[])[7, 100])
        {
            var whole = await ReadAsync(query, limit);
            var condensed = await ReadAsync(query with { Summarized = true }, limit);

            Assert.Equal(
                whole.Select(e => (e.Id, ExecutionSummaries.Summarize(e))),
                condensed.Select(e => (e.Id, ExecutionSummaries.Summarize(e)))
            );
            Assert.Equal(
                (600, true),
                (whole.Max(e => e.Attempts.Length), condensed.TrueForAll(e => e.Attempts.Length <= 3))
            );
        }

        async Task<List<RecordedExecution>> ReadAsync(ExecutionQuery query, int limit)
        {
            List<RecordedExecution> all = [];
            await foreach (var page in Paging.ReadPagesAsync(cursor => store.SearchAsync(query, cursor, limit, Cancel)))
                all.AddRange(page.Items);
            return all;
        }
    }

    [Fact]
    public async Task Deleted_output_stays_deleted_when_its_record_arrives_again()
    {
        var other = Attempt(Noon, JobId.Parse("other"));
        var all = Enumerable.Range(0, 30).Select(i => Attempt(Noon.AddMinutes(i), output: "hunter2")).ToArray();
        await WriteAsync([other, .. all]);

        var one = await OutputDeletion.DeleteNextPageAsync(store, new(Backup, all[0].Id.Execution, null), Cancel);
        var first = await OutputDeletion.DeleteNextPageAsync(store, new(Backup, null, null), Cancel);
        var last = await OutputDeletion.DeleteNextPageAsync(store, new(Backup, null, first.Next), Cancel);
        await WriteAsync(all);

        Assert.Equal((1, 29, null), (one.Executions, first.Executions + last.Executions, last.Next));
        foreach (var record in all.Select(written => written with { Output = OutputNotes.DeletedNote }).Append(other))
            Assert.Equal(record, Assert.Single((await store.FindAsync(record.Id.Execution, Cancel))!.Attempts));
    }

    [Fact]
    public async Task Find_and_list_return_the_planning_time_and_manual_run_request()
    {
        var overrides = new RunOverrides(
            System.Collections.Immutable.ImmutableSortedDictionary<string, string>.Empty.Add("LEVEL", "größer\0"),
            ["--full", ""]
        );
        var written = Attempt(Noon, suffix: "m1") with
        {
            PlannedAt = Noon.AddSeconds(-15),
            ManualRunRequest = new RunRequest(true, overrides),
        };
        await WriteAsync(written, Attempt(Noon));

        var found = (await store.FindAsync(written.Id.Execution, Cancel))!.Attempts[0];
        var listed = (await store.ListAsync(Backup, null, 10, Cancel))
            .Items.Single(e => e.Id == written.Id.Execution)
            .Attempts[0];

        Assert.Equal((written.PlannedAt, written.ManualRunRequest), (found.PlannedAt, found.ManualRunRequest));
        Assert.Equal((written.PlannedAt, written.ManualRunRequest), (listed.PlannedAt, listed.ManualRunRequest));
    }

    [Fact]
    public async Task Returns_null_for_an_unknown_execution()
    {
        await WriteAsync(Attempt(Noon));
        Assert.Null(await store.FindAsync(ExecutionId.Scheduled(Backup, Noon.AddSeconds(1)), Cancel));
        Assert.Null(await store.FindAsync(new ExecutionId(Backup, Noon, "x"), Cancel));
        Assert.Null(await store.FindAsync(ExecutionId.Scheduled(JobId.Parse("other"), Noon), Cancel));
    }

    [Fact]
    public async Task Can_be_initialized_again_without_losing_anything()
    {
        await WriteAsync(Attempt(Noon));
        await store.InitializeAsync(Cancel);
        Assert.NotNull(await store.FindAsync(ExecutionId.Scheduled(Backup, Noon), Cancel));
    }

    [Fact]
    public async Task Replaces_NUL_characters_and_lone_surrogates_in_text()
    {
        await WriteAsync(Attempt(Noon, output: "a\0b\ud800c", reason: "\0"));
        var attempt = (await store.FindAsync(ExecutionId.Scheduled(Backup, Noon), Cancel))!.Attempts[0];
        Assert.Equal("a\u2400b\ufffdc", attempt.Output);
        Assert.Equal("\u2400", attempt.Result.Reason);
    }

    [Theory]
    [InlineData("Lost", "Succeeded started output", "Succeeded started output")]
    [InlineData("Lost started", "Failed started", "Failed started")]
    [InlineData("Succeeded started output", "Lost", "Succeeded started output")]
    [InlineData("Succeeded started output", "Lost started", "Succeeded started output")]
    [InlineData("Succeeded started output", "Succeeded started", "Succeeded started output")]
    [InlineData("Failed started", "Cancelled", "Failed started")]
    [InlineData("Cancelled", "Failed started", "Failed started")]
    [InlineData("Lost", "Skipped", "Skipped")]
    [InlineData("Failed started output", "TimedOut started output", "TimedOut started output")]
    public async Task Keeps_the_more_informative_of_two_records_of_one_attempt(string first, string second, string kept)
    {
        await WriteAsync(ParseAttempt(first));
        await WriteAsync(ParseAttempt(second));
        Assert.Equal(
            ParseAttempt(kept),
            Assert.Single((await store.FindAsync(ParseAttempt(kept).Id.Execution, Cancel))!.Attempts)
        );
    }

    [Fact]
    public async Task Merges_several_records_of_one_attempt_in_one_batch()
    {
        await WriteAsync(
            ParseAttempt("Lost"),
            ParseAttempt("Succeeded started output"),
            ParseAttempt("Succeeded started")
        );
        Assert.Equal(
            ParseAttempt("Succeeded started output"),
            Assert.Single((await store.FindAsync(ParseAttempt("Lost").Id.Execution, Cancel))!.Attempts)
        );
    }

    [Fact]
    public async Task Lists_executions_newest_first_with_sorted_attempts_and_no_output()
    {
        await WriteAsync(
            Attempt(Noon, node: "n2"),
            Attempt(Noon, node: "n1", number: 2),
            Attempt(Noon, node: "n1", outcome: Outcome.Failed),
            Attempt(Noon.AddMinutes(1)),
            Attempt(Noon.AddMinutes(1), suffix: "m1"),
            Attempt(Noon.AddMinutes(2), JobId.Parse("other"))
        );

        var page = await store.ListAsync(Backup, null, 10, Cancel);

        Assert.Equal(
            ["backup.20261124T120100Z.m1", "backup.20261124T120100Z", "backup.20261124T120000Z"],
            page.Items.Select(e => e.Id.ToString())
        );
        Assert.Equal(["n1/1", "n1/2", "n2/1"], page.Items[2].Attempts.Select(a => $"{a.Id.Node}/{a.Id.Number}"));
        Assert.All(page.Items.SelectMany(e => e.Attempts), a => Assert.Equal("", a.Output));
        Assert.Null(page.Next);
    }

    [Fact]
    public async Task List_pages_return_each_execution_once_during_writes_and_trimming()
    {
        await store.WriteAsync(
            [
                .. Enumerable
                    .Range(0, 25)
                    .Select(i => Attempt(Noon.AddSeconds(i / 3), suffix: i % 3 == 0 ? "" : "m" + (i % 3))),
            ],
            [],
            Cancel
        );
        var seen = new List<string>();
        string? cursor = null;
        do
        {
            var page = await store.ListAsync(Backup, cursor, 4, Cancel);
            seen.AddRange(page.Items.Select(e => e.Id.ToString()));
            cursor = page.Next;
            await WriteAsync(Attempt(Noon.AddHours(1).AddSeconds(seen.Count)));
            await TrimAsync(new HistoryPolicy(1_000, null), Noon, 1_000);
        } while (cursor is not null);

        Assert.Equal(25, seen.Count);
        Assert.Equal(seen.OrderDescending(StringComparer.Ordinal), seen);
    }

    [Fact]
    public async Task A_full_last_page_has_no_next_cursor()
    {
        await WriteAsync(Attempt(Noon), Attempt(Noon.AddSeconds(1)));
        Assert.Null((await store.ListAsync(Backup, null, 2, Cancel)).Next);
        Assert.Empty((await store.ListAsync(JobId.Parse("other"), null, 2, Cancel)).Items);
    }

    [Theory]
    [InlineData("")]
    [InlineData("12")]
    [InlineData("x.y")]
    [InlineData("12.'; DROP TABLE")]
    public async Task List_rejects_a_malformed_cursor(string cursor) =>
        await Assert.ThrowsAsync<FormatException>(() => store.ListAsync(Backup, cursor, 10, Cancel));

    [Fact]
    public async Task Reads_a_range_with_exclusive_start_and_inclusive_end_oldest_first()
    {
        for (var i = 0; i < 4; i++)
            await WriteAsync(Attempt(Noon.AddMinutes(i)));
        await store.WriteAsync(
            [],
            [
                Skip(Noon.AddMinutes(-9), Noon),
                Skip(Noon, Noon.AddMinutes(1)),
                Skip(Noon.AddMinutes(2), Noon.AddMinutes(9)),
                Skip(Noon.AddMinutes(3), Noon.AddMinutes(9)),
            ],
            Cancel
        );

        var range = await store.ReadRangeAsync(Backup, Noon, Noon.AddMinutes(2.5), Cancel);

        Assert.Equal([Noon.AddMinutes(1), Noon.AddMinutes(2)], range.Executions.Select(e => e.Id.Due));
        Assert.Equal([Skip(Noon, Noon.AddMinutes(1)), Skip(Noon.AddMinutes(2), Noon.AddMinutes(9))], range.Skips);
        Assert.All(range.Executions.SelectMany(e => e.Attempts), a => Assert.Equal("", a.Output));
        Assert.Null(range.TrimmedThrough);
    }

    [Fact]
    public async Task An_oversized_range_returns_one_execution_more_than_the_limit()
    {
        await store.WriteAsync(
            [.. Enumerable.Range(0, Accounting.MaxEntries + 5).Select(i => Attempt(Noon.AddSeconds(i), output: ""))],
            [],
            Cancel
        );
        var range = await store.ReadRangeAsync(Backup, Noon.AddSeconds(-1), Noon.AddDays(1), Cancel);
        Assert.Equal(Accounting.MaxEntries + 1, range.Executions.Length);
        Assert.Equal(Noon, range.Executions[0].Id.Due);
    }

    [Fact]
    public async Task Distinguishes_skips_in_the_same_second_by_their_suffix()
    {
        SkipRecord[] skips =
        [
            Skip(Noon, Noon.AddSeconds(1)),
            Skip(Noon, Noon.AddSeconds(1), "misfire") with
            {
                Suffix = "m1",
            },
            Skip(Noon, Noon.AddSeconds(1), "overlap") with
            {
                Suffix = "m2",
            },
        ];
        await store.WriteAsync([], skips, Cancel);
        Assert.Equal(skips, (await store.ReadRangeAsync(Backup, Noon, Noon.AddDays(1), Cancel)).Skips);

        await store.TrimAsync(
            new Dictionary<JobId, HistoryPolicy> { [Backup] = new(1, null) },
            Noon.AddDays(1),
            100,
            Cancel
        );
        Assert.Empty((await store.ReadRangeAsync(Backup, Noon, Noon.AddDays(1), Cancel)).Skips.Skip(1));
    }

    [Fact]
    public async Task A_skip_written_twice_is_one_skip_with_the_later_reason()
    {
        await store.WriteAsync([], [Skip(Noon, Noon.AddMinutes(1), "first")], Cancel);
        await store.WriteAsync([], [Skip(Noon, Noon.AddMinutes(1), "second") with { TimeZone = null }], Cancel);
        var skip = Assert.Single((await store.ReadRangeAsync(Backup, Noon, Noon.AddDays(1), Cancel)).Skips);
        Assert.Equal(("second", null), (skip.Reason, skip.TimeZone));
    }

    [Fact]
    public async Task Trims_the_oldest_executions_in_batches_down_to_the_retention_count()
    {
        for (var i = 0; i < 10; i++)
            await WriteAsync(
                Attempt(Noon.AddMinutes(i)),
                Attempt(Noon.AddMinutes(i), node: "n2"),
                Attempt(Noon.AddMinutes(i), JobId.Parse("other"))
            );
        var keep = new HistoryPolicy(3, null);

        Assert.True(await TrimAsync(keep, Noon, 8));
        Assert.Equal(Enumerable.Range(4, 6), await ListDueMinutesAsync());
        Assert.False(await TrimAsync(keep, Noon, 8));
        Assert.Equal(Enumerable.Range(7, 3), await ListDueMinutesAsync());
        Assert.False(await TrimAsync(keep, Noon, 8));
        Assert.Equal(Enumerable.Range(7, 3), await ListDueMinutesAsync());

        Assert.Equal(Noon.AddMinutes(6), (await store.ReadRangeAsync(Backup, Noon, Noon, Cancel)).TrimmedThrough);
        Assert.Equal(10, (await store.ListAsync(JobId.Parse("other"), null, 20, Cancel)).Items.Length);
    }

    [Fact]
    public async Task Deletes_all_history_of_a_job_with_a_retention_count_of_zero()
    {
        for (var i = 0; i < 5; i++)
            await WriteAsync(Attempt(Noon.AddMinutes(i)), Attempt(Noon.AddMinutes(i), JobId.Parse("backup-2")));
        await store.WriteAsync([], [Skip(Noon, Noon.AddMinutes(1))], Cancel);

        for (var nothing = new HistoryPolicy(0, null); await TrimAsync(nothing, Noon, 2); ) { }

        Assert.Empty(await ListDueMinutesAsync());
        Assert.Empty((await store.ReadRangeAsync(Backup, Noon.AddSeconds(-1), Noon.AddDays(1), Cancel)).Skips);
        Assert.Equal(5, (await store.ListAsync(JobId.Parse("backup-2"), null, 20, Cancel)).Items.Length);
    }

    [Fact]
    public async Task The_retention_count_can_end_between_executions_of_one_due_time()
    {
        await WriteAsync(Attempt(Noon), Attempt(Noon, suffix: "m1"), Attempt(Noon, suffix: "m2"));

        Assert.False(await TrimAsync(new HistoryPolicy(1, null), Noon, 100));

        Assert.Equal("m2", Assert.Single((await store.ListAsync(Backup, null, 10, Cancel)).Items).Id.Suffix);
    }

    [Fact]
    public async Task Trims_records_older_than_the_maximum_age()
    {
        for (var i = 0; i < 10; i++)
            await WriteAsync(Attempt(Noon.AddHours(i)));
        await store.WriteAsync([], [Skip(Noon, Noon.AddHours(1)), Skip(Noon.AddHours(7), Noon.AddHours(8))], Cancel);

        Assert.False(await TrimAsync(new HistoryPolicy(1_000, TimeSpan.FromHours(5)), Noon.AddHours(10), 100));

        Assert.Equal(Enumerable.Range(5, 5).Select(h => h * 60), await ListDueMinutesAsync());
        Assert.Single((await store.ReadRangeAsync(Backup, Noon, Noon.AddDays(1), Cancel)).Skips);
    }

    [Theory]
    [InlineData(3, 30, 400, 3)]
    [InlineData(15, 30, 400, 10)]
    [InlineData(15, 30, 32, 13)]
    [InlineData(15, 29, 400, 0)]
    public async Task Only_the_default_age_keeps_the_last_runs(int runs, int maxAgeDays, int today, int kept)
    {
        for (var day = 0; day < runs; day++)
            await store.WriteAsync(
                [Attempt(Noon.AddDays(day))],
                [Skip(Noon.AddDays(day), Noon.AddDays(day + 0.5))],
                Cancel
            );

        await TrimAsync(new HistoryPolicy(1_000, TimeSpan.FromDays(maxAgeDays)), Noon.AddDays(today), 100);

        var left = await store.ReadRangeAsync(Backup, Noon.AddDays(-1), Noon.AddDays(today), Cancel);
        Assert.Equal(Enumerable.Range(runs - kept, kept), left.Executions.Select(run => (run.Id.Due - Noon).Days));
        Assert.Equal(kept, left.Skips.Length);
    }

    [Fact]
    public async Task Trimming_across_jobs_leaves_out_the_exempt_jobs()
    {
        var deleted = Attempt(Noon, JobId.Parse("deleted"));
        await store.WriteAsync([Attempt(Noon), deleted], [Skip(Noon, Noon.AddHours(1))], Cancel);

        Assert.Equal(1, await store.TrimOlderAsync(Noon.AddDays(1), [Backup], 100, Cancel));

        Assert.Null(await store.FindAsync(deleted.Id.Execution, Cancel));
    }

    [Fact]
    public async Task Trims_skips_to_the_retention_count()
    {
        await store.WriteAsync(
            [],
            [.. Enumerable.Range(0, 10).Select(i => Skip(Noon.AddMinutes(i), Noon.AddMinutes(i + 1)))],
            Cancel
        );
        Assert.False(await TrimAsync(new HistoryPolicy(4, null), Noon, 100));
        var range = await store.ReadRangeAsync(Backup, Noon, Noon.AddDays(1), Cancel);
        Assert.Equal(Noon.AddMinutes(7), range.Skips[0].Through);
        Assert.Equal(Noon.AddMinutes(6), range.TrimmedThrough);
    }

    [Fact]
    public async Task Trims_each_of_several_jobs_by_its_own_policy()
    {
        for (var i = 0; i < 5; i++)
            await WriteAsync(Attempt(Noon.AddMinutes(i)), Attempt(Noon.AddMinutes(i), JobId.Parse("other")));
        var jobs = new Dictionary<JobId, HistoryPolicy>
        {
            [Backup] = new(2, null),
            [JobId.Parse("other")] = new(4, null),
        };

        Assert.Equal([Backup], await store.TrimAsync(jobs, Noon, 2, Cancel));

        Assert.Equal(3, (await store.ListAsync(Backup, null, 10, Cancel)).Items.Length);
        Assert.Equal(4, (await store.ListAsync(JobId.Parse("other"), null, 10, Cancel)).Items.Length);
    }

    [Fact]
    public async Task Trims_by_age_across_all_jobs()
    {
        for (var i = 0; i < 6; i++)
            await WriteAsync(Attempt(Noon.AddHours(i), JobId.Parse("job-" + i)));
        await store.WriteAsync([], [Skip(Noon, Noon.AddHours(1))], Cancel);

        Assert.Equal(2, await store.TrimOlderAsync(Noon.AddHours(3), [], 2, Cancel));
        Assert.Equal(2, await store.TrimOlderAsync(Noon.AddHours(3), [], 2, Cancel));
        Assert.Equal(0, await store.TrimOlderAsync(Noon.AddHours(3), [], 2, Cancel));

        Assert.Null(await store.FindAsync(ExecutionId.Scheduled(JobId.Parse("job-2"), Noon.AddHours(2)), Cancel));
        Assert.NotNull(await store.FindAsync(ExecutionId.Scheduled(JobId.Parse("job-3"), Noon.AddHours(3)), Cancel));
        Assert.Equal(
            Noon.AddHours(2),
            (await store.ReadRangeAsync(JobId.Parse("job-2"), Noon, Noon, Cancel)).TrimmedThrough
        );
    }

    [Fact]
    public async Task Accepts_the_same_batch_from_concurrent_writers()
    {
        var batch = Enumerable.Range(0, 500).Select(i => Attempt(Noon, JobId.Parse("job-" + i))).ToList();
        var reversed = batch.AsEnumerable().Reverse().ToList();
        await Task.WhenAll(
            Enumerable
                .Range(0, 6)
                .Select(i => Task.Run(() => store.WriteAsync(i % 2 == 0 ? batch : reversed, [], Cancel), Cancel))
        );
        Assert.Single((await store.ListAsync(JobId.Parse("job-499"), null, 5, Cancel)).Items);
    }

    [Fact]
    public async Task Trims_many_jobs_with_short_and_long_histories_in_one_step()
    {
        // Each job's runs are numbered from 0, the newest. Every third job has a maximum age, and every fourth has
        // skips.
        var jobs = Enumerable
            .Range(0, 45)
            .Select(i =>
                (
                    Id: JobId.Parse($"job-{i}"),
                    Runs: i % 20 == 1 ? 499 + i : i % 7,
                    Skips: i % 4 == 0 ? 6 : 0,
                    Policy: new HistoryPolicy(i % 20 == 1 ? 490 : i % 5, i % 3 == 0 ? TimeSpan.FromSeconds(150) : null)
                )
            )
            .ToList();
        foreach (var job in jobs)
            await store.WriteAsync(
                [.. Enumerable.Range(0, job.Runs).Select(run => Attempt(Noon.AddMinutes(-run), job.Id))],
                [
                    .. Enumerable
                        .Range(0, job.Skips)
                        .Select(run => Skip(Noon.AddMinutes(-run - 1), Noon.AddMinutes(-run)) with { Job = job.Id }),
                ],
                Cancel
            );

        Assert.Empty(await store.TrimAsync(jobs.ToDictionary(job => job.Id, job => job.Policy), Noon, 1_000, Cancel));

        foreach (var (id, runs, skips, policy) in jobs)
        {
            var kept = Math.Min(policy.Keep, policy.MaxAge is null ? int.MaxValue : 3);
            var left = await store.ReadRangeAsync(id, Noon.AddDays(-1), Noon, Cancel);
            Assert.Equal(
                NewestDueTimes(Math.Min(runs, kept)),
                left.Executions.Select(execution => execution.Id.Due).OrderDescending()
            );
            Assert.Equal(
                NewestDueTimes(Math.Min(skips, kept)),
                left.Skips.Select(skip => skip.Through).OrderDescending()
            );
            Assert.Equal(Math.Max(runs, skips) > kept ? Noon.AddMinutes(-kept) : null, left.TrimmedThrough);
        }

        static IEnumerable<DateTimeOffset> NewestDueTimes(int count) =>
            Enumerable.Range(0, count).Select(run => Noon.AddMinutes(-run));
    }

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
        await AssertFoundAsync([], new ExecutionQuery { Job = JobId.Parse("nobody") });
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
                            ofOneJob ? Backup : JobId.Parse("job-" + (i % 4)),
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

        Assert.Equal(["Succeeded 3, Failed 1", "", "Lost 1, Skipped 1"], await FormatCountsAsync(null));
        Assert.Equal(["Succeeded 1", "", "Skipped 1"], await FormatCountsAsync(OtherJob));

        async Task<IEnumerable<string>> FormatCountsAsync(JobId? job)
        {
            var chart = await store.ReadChartAsync(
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

        Assert.Equal("Succeeded 3, Failed 1", await FormatCountsAsync(all));
        Assert.Equal(
            "Succeeded 1",
            await FormatCountsAsync(all with { Except = [one, manual.Id.Execution, one with { Job = OtherJob }] })
        );
        Assert.Equal("Succeeded 2", await FormatCountsAsync(all with { Job = Backup, Except = [one] }));
        Assert.Equal(
            "Succeeded 3, Failed 1",
            await FormatCountsAsync(
                all with
                {
                    Except =
                    [
                        .. Enumerable
                            .Range(1, ReadChart.MaxExcludedExecutions)
                            .Select(i => one with { Due = Noon.AddDays(i) }),
                    ],
                }
            )
        );

        async Task<string> FormatCountsAsync(ReadChart request) =>
            string.Join(
                ", ",
                (await store.ReadChartAsync(request, Cancel)).Steps[0].Outcomes.Select(o => $"{o.Key} {o.Value}")
            );
    }

    // The exclusions exceed every database's parameter limit, so a statement that grows with them fails instead of just
    // being slow.
    [Fact]
    public async Task A_chart_can_exclude_tens_of_thousands_of_unfinished_executions()
    {
        var open = Enumerable
            .Range(0, 25_000)
            .Select(i => ExecutionId.Scheduled(JobId.Parse($"büro-{i % 500}"), Noon.AddSeconds(i / 500)))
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

        var request = new ReadChart(Noon.AddMinutes(-1), Noon.AddMinutes(1), TimeSpan.FromMinutes(2), null)
        {
            Except = [.. open],
        };
        var chart = await store.ReadChartAsync(request, Cancel);

        Assert.Equal(2, Assert.Single(chart.Steps[0].Outcomes).Value);
    }

    [Fact]
    public async Task A_chart_reports_how_late_executions_started()
    {
        await store.WriteAsync(
            [.. Enumerable.Range(0, 100).Select(i => LateAttempt(Noon, JobId.Parse("job-" + i), i + 1))],
            [],
            Cancel
        );
        await WriteAsync(
            LateAttempt(Noon, OtherJob, 123_456),
            LateAttempt(Noon, JobId.Parse("backfilled"), 86_400_000) with
            {
                Trigger = Trigger.Backfill,
            },
            Attempt(Noon, JobId.Parse("never"), outcome: Outcome.Skipped, started: false),
            LateAttempt(Noon.AddSeconds(10), Backup, -3),
            LateAttempt(Noon.AddSeconds(30), Backup, 61_010) with
            {
                ExpectedStartAt = Noon.AddSeconds(91),
            },
            LateAttempt(Noon.AddSeconds(20), Backup, 3_000, Outcome.Failed),
            LateAttempt(Noon.AddSeconds(20), Backup, 90_000) with
            {
                Id = new AttemptId(ExecutionId.Scheduled(Backup, Noon.AddSeconds(20)), "n1", 2),
            }
        );

        var steps = (
            await store.ReadChartAsync(new ReadChart(Noon, Noon.AddSeconds(35), TimeSpan.FromSeconds(10), null), Cancel)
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
            store.ReadChartAsync(
                new ReadChart(Noon, Noon.AddSeconds(HistoryChart.MaxSteps + 1), TimeSpan.FromSeconds(1), null),
                Cancel
            )
        );
        await Assert.ThrowsAsync<ArgumentException>(() =>
            store.ReadChartAsync(new ReadChart(Noon, Noon, TimeSpan.FromSeconds(1), null), Cancel)
        );
        await Assert.ThrowsAsync<ArgumentException>(() =>
            store.ReadChartAsync(new ReadChart(Noon, Noon.AddDays(1), TimeSpan.FromMilliseconds(1_500), null), Cancel)
        );
    }

    [Fact]
    public async Task Trims_by_finish_time_an_attempt_that_ran_long_after_it_was_due()
    {
        await WriteAsync(Attempt(Noon, finished: Noon.AddDays(3)), Attempt(Noon.AddMinutes(1)));

        Assert.Equal(1, await store.TrimOlderAsync(Noon.AddDays(1), [], 10, Cancel));

        await AssertFoundAsync([0], ExecutionQuery.All);
        Assert.Equal(1, await store.TrimOlderAsync(Noon.AddDays(4), [], 10, Cancel));
        await AssertFoundAsync([], ExecutionQuery.All);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Summaries_and_charts_of_all_jobs_agree_with_the_history_of_each(int seed)
    {
        var random = new Random(seed);
        await store.WriteAsync(
            [.. Enumerable.Range(0, 900).Select(_ => RandomAttempt())],
            [
                .. Enumerable
                    .Range(0, 12)
                    .Select(_ => RandomDueTime())
                    .Select(due => Skip(due.AddSeconds(-Pick(1, 40)), due, job: Pick(SeededJobs))),
            ],
            Cancel
        );
        await store.TrimAsync(
            new Dictionary<JobId, HistoryPolicy> { [Backup] = new(40, null) },
            Noon.AddHours(1),
            1_000,
            Cancel
        );

        for (var round = 0; round < 6; round++)
        {
            var after = RandomDueTime().AddSeconds(-30);
            var through = after.AddSeconds(Pick(10, 20, 200));
            var ranges = await Task.WhenAll(
                SeededJobs.Select(job => store.ReadRangeAsync(job, after, through, Cancel))
            );
            var summaries = (await store.SummarizeAsync(after, through, Cancel)).ToDictionary(summary => summary.Job);
            foreach (var (job, range) in SeededJobs.Zip(ranges))
                Assert.Equal(
                    Summaries.Normalize(range, after),
                    Summaries.Normalize(summaries.GetValueOrDefault(job) ?? JobSummary.Empty(job))
                );

            var executions = ranges.SelectMany(range => range.Executions).ToList();
            var except = executions.Select(e => e.Id).Where(_ => random.Next(40) == 0).ToList();
            var request = new ReadChart(
                after.AddSeconds(1),
                through.AddSeconds(1),
                TimeSpan.FromSeconds(round % 2 == 0 ? 10 : 1),
                null
            );
            var model = new ChartBuilder(request.From, request.To, request.Step);
            foreach (var execution in executions.Where(e => !except.Contains(e.Id)))
                model.Add(execution);
            Assert.Equal(
                FormatSteps(model.Build()),
                FormatSteps(await store.ReadChartAsync(request with { Except = [.. except] }, Cancel))
            );
        }

        T Pick<T>(params T[] choices) => choices[random.Next(choices.Length)];

        DateTimeOffset RandomDueTime() => Noon.AddSeconds(random.Next(120));

        AttemptRecord RandomAttempt()
        {
            var due = RandomDueTime();
            var attempt = Attempt(
                due,
                Pick(SeededJobs),
                Pick("", "", "", "", "", "", "", "m1"),
                Pick("n1", "n1", "n1", "n2"),
                Pick(1, 1, 1, 1, 2),
                random.Next(5) == 0 ? Pick(Enum.GetValues<Outcome>()) : Outcome.Succeeded
            );
            return attempt with
            {
                Trigger = due.Second % 7 == 0 ? Trigger.Backfill : attempt.Trigger,
                Result = attempt.Result with
                {
                    StartedAt =
                        random.Next(9) == 0 ? null : due.AddMilliseconds(random.Next(-50, Pick(100, 3_000, 5_000_000))),
                },
                ExpectedStartAt = Pick<DateTimeOffset?>(null, due, due.AddMilliseconds(777)),
            };
        }
    }

    // The history has gaps and exceeds every store's page size. One of its seconds alone holds more than a page.
    [Fact]
    public async Task Summarizes_and_charts_a_large_uneven_history()
    {
        var burst = Enumerable
            .Range(0, 10_500)
            .Select(i => Attempt(Noon.AddSeconds(500), JobId.Parse($"burst-{i / 2}"), node: $"n{i % 2}", output: ""));
        var steady = Enumerable.Range(0, 1_000).Select(i => Attempt(Noon.AddSeconds(3 * i), output: ""));
        foreach (var some in burst.Concat(steady).Chunk(2_000))
            await store.WriteAsync(some, [], Cancel);

        var summaries = await store.SummarizeAsync(Noon.AddDays(-30), Noon.AddDays(30), Cancel);
        var chart = await store.ReadChartAsync(
            new ReadChart(Noon, Noon.AddDays(30), TimeSpan.FromHours(1), null),
            Cancel
        );

        Assert.Equal(
            new DueSeries(Noon.ToUnixTimeSeconds(), 3, 1_000),
            Assert.Single(summaries.Single(summary => summary.Job == Backup).SuccessfulDueTimes)
        );
        Assert.Equal(
            (5_251, 6_250),
            (summaries.Length, summaries.Sum(summary => summary.SuccessfulDueTimes.Sum(series => series.Count)))
        );
        Assert.Equal(6_250, chart.Steps[0].TotalCount);
    }

    private Task WriteAsync(params AttemptRecord[] attempts) => store.WriteAsync(attempts, [], Cancel);

    /// <summary>Trims one batch. Returns true if there is more to trim.</summary>
    private async Task<bool> TrimAsync(HistoryPolicy keep, DateTimeOffset now, int limit) =>
        (await store.TrimAsync(new Dictionary<JobId, HistoryPolicy> { [Backup] = keep }, now, limit, Cancel)).Contains(
            Backup
        );

    private async Task<IEnumerable<int>> ListDueMinutesAsync() =>
        (await store.ListAsync(Backup, null, 100, Cancel))
            .Items.Select(e => (int)(e.Id.Due - Noon).TotalMinutes)
            .Reverse()
            .ToList();

    /// <summary>Asserts the due times found, in minutes after noon, both in one page and with a page size of
    /// one.</summary>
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

    private static IEnumerable<string> FormatSteps(HistoryChart chart) =>
        chart.Steps.Select(step => $"{step.From:u} {step.Lateness} {string.Join(' ', step.Outcomes)}");
}
