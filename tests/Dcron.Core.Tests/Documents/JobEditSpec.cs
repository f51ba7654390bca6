using Dcron.Core.Changes;
using Dcron.Core.Documents;
using static Dcron.Core.Tests.Changes.ForecastSamples;

namespace Dcron.Core.Tests.Documents;

public sealed class JobEditSpec
{
    [Theory]
    [InlineData(
        "'tags': {'b': '2'}, 'removeTags': ['a']",
        "'target': {'tags': {'a': '1'}, 'nodes': 2}",
        "'target': {'tags': {'b': '2'}, 'nodes': 2}"
    )]
    [InlineData(
        "'labels': {'B': '2'}, 'removeLabels': ['c']",
        "'labels': {'a': '1', 'c': '3'}",
        "'labels': {'a': '1', 'B': '2'}"
    )]
    [InlineData("'timezone': 'Asia/Tokyo'", "'timeout': '1m'", "'timeout': '1m', 'timezone': 'Asia/Tokyo'")]
    [InlineData("'timeout': '10m', 'jitter': 'none'", "'jitter': '1m'", "'timeout': '10m'")]
    [InlineData("'timeout': 'none', 'jitter': '1m'", "'timeout': '10m'", "'jitter': '1m'")]
    [InlineData("'retries': 2", "'retry': {'delay': '1m'}", "'retry': {'attempts': 3, 'delay': '1m'}")]
    [InlineData("'owner': {'name': 'Ops'}", "'owner': {'email': 'old@example.org'}", "'owner': {'name': 'Ops'}")]
    public void Changes_only_the_specified_fields(string edit, string before, string after)
    {
        Assert.True(Edit(edit).TryApply(Job("j", "@daily", before).Definition, out var edited, out _));
        Assert.Equal(Job("j", "@daily", after).Definition, edited);
    }

    [Theory]
    [InlineData("0 3 * * mon-fri", "15 3 * * mon-fri")]
    [InlineData("30 0 3 * * *", "30 15 3 * * *")]
    [InlineData("@weekly", "15 0 * * 0")]
    [InlineData("H H * * *", "15 H * * *")]
    [InlineData("0 4 13 * * | 0 4 * * 5", "15 4 13 * * | 15 4 * * 5")]
    [InlineData("0 4 * * * | 30 4 * * *", null)]
    [InlineData("*/5 * * * *", null)]
    [InlineData("0,30 * * * *", null)]
    [InlineData("@every 1h", null)]
    [InlineData("after a", null)]
    public void Sets_the_minute_only_if_the_frequency_stays_the_same(string before, string? after)
    {
        var proposal = Proposal.EditJob([Job("j", before)], Edit("'minute': 15"));

        Assert.Equal(after, proposal.Steps.Cast<ChangeStep.Job>().SingleOrDefault()?.After!.Schedule.Text);
        Assert.Equal(after is null ? 1 : 0, proposal.SkippedJobs.Length);
    }

    [Fact]
    public void Reports_all_problems_at_once()
    {
        Assert.False(
            JobEdit.TryRead(
                Json("'minute': 60, 'timeout': '10', 'timezone': 'Mars', 'retries': -1, 'command': 'x'"),
                out _,
                out var problems
            )
        );
        Assert.Equal(
            ["command", "minute", "retries", "timeout", "timezone"],
            problems.Select(problem => problem.Field).Order()
        );
    }
}
