using Dcron.Core.History;

namespace Dcron.Core.Tests.History;

public sealed class HistorySharesSpec
{
    [Theory]
    [InlineData(200_000, 100, 100)]
    [InlineData(61_100, 100, 50)]
    [InlineData(9_100, 40, 4)]
    [InlineData(1_200, 10, 0)]
    public void The_size_limit_trims_the_largest_job_by_deleting_output_before_records(
        long limit,
        int records,
        int outputs
    )
    {
        var cuts = HistoryShares.PlanRetention([Runs(100, output: 1_000), Runs(1, output: 1_000)], limit);

        Assert.Equal((records, outputs), (cuts[0].KeptRecordCount, cuts[0].KeptOutputCount));
        Assert.Equal((1, limit > 1_200 ? 1 : 0), (cuts[1].KeptRecordCount, cuts[1].KeptOutputCount));
    }

    [Fact]
    public void Trimming_keeps_the_last_run_of_a_job_even_if_newer_skips_exist()
    {
        HistoryEntry[] skipped =
        [
            new(9, IsAttempt: false, 100, 0),
            new(8, IsAttempt: false, 100, 0),
            .. Runs(5, output: 0),
        ];

        Assert.Equal(
            [3, 1],
            HistoryShares.PlanRetention([skipped, Runs(5, output: 0)], 400).Select(cut => cut.KeptRecordCount)
        );
    }

    [Fact]
    public void The_size_limit_is_enforced_even_if_the_last_runs_alone_exceed_it() =>
        Assert.Equal(
            [1, 0, 1],
            HistoryShares
                .PlanRetention([Runs(3, output: 0), Runs(1, output: 0), Runs(2, output: 0)], 250)
                .Select(cut => cut.KeptRecordCount)
        );

    [Fact]
    public void A_job_within_its_equal_share_of_the_size_limit_is_never_trimmed()
    {
        for (var seed = 0; seed < 500; seed++)
        {
            var random = new Random(seed);
            var jobs = Enumerable
                .Range(0, random.Next(1, 12))
                .Select(_ => Runs(1 << random.Next(8), random.Next(2) << random.Next(16)))
                .ToList();
            var limit = random.Next(jobs.Count * 100, 1 << random.Next(12, 22));

            var cuts = HistoryShares.PlanRetention(jobs, limit);

            Assert.InRange(
                jobs.Zip(cuts, (job, cut) =>
                        (100L * cut.KeptRecordCount) + job.Take(cut.KeptOutputCount).Sum(entry => entry.OutputBytes)
                    )
                    .Sum(),
                1,
                limit
            );
            foreach (var (job, cut) in jobs.Zip(cuts))
            {
                Assert.NotEqual(0, cut.KeptRecordCount);
                if (job.Sum(entry => entry.RecordBytes + entry.OutputBytes) <= limit / jobs.Count)
                    Assert.Equal(job.Length, cut.KeptOutputCount);
            }
        }
    }

    [Fact]
    public void Trimming_a_million_entries_in_groups_keeps_at_least_93_percent_of_the_size_limit()
    {
        var single = Runs(1_000_000, output: 300);
        var grouped = new HistoryEntryGroups();
        foreach (var entry in single)
            grouped.Add(entry);

        Assert.InRange(grouped.Groups.Count, 100, 250);
        Assert.Equal(single[..16], grouped.Groups.Take(16));
        Assert.Equal(
            (100_000_000, 300_000_000),
            (grouped.Groups.Sum(group => group.RecordBytes), grouped.Groups.Sum(group => group.OutputBytes))
        );
        foreach (var limit in new[] { 5_000, 1_000_000, 150_000_000, 399_000_000 })
            Assert.InRange(HistoryShares.PlanRetention([grouped.Groups], limit)[0].KeptBytes, limit * 0.93, limit);
    }

    private static HistoryEntry[] Runs(int count, long output) =>
        [.. Enumerable.Range(0, count).Select(i => new HistoryEntry(count - i, true, 100, output))];
}
