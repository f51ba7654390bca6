using Dcron.Core.History;

namespace Dcron.Core.Tests.History;

public sealed class HistorySharesSpec
{
    [Theory]
    [InlineData(200_000, 100, 100)]
    [InlineData(61_100, 100, 50)]
    [InlineData(9_100, 40, 4)]
    [InlineData(1_200, 10, 0)]
    public void The_largest_job_loses_output_and_then_records(long limit, int records, int outputs)
    {
        var cuts = HistoryShares.Plan([Runs(100, output: 1_000), Runs(1, output: 1_000)], limit);

        Assert.Equal((records, outputs), (cuts[0].Records, cuts[0].Outputs));
        Assert.Equal((1, limit > 1_200 ? 1 : 0), (cuts[1].Records, cuts[1].Outputs));
    }

    [Fact]
    public void Later_skips_do_not_displace_the_last_run()
    {
        HistoryEntry[] skipped = [new(9, IsRun: false, 100, 0), new(8, IsRun: false, 100, 0), .. Runs(5, output: 0)];

        Assert.Equal([3, 1], HistoryShares.Plan([skipped, Runs(5, output: 0)], 400).Select(cut => cut.Records));
    }

    [Fact]
    public void The_limit_holds_when_the_last_runs_alone_exceed_it() =>
        Assert.Equal(
            [1, 0, 1],
            HistoryShares
                .Plan([Runs(3, output: 0), Runs(1, output: 0), Runs(2, output: 0)], 250)
                .Select(cut => cut.Records)
        );

    [Fact]
    public void No_job_within_an_equal_share_loses_anything()
    {
        for (var seed = 0; seed < 500; seed++)
        {
            var random = new Random(seed);
            var jobs = Enumerable
                .Range(0, random.Next(1, 12))
                .Select(_ => Runs(1 << random.Next(8), random.Next(2) << random.Next(16)))
                .ToList();
            var limit = random.Next(jobs.Count * 100, 1 << random.Next(12, 22));

            var cuts = HistoryShares.Plan(jobs, limit);

            Assert.InRange(
                jobs.Zip(cuts, (job, cut) =>
                        (100L * cut.Records) + job.Take(cut.Outputs).Sum(entry => entry.OutputBytes)
                    )
                    .Sum(),
                1,
                limit
            );
            foreach (var (job, cut) in jobs.Zip(cuts))
            {
                Assert.NotEqual(0, cut.Records);
                if (job.Sum(entry => entry.RecordBytes + entry.OutputBytes) <= limit / jobs.Count)
                    Assert.Equal(job.Length, cut.Outputs);
            }
        }
    }

    [Fact]
    public void A_plan_from_groups_keeps_nearly_as_much_as_one_from_a_million_single_entries()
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
            Assert.InRange(HistoryShares.Plan([grouped.Groups], limit)[0].Bytes, limit * 0.93, limit);
    }

    private static HistoryEntry[] Runs(int count, long output) =>
        [.. Enumerable.Range(0, count).Select(i => new HistoryEntry(count - i, true, 100, output))];
}
