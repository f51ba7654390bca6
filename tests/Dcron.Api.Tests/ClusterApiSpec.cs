using Dcron.Actors.Protocol;
using Dcron.Core.Membership;
using Dcron.Core.Nodes;

namespace Dcron.Api.Tests;

public sealed class ClusterApiSpec : ApiSpec
{
    private const string MembersJson = """
        [{"name":"a","address":"127.0.0.1:4053","roles":["api","executor","scheduler"],"tags":{"dc":"eu"},"status":"up","armed":1,"running":2,"queued":0,"maxRunning":200,"clockOffset":"-12ms","version":"0.1.0","warning":null,"drained":null},
        {"name":"b","address":"127.0.0.1:4054","roles":["scheduler"],"tags":{},"status":"unreachable","armed":null,"running":null,"queued":null,"maxRunning":null,"clockOffset":null,"version":null,"warning":null,"drained":null}]
        """;

    private const string RemainingFieldsJson = """
        "terms":[{"term":6,"node":"b","since":"2026-11-23T07:00:00Z"},{"term":7,"node":"a","since":"2026-11-24T07:00:00Z"}],
        "journals":[{"id":"scheduler","sequenceNr":9,"snapshot":8,"lastWrite":"3ms"},{"id":"partition-0","sequenceNr":12,"snapshot":0,"lastWrite":null}],
        "seen":[{"by":"a","members":{"a":"up","b":"unreachable"}},{"by":"b","members":null}],"membership":null
        """;

    [Fact]
    public async Task Lists_nodes_even_without_a_scheduler()
    {
        Client.Fault = new SchedulerUnavailableException("No scheduler answered.");

        var answer = await Host.GetAsync("/api/nodes");

        Assert.Equal($$"""{"items":{{MembersJson.ReplaceLineEndings("")}},"next":null}""", answer.Text);
    }

    [Fact]
    public async Task Returns_the_cluster_status()
    {
        var answer = await Host.GetAsync("/api/cluster");

        Assert.Equal(
            $$"""{"scheduler":{"node":"a","address":"127.0.0.1:4053","term":7,"since":"2026-11-24T07:00:00Z"},"members":{{MembersJson.ReplaceLineEndings("")}},"partitions":8,"pauses":[],{{RemainingFieldsJson.ReplaceLineEndings("")}}}""",
            answer.Text
        );
    }

    [Fact]
    public async Task Shows_each_downed_node_with_the_node_that_downed_it_and_the_reason()
    {
        ListedNode a = new(new Incarnation(1), "a", "10.0.0.1:4053"),
            b = new(new Incarnation(2), "b", "10.0.0.2:4053");
        Client.MembershipTable = MemberList
            .CreateInitial(
                "c1",
                "dcron",
                new ListChange("1", ListChangeKind.Founded, "a", "the store is new", FakeClient.Now, [a, b])
            )
            .WithChange(
                new ListChange("2", ListChangeKind.TakenOut, "a", "it has crashed", FakeClient.Now.AddSeconds(1), [b])
            );

        var answer = await Host.GetAsync("/api/cluster");

        Assert.Equal(
            """
            {"number":2,"schedulers":["a"],"changes":[
            {"number":1,"at":"2026-11-24T07:00:00Z","change":"founded","nodes":["a","b"],"by":"a","reason":"the store is new"},
            {"number":2,"at":"2026-11-24T07:00:01Z","change":"taken-out","nodes":["b"],"by":"a","reason":"it has crashed"}]}
            """.ReplaceLineEndings(""),
            answer.Json.GetProperty("membership").GetRawText()
        );
    }

    [Theory]
    [InlineData("/api/nodes")]
    [InlineData("/api/cluster")]
    public async Task Rejects_query_parameters(string path)
    {
        (await Host.GetAsync(path + "?limit=5")).AssertField("limit", "invalid-query");
    }

    [Fact]
    public async Task Returns_503_if_no_scheduler_responds()
    {
        Client.Fault = new SchedulerUnavailableException("No scheduler answered within 10 s.");

        var answer = await Host.GetAsync("/api/cluster");

        Assert.Equal("No scheduler answered within 10 s.", answer.AssertProblem(503, "scheduler-unavailable"));
        Assert.Equal("1", answer.Headers.RetryAfter!.ToString());
    }
}
