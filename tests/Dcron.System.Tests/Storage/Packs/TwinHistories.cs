using Dcron.Actors.History;
using Dcron.Actors.History.Packs;
using Dcron.Actors.Protocol;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.History;
using Dcron.Core.Primitives;
using static Dcron.Fixtures.Records;

namespace Dcron.SystemTests.Storage.Packs;

/// <summary>Applies the same random operations to an unpacked history and to one that two nodes pack, and compares all query results.</summary>
internal sealed class TwinHistories(int seed, IExecutionStore rows, PackedHistory[] nodes)
{
    // The first two share a bucket. "a" and "a-1" sort differently in SQL and etcd.
    private static readonly JobId[] Jobs =
    [
        Backup, Enumerable.Range(0, 9_999).Select(i => JobId.Of($"größe{i}")).First(job => Shelves.BucketOf(job) == Shelves.BucketOf(Backup)),
        JobId.Of("a"), JobId.Of("a-1"),
    ];

    private readonly Random random = new(seed);
    private readonly List<AttemptRecord[]> sent = [];
    private int step;

    public async Task RunAsync(int steps)
    {
        for (step = 0; step < steps; step++)
        {
            await (random.Next(20) switch { 0 => TrimOlderAsync(), < 4 => TrimAsync(), < 8 => Any(nodes).TidyAsync(default), _ => WriteAsync() });
            await CompareAsync(Any(Jobs), acrossJobs: step % 5 == 4);
        }

        foreach (var job in Jobs) await SameAsync(job, async s => Lines(await s.ReadRangeAsync(job, Noon.AddDays(-1), Noon.AddDays(1), default)));
    }

    private static IEnumerable<object?> Lines(RecordedRange range) => [.. range.Executions.SelectMany(e => e.Attempts), .. range.Skips, range.TrimmedThrough];

    private static IEnumerable<object?> Lines(JobSummary summary) => [summary.Job, .. Summaries.LinesOf(summary)];

    private static async Task<IEnumerable<object?>> PagesAsync(int most, Func<string?, Task<Page<RecordedExecution>>> read)
    {
        var (lines, cursor) = (new List<object?>(), (string?)null);
        do
        {
            var page = await read(cursor);
            lines.AddRange([.. page.Items.SelectMany(e => e.Attempts), cursor = page.Next]);
        }
        while (cursor is not null && --most > 0);
        return lines;
    }

    private T Any<T>(params T[] choices) => choices[random.Next(choices.Length)];

    // Few distinct values, so that records collide. They advance with the step, across time slices and the packing horizon.
    private DateTimeOffset AnyDue() => Noon.AddSeconds((50 * ((step / 3) - random.Next(7))) + random.Next(2));

    private DateTimeOffset AnyInstant() => AnyDue().AddMilliseconds(Any(0, 0, -1, 500, 1_500));

    private AttemptRecord AnyRecord()
    {
        var due = AnyDue();
        var plain = Attempt(due, Any(Jobs), node: Any("n1", "n1", "n2", "nü"), output: "", finished: due.AddMilliseconds(Any(3, 1_500, 120_000)));
        plain = plain with
        {
            Trigger = (due.Minute % 5) switch { 0 => Trigger.CatchUp, 1 when due.Second % 2 == 1 => Trigger.Backfill, _ => Trigger.Schedule },
            Revision = Any(1, 300, long.MaxValue),
            Result = plain.Result with { ExitCode = Any<int?>(0, null, 204, int.MinValue), StartedAt = due.AddMilliseconds(random.Next(-50, 30_000)) },
            ToStartAt = Any<DateTimeOffset?>(null, due, due.AddMilliseconds(777)),
            PlannedAt = Any<DateTimeOffset?>(null, due.AddSeconds(-15)),
        };
        var other = plain.Result with { Outcome = Any(Enum.GetValues<Outcome>()) };
        return random.Next(24) switch
        {
            0 or 1 => plain with { Result = other },
            2 => plain with { Result = other with { StartedAt = null } },
            3 => plain with { Result = other, Output = Any("Said", "other") },
            4 => plain with { Result = other, Id = plain.Id with { Number = 2 } },
            5 => plain with { Result = other with { Outcome = Outcome.Lost } },
            6 => plain with { Trigger = Trigger.Manual, Id = plain.Id with { Execution = plain.Id.Execution with { Suffix = "m1" } } },
            7 => plain with { Result = plain.Result with { Usage = new(TimeSpan.FromSeconds(1), Any<long?>(5, null)) } },
            8 => Any(plain with { OutputCut = 9 }, plain with { Request = new RunRequest(true, RunOverrides.None) }),
            9 => plain with { Result = plain.Result with { Reason = "why" } },
            _ => plain,
        };
    }

