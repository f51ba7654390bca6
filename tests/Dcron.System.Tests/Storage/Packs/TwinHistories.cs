using Dcron.Actors.History;
using Dcron.Actors.History.Packs;
using Dcron.Actors.Protocol;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.History;
using Dcron.Core.Primitives;
using static Dcron.Fixtures.Records;

namespace Dcron.SystemTests.Storage.Packs;

/// <summary>Applies the same random operations to a history of plain rows and to one that is stored differently, for
/// example packed by two nodes, and compares all query results.</summary>
internal sealed class TwinHistories(int seed, IExecutionStore rows, PackedHistory[] nodes)
{
    // The first two jobs hash to the same bucket of packs. The names "a" and "a-1" sort differently in SQL and etcd.
    private static readonly JobId[] Jobs =
    [
        Backup,
        Enumerable
            .Range(0, 9_999)
            .Select(i => JobId.Parse($"größe{i}"))
            .First(job => PackBuckets.BucketOf(job) == PackBuckets.BucketOf(Backup)),
        JobId.Parse("a"),
        JobId.Parse("a-1"),
    ];

    private readonly Random random = new(seed);
    private readonly List<AttemptRecord[]> sentBatches = [];
    private int step;

    public int SecondsBetweenDueTimes { get; init; } = 50;

    public async Task RunAsync(int steps, Func<Task>? afterStep = null)
    {
        for (step = 0; step < steps; step++)
        {
            await (
                random.Next(20) switch
                {
                    0 => TrimOlderAsync(),
                    < 4 => TrimAsync(),
                    < 8 => Pick(nodes).RunMaintenanceAsync(default),
                    _ => WriteAsync(),
                }
            );
            if (afterStep is not null)
                await afterStep();
            await CompareAsync(Pick(Jobs), acrossJobs: step % 5 == 4);
        }

        foreach (var job in Jobs)
            await AssertSameResultAsync(job, async s =>
                Flatten(await s.ReadRangeAsync(job, Noon.AddDays(-1), Noon.AddDays(1), default))
            );
    }

    private static IEnumerable<object?> Flatten(RecordedRange range) =>
        [.. range.Executions.SelectMany(e => e.Attempts), .. range.Skips, range.TrimmedThrough];

    private static IEnumerable<object?> Flatten(JobSummary summary) => [summary.Job, .. Summaries.Normalize(summary)];

    private static async Task<IEnumerable<object?>> ReadPagesAsync(
        int maxPages,
        Func<string?, Task<Page<RecordedExecution>>> read
    )
    {
        var lines = new List<object?>();
        var cursor = (string?)null;
        do
        {
            var page = await read(cursor);
            lines.AddRange([.. page.Items.SelectMany(e => e.Attempts), cursor = page.Next]);
        } while (cursor is not null && --maxPages > 0);
        return lines;
    }

    private T Pick<T>(params T[] choices) => choices[random.Next(choices.Length)];

    // Returns one of a few distinct due times, so that records collide. The times advance with the test's step counter,
    // so they cross the packs' time slices and the latest packed due time.
    private DateTimeOffset RandomDueTime() =>
        Noon.AddSeconds((SecondsBetweenDueTimes * ((step / 3) - random.Next(7))) + random.Next(2));

    private DateTimeOffset RandomInstant() => RandomDueTime().AddMilliseconds(Pick(0, 0, -1, 500, 1_500));

    private AttemptRecord RandomRecord()
    {
        var due = RandomDueTime();
        var plain = Attempt(
            due,
            Pick(Jobs),
            node: Pick("n1", "n1", "n2", "nü"),
            output: "",
            finished: due.AddMilliseconds(Pick(3, 1_500, 120_000))
        );
        plain = plain with
        {
            Trigger = (due.Minute % 5) switch
            {
                0 => Trigger.CatchUp,
                1 when due.Second % 2 == 1 => Trigger.Backfill,
                _ => Trigger.Schedule,
            },
            JobRevision = Pick(1, 300, long.MaxValue),
            Result = plain.Result with
            {
                ExitCode = Pick<int?>(0, null, 204, int.MinValue),
                StartedAt = due.AddMilliseconds(random.Next(-50, 30_000)),
            },
            ExpectedStartAt = Pick<DateTimeOffset?>(null, due, due.AddMilliseconds(777)),
            PlannedAt = Pick<DateTimeOffset?>(null, due.AddSeconds(-15)),
        };
        var other = plain.Result with { Outcome = Pick(Enum.GetValues<Outcome>()) };
        return random.Next(24) switch
        {
            0 or 1 => plain with { Result = other },
            2 => plain with { Result = other with { StartedAt = null } },
            3 => plain with { Result = other, Output = Pick("Said", "other") },
            4 => plain with { Result = other, Id = plain.Id with { Number = 2 } },
            5 => plain with { Result = other with { Outcome = Outcome.Lost } },
            6 => plain with
            {
                Trigger = Trigger.Manual,
                Id = plain.Id with { Execution = plain.Id.Execution with { Suffix = "m1" } },
            },
            7 => plain with
            {
                Result = plain.Result with { Usage = new(TimeSpan.FromSeconds(1), Pick<long?>(5, null)) },
            },
            8 => Pick(
                plain with
                {
                    TruncatedOutputBytes = 9,
                },
                plain with
                {
                    ManualRunRequest = new RunRequest(true, RunOverrides.None),
                }
            ),
            9 => plain with { Result = plain.Result with { Reason = "why" } },
            _ => plain,
        };
    }

