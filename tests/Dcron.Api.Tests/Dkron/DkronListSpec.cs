using System.Text.Json;

namespace Dcron.Api.Tests.Dkron;

public sealed class DkronListSpec : DkronSpec
{
    [Fact]
    public async Task Returns_an_empty_array_when_there_are_no_jobs()
    {
        var answer = await GetAsync("/v1/jobs");

        Assert.Equal(
            (200, "[]", "0"),
            (answer.Status, answer.Text, answer.Headers.GetValues("X-Total-Count").Single())
        );
    }

    [Theory]
    [InlineData("""{"\ud800":null}""")]
    [InlineData("""{"processors":{"\udc00":{}}}""")]
    [InlineData("""{"schedule":"@every 99999999999999999999h"}""")]
    [InlineData("""{"executor":"shell","executor_config":{"command":"x","timeout":"99999999999999999999h"}}""")]
    [InlineData("""{"executor":"http","executor_config":{"method":"GET","url":"http://x","headers":"[null]"}}""")]
    public async Task Lists_a_job_whose_stored_Dkron_data_is_invalid(string carried)
    {
        StoreNativeJob("odd", job => job with { Foreign = job.Foreign.Add("dkron", carried) });

        Assert.Equal(
            "odd",
            Assert.Single((await GetAsync("/v1/jobs")).Json.EnumerateArray()).GetProperty("name").GetString()
        );
    }

    [Fact]
    public async Task Does_not_evaluate_the_schedule_of_a_quarantined_job()
    {
        Client.SetJob(StoreNativeJob("bad") with { QuarantineReason = "its schedule throws", NextDueTimes = [] });

        Assert.Equal("0001-01-01T00:00:00Z", (await GetAsync("/v1/jobs")).Json[0].GetProperty("next").GetString());
    }

    [Theory]
    [InlineData("", "alpha,beta,gamma", 3)]
    [InlineData("?_sort=id&_order=ASC&_start=0&_end=1000", "alpha,beta,gamma", 3)]
    [InlineData("?_sort=id&_order=DESC", "gamma,beta,alpha", 3)]
    [InlineData("?_sort=id&_order=desc", "alpha,beta,gamma", 3)]
    [InlineData("?_start=1&_end=2", "beta", 3)]
    [InlineData("?_start=-5&_end=2", "alpha,beta", 3)]
    [InlineData("?_start=7&_end=9", "", 3)]
    [InlineData("?_end=x", "", 3)]
    [InlineData("?q=ALPHA", "", 0)]
    [InlineData("?q=alp", "alpha", 1)]
    [InlineData("?q=The", "gamma", 1)]
    [InlineData("?disabled=true", "beta", 1)]
    [InlineData("?disabled=false", "alpha,gamma", 2)]
    [InlineData("?status=untriggered", "alpha,beta", 2)]
    [InlineData("?status=success", "gamma", 1)]
    [InlineData("?metadata[cron]=auto", "alpha,gamma", 2)]
    [InlineData("?metadata%5Bcron%5D=auto&metadata%5Bteam%5D=b", "gamma", 1)]
    [InlineData("?metadata[temp]=true", "", 0)]
    [InlineData("?metadata[]=cron", "alpha,beta,gamma", 3)]
    [InlineData("?_sort=success_count&_order=DESC&_end=1", "gamma", 3)]
    [InlineData("?_sort=schedule", "gamma,alpha,beta", 3)]
    public async Task Filters_sorts_and_paginates_jobs(string query, string names, int total)
    {
        await CreateSampleJobsAsync();
        var answer = await GetAsync("/v1/jobs" + query);

        Assert.Equal(200, answer.Status);
        Assert.Equal(
            names,
            string.Join(',', answer.Json.EnumerateArray().Select(j => j.GetProperty("name").GetString()))
        );
        Assert.Equal(total.ToString(), answer.Headers.GetValues("X-Total-Count").Single());
    }

    [Fact]
    public async Task Rejects_an_unknown_sort_field_and_lists_the_valid_ones()
    {
        var answer = await GetAsync("/v1/jobs?_sort=colour");

        Assert.Equal(400, answer.Status);
        Assert.Contains("success_count", answer.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("?pretty")]
    [InlineData("?pretty=false")]
    public async Task The_pretty_parameter_indents_by_four_spaces(string query)
    {
        await CreateAsync(MinimalJob);

        Assert.StartsWith(
            "[\n    {\n        \"id\": \"backup\",\n",
            (await GetAsync("/v1/jobs" + query)).Text,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Escapes_HTML_characters_like_Go_and_leaves_non_ASCII_text_unescaped()
    {
        await CreateAsync(
            """{"name":"größe","schedule":"@daily","executor":"shell","executor_config":{"command":"a && b <c >d é"}}"""
        );
        var text = (await GetAsync("/v1/jobs/gr%C3%B6%C3%9Fe")).Text;

        Assert.Contains("""a \u0026\u0026 b \u003cc \u003ed é""", text, StringComparison.Ordinal);
        Assert.Equal(
            "a && b <c >d é",
            JsonDocument.Parse(text).RootElement.GetProperty("executor_config").GetProperty("command").GetString()
        );
    }

    private async Task CreateSampleJobsAsync()
    {
        await CreateAsync("""{"name":"beta","schedule":"@daily","disabled":true}""");
        await CreateAsync("""{"name":"alpha","schedule":"0 0 5 * * *","metadata":{"cron":"auto","team":"a"}}""");
        await CreateAsync(
            """{"name":"gamma","displayname":"The third","schedule":"0 0 4 * * *","metadata":{"cron":"auto","team":"b"},"status":"success","success_count":3}"""
        );
    }
}