    private Task WriteAsync()
    {
        var batch = sent.Count > 0 && random.Next(5) == 0 ? Any(sent.ToArray()) : [.. Enumerable.Range(0, random.Next(1, 30)).Select(_ => AnyRecord())];
        sent.Add(batch);
        var through = AnyDue();
        SkipRecord[] skips = random.Next(2) == 0 ? [Skip(through.AddSeconds(-1), through, job: Any(Jobs))] : [];
        return BothAsync(s => s.WriteAsync(batch, skips, default));
    }

    private Task TrimAsync()
    {
        var jobs = Jobs.Where(_ => random.Next(2) == 0)
            .ToDictionary(job => job, _ => new HistoryPolicy(Any(0, 1, 4, 7, 10, 1_000), Any<TimeSpan?>(null, TimeSpan.FromSeconds(100))));
        var (now, most) = (AnyInstant(), Any(3, 200));
        return BothAsync(async s =>
        {
            for (var left = jobs; left.Count > 0;) left = (await s.TrimAsync(left, now, most, default)).ToDictionary(job => job, job => jobs[job]);
        });
    }

    private Task TrimOlderAsync()
    {
        var before = AnyInstant().AddSeconds(-100);
        return BothAsync(s => s.TrimOlderAsync(before, 10_000, default));
    }

    private async Task CompareAsync(JobId job, bool acrossJobs)
    {
        var (id, limit, from, to) = (ExecutionId.Scheduled(job, AnyDue()), Any(3, 7, 100), AnyInstant().AddSeconds(-200), AnyInstant());
        await SameAsync(id, async s => (await s.FindAsync(id, default))?.Attempts.Cast<object?>() ?? []);
        await SameAsync((job, limit), s => PagesAsync(3, cursor => s.ListAsync(job, cursor, limit, default)));
        await SameAsync((job, from, to), async s => Lines(await s.ReadRangeAsync(job, from, to, default)));
        if (acrossJobs) await SameAsync((from, to), async s => (await s.SummarizeAsync(from, to, default)).OrderBy(one => one.Job).SelectMany(Lines));

        var query = new ExecutionQuery
        {
            Job = acrossJobs ? null : job,
            Node = Any(null, null, "n1", "n2"),
            Outcomes = [.. Any<Outcome[]>([], [], [Outcome.Succeeded], [Outcome.Failed, Outcome.Lost, Outcome.Cancelled], [Outcome.Succeeded, Outcome.Failed])],
            Trigger = Any<Trigger?>(null, null, null, null, Trigger.Schedule, Trigger.CatchUp, Trigger.Manual),
            From = Any<DateTimeOffset?>(null, from),
            To = Any<DateTimeOffset?>(null, to),
            Output = limit == 100 ? Any(null, null, "said") : null,
        };
        await SameAsync((query, string.Join(' ', query.Outcomes), limit), s => PagesAsync(2, cursor => s.SearchAsync(query, cursor, limit, default)));

        var start = AnyDue().AddSeconds(-150);
        var chart = new ReadChart(start, start.AddSeconds(400), TimeSpan.FromSeconds(Any(25, 170)), query.Job) { Except = [id] };
        await SameAsync(chart, async s => (await s.ChartAsync(chart, default)).Steps.Select(counts => $"{counts} {string.Join(' ', counts.Outcomes)}"));
    }

    private Task BothAsync(Func<IExecutionStore, Task> change) => Task.WhenAll(change(rows), change(Any(nodes)));

    private async Task SameAsync(object asked, Func<IExecutionStore, Task<IEnumerable<object?>>> read)
    {
        var (wanted, found) = (await read(rows), await read(Any(nodes)));
        foreach (var (one, other) in wanted.Append("the end").Zip(found.Append("the end")))
            if (!Equals(one, other)) Assert.Fail($"Seed {seed}, step {step}, {asked}:\nrows have  {one}\npacks have {other}");
    }
}
