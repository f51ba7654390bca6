using Dcron.Actors.Protocol;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.History;
using Dcron.Core.Primitives;
using static Dcron.Fixtures.Records;

namespace Dcron.Fixtures;

// Compares queries across all jobs with the store's results for each job.
public abstract partial class ExecutionStoreSpec
{
    private static readonly JobId[] SeededJobs =
    [
        Backup,
        JobId.Of("a"),
        JobId.Of("a-1"),
        JobId.Of("größe"),
        JobId.Of("7"),
        JobId.Of("77"),
    ];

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
            var asked = new ReadChart(
                after.AddSeconds(1),
                through.AddSeconds(1),
                TimeSpan.FromSeconds(round % 2 == 0 ? 10 : 1),
                null
            );
            var model = new ChartBuilder(asked.From, asked.To, asked.Step);
            foreach (var execution in executions.Where(e => !except.Contains(e.Id)))
                model.Add(execution);
            Assert.Equal(
                FormatSteps(model.Build()),
                FormatSteps(await store.ChartAsync(asked with { Except = [.. except] }, Cancel))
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
                ToStartAt = Pick<DateTimeOffset?>(null, due, due.AddMilliseconds(777)),
            };
        }
    }

    // The history has gaps and exceeds every store's page size. One of its seconds alone holds more than a page.
    [Fact]
    public async Task Summarizes_and_charts_a_large_uneven_history()
    {
        var burst = Enumerable
            .Range(0, 10_500)
            .Select(i => Attempt(Noon.AddSeconds(500), JobId.Of($"burst-{i / 2}"), node: $"n{i % 2}", output: ""));
        var steady = Enumerable.Range(0, 1_000).Select(i => Attempt(Noon.AddSeconds(3 * i), output: ""));
        foreach (var some in burst.Concat(steady).Chunk(2_000))
            await store.WriteAsync(some, [], Cancel);

        var summaries = await store.SummarizeAsync(Noon.AddDays(-30), Noon.AddDays(30), Cancel);
        var chart = await store.ChartAsync(new ReadChart(Noon, Noon.AddDays(30), TimeSpan.FromHours(1), null), Cancel);

        Assert.Equal(
            new DueSeries(Noon.ToUnixTimeSeconds(), 3, 1_000),
            Assert.Single(summaries.Single(summary => summary.Job == Backup).Successes)
        );
        Assert.Equal(
            (5_251, 6_250),
            (summaries.Length, summaries.Sum(summary => summary.Successes.Sum(series => series.Count)))
        );
        Assert.Equal(6_250, chart.Steps[0].Total);
    }

    private static IEnumerable<string> FormatSteps(HistoryChart chart) =>
        chart.Steps.Select(step => $"{step.From:u} {step.Lateness} {string.Join(' ', step.Outcomes)}");
}
