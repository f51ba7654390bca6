using Dcron.Application.RunReports;

namespace Dcron.Application.Tests.RunReports;

public sealed class MissedRunReaderSpec
{
    [Theory]
    [InlineData(60, "0 3 * * *", 1, 50, true)]
    [InlineData(60, "0 3 * * *", 2, 60, false)]
    [InlineData(1, "* * * * *", 1, 199, true)]
    [InlineData(1, "* * * * *", 3, 480, false)]
    public async Task Says_when_more_pages_would_find_more(
        int jobs,
        string schedule,
        int pages,
        int count,
        bool hasMore
    )
    {
        var history = FakeRunHistory.New();
        for (var i = 0; i < jobs; i++)
            history.AddJob($"job-{i}", schedule).SkipAllDueTimes($"job-{i}", "misfire");
        var reader = new MissedRunReader(history.Client, pages);

        var missed = await reader.ReadAsync(
            [.. history.ReadModel.Jobs],
            FakeRunHistory.Midnight,
            FakeRunHistory.Midnight.AddHours(8),
            default
        );

        Assert.Equal((count, hasMore), (missed.Count, reader.HasReachedLimit));
    }
}
