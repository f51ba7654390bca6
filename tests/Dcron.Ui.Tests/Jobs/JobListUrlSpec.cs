using Dcron.Actors.Projection;
using Dcron.Core.Definitions;
using Dcron.Ui.Parts;

namespace Dcron.Ui.Tests.Jobs;

public sealed class JobListUrlSpec
{
    [Theory]
    [InlineData("jobs")]
    [InlineData("jobs?q=a%20%26%20b%3D%22c%22%20%C3%A9")]
    [InlineData("jobs?label=team%3Dbilling%3Deu&state=paused&outcome=failed&node=n%2F1")]
    [InlineData("jobs?sort=next&order=desc")]
    [InlineData("jobs?order=desc")]
    public void A_URL_is_unchanged_after_parsing_and_formatting(string address) =>
        Assert.Equal(address, JobListUrl.FromQuery(JobListUrl.Parse("https://example.org/cron/" + address)));

    [Fact]
    public void Round_trips_every_query_field()
    {
        var query = new JobQuery(
            "back up",
            new JobLabel("team", "ops"),
            "running",
            "timedout",
            "n1",
            JobSort.Last,
            Descending: true
        );

        Assert.Equal(query, JobListUrl.Parse("http://localhost/" + JobListUrl.FromQuery(query)));
    }

    [Theory]
    [InlineData("jobs?sort=colour&order=up&label=none&q=&other=1")]
    [InlineData("jobs?")]
    public void Ignores_invalid_and_unknown_parameters(string address) =>
        Assert.Equal(JobQuery.All, JobListUrl.Parse("http://localhost/" + address));
}