    private Task WriteAsync()
    {
        var batch =
            sentBatches.Count > 0 && random.Next(5) == 0
                ? Pick(sentBatches.ToArray())
                : [.. Enumerable.Range(0, random.Next(1, 30)).Select(_ => RandomRecord())];
        sentBatches.Add(batch);
        var through = RandomDueTime();
        SkipRecord[] skips = random.Next(2) == 0 ? [Skip(through.AddSeconds(-1), through, job: Pick(Jobs))] : [];
        return ApplyToBothAsync(s => s.WriteAsync(batch, skips, default));
    }

    private Task TrimAsync()
    {
        var jobs = Jobs.Where(_ => random.Next(2) == 0)
            .ToDictionary(
                job => job,
                _ => new HistoryPolicy(Pick(0, 1, 4, 7, 10, 1_000), Pick<TimeSpan?>(null, TimeSpan.FromSeconds(100)))
            );
        var now = RandomInstant();
        var most = Pick(3, 200);
        return ApplyToBothAsync(async s =>
        {
            for (var left = jobs; left.Count > 0; )
                left = (await s.TrimAsync(left, now, most, default)).ToDictionary(job => job, job => jobs[job]);
        });
    }

    private Task TrimOlderAsync()
    {
        var before = RandomInstant().AddSeconds(-100);
        return ApplyToBothAsync(s => s.TrimOlderAsync(before, [], 10_000, default));
    }

    private async Task CompareAsync(JobId job, bool acrossJobs)
    {
        var id = ExecutionId.Scheduled(job, RandomDueTime());
        var limit = Pick(3, 7, 100);
        var from = RandomInstant().AddSeconds(-200);
        var to = RandomInstant();
        await AssertSameResultAsync(id, async s => (await s.FindAsync(id, default))?.Attempts.Cast<object?>() ?? []);
        await AssertSameResultAsync((job, limit), s =>
            ReadPagesAsync(3, cursor => s.ListAsync(job, cursor, limit, default))
        );
        await AssertSameResultAsync((job, from, to), async s =>
            Flatten(await s.ReadRangeAsync(job, from, to, default))
        );
        if (acrossJobs)
            await AssertSameResultAsync((from, to), async s =>
                (await s.SummarizeAsync(from, to, default)).OrderBy(one => one.Job).SelectMany(Flatten)
            );

        var query = new ExecutionQuery
        {
            Job = acrossJobs ? null : job,
            Node = Pick(null, null, "n1", "n2"),
            Outcomes =
            [
                .. Pick<Outcome[]>(
                    [],
                    [],
                    [Outcome.Succeeded],
                    [Outcome.Failed, Outcome.Lost, Outcome.Cancelled],
                    [Outcome.Succeeded, Outcome.Failed]
                ),
            ],
            Trigger = Pick<Trigger?>(null, null, null, null, Trigger.Schedule, Trigger.CatchUp, Trigger.Manual),
            From = Pick<DateTimeOffset?>(null, from),
            To = Pick<DateTimeOffset?>(null, to),
            Output = limit == 100 ? Pick(null, null, "said") : null,
        };
        await AssertSameResultAsync((query, string.Join(' ', query.Outcomes), limit), s =>
            ReadPagesAsync(2, cursor => s.SearchAsync(query, cursor, limit, default))
        );

        var start = RandomDueTime().AddSeconds(-150);
        var chart = new ReadChart(start, start.AddSeconds(400), TimeSpan.FromSeconds(Pick(25, 170)), query.Job)
        {
            Except = [id],
        };
        await AssertSameResultAsync(chart, async s =>
            (await s.ReadChartAsync(chart, default)).Steps.Select(counts =>
                $"{counts} {string.Join(' ', counts.Outcomes)}"
            )
        );
    }

    private Task ApplyToBothAsync(Func<IExecutionStore, Task> change) =>
        Task.WhenAll(change(rows), change(Pick(nodes)));

    private async Task AssertSameResultAsync(object asked, Func<IExecutionStore, Task<IEnumerable<object?>>> read)
    {
        var wanted = await read(rows);
        var found = await read(Pick(nodes));
        foreach (var (one, other) in wanted.Append("the end").Zip(found.Append("the end")))
            if (!Equals(one, other))
                Assert.Fail($"Seed {seed}, step {step}, {asked}:\nrows have  {one}\ntwin has   {other}");
    }
}
