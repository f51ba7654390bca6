using System.Collections.Immutable;
using Dcron.Api.Dkron;
using Dcron.Core.Executions;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;

namespace Dcron.Api.Tests;

public sealed class DeparturesApiSpec : ApiSpec
{
    [Fact]
    public async Task Makes_a_node_leave_the_cluster()
    {
        Client.Nodes = [.. Client.Nodes, Node("c", NodeStatus.Up)];

        var answer = await PostAsync("leave", """{"node": "c", "reason": "too old", "by": "ada"}""");

        Assert.Equal((202, """{"nodes":["c"]}"""), (answer.Status, answer.Text));
        Assert.Equal(["c leaves: too old (ada)"], Client.Departures);
        Client.UnresponsiveNodes.Add("c");
        Assert.Contains(
            "/api/cluster/down",
            (await PostAsync("leave", """{"node": "c"}""")).AssertProblem(409, "cluster-refused")
        );
    }

    [Fact]
    public async Task Refuses_to_remove_the_last_scheduler_or_the_quorum_unless_forced()
    {
        Assert.EndsWith(
            "add ?force=true.",
            (await PostAsync("leave", """{"node": "a"}""")).AssertProblem(409, "cluster-refused")
        );
        (await PostAsync("down", """{"node": "a"}""")).AssertProblem(409, "cluster-refused");
        (await PostAsync("down-unreachable")).AssertProblem(409, "cluster-refused");
        (await PostAsync("handover")).AssertProblem(409, "cluster-refused");
        Assert.Empty(Client.Departures);

        Assert.Equal("""{"nodes":["b"]}""", (await PostAsync("down-unreachable?force=true")).Text);
        Assert.Equal("""{"nodes":["a"]}""", (await PostAsync("leave?force=true", """{"node": "a"}""")).Text);
        Assert.Equal(["b downed: requested by an operator", "a leaves: requested by an operator"], Client.Departures);
    }

    [Fact]
    public async Task Downs_unreachable_nodes()
    {
        Client.Nodes = [Node("a", NodeStatus.Up), Node("b", NodeStatus.Up), Node("c", NodeStatus.Unreachable)];

        Assert.Equal("""{"nodes":["c"]}""", (await PostAsync("down", """{"node": "c"}""")).Text);
        Assert.Equal("""{"nodes":["c"]}""", (await PostAsync("down-unreachable")).Text);
        Client.Nodes = [Node("a", NodeStatus.Up)];
        Assert.Equal("""{"nodes":[]}""", (await PostAsync("down-unreachable")).Text);
        Assert.Equal(2, Client.Departures.Count);
    }

    [Fact]
    public async Task Shows_an_attempt_waiting_for_a_departed_node_and_allows_downing_that_node()
    {
        await Host.PutJobAsync("backup", """{"schedule": "0 2 * * *", "work": {"kind": "noop"}}""");
        var id = ExecutionId.Scheduled(JobId.Parse("backup"), FakeClient.Now);
        var attempt = new AttemptView(new AttemptId(id, "gone", 1), AttemptState.Running, id.Due, id.Due, null)
        {
            NodeRestartDeadline = id.Due.AddMinutes(1),
        };
        (await PostAsync("down", """{"node": "gone"}""")).AssertProblem(404, "node-not-found");
        Client.SetJob(
            (await Client.FindJobAsync(id.Job, CancellationToken.None))! with
            {
                OpenExecutions = [new ExecutionView(id, Trigger.Schedule, 1, [attempt])],
            }
        );

        Assert.Contains("\"awaitedUntil\":\"2026-11-24T07:01:00Z\"", (await Host.GetAsync("/api/jobs/backup")).Text);
        Assert.Equal("""{"nodes":["gone"]}""", (await PostAsync("down", """{"node": "gone"}""")).Text);
        Assert.Equal(["gone downed: requested by an operator"], Client.Departures);
    }

    [Fact]
    public async Task Cluster_status_kill_replies_and_errors_name_a_node_whose_restart_is_awaited()
    {
        await Host.PutJobAsync("backup", """{"schedule": "0 2 * * *", "work": {"kind": "noop"}}""");
        var id = ExecutionId.Scheduled(JobId.Parse("backup"), FakeClient.Now);
        var attempt = new AttemptView(new AttemptId(id, "n2", 1), AttemptState.Running, id.Due, id.Due, null)
        {
            NodeRestartDeadline = id.Due.AddMinutes(1),
        };
        var open = Client.Executions[id] = new ExecutionView(id, Trigger.Schedule, 1, [attempt]);
        Client.SetJob((await Client.FindJobAsync(id.Job, CancellationToken.None))! with { OpenExecutions = [open] });
        const string offline = "it is offline, and the scheduler waits for it until 2026-11-24T07:01:00Z";

        Assert.Contains(
            """awaited":[{"node":"n2","until":"2026-11-24T07:01:00Z","attempts":1}]""",
            (await Host.GetAsync("/api/cluster")).Text
        );
        Assert.Contains(offline, (await Host.GetAsync("/api/nodes/n2")).AssertProblem(404, "node-not-found"));
        Assert.Contains(
            offline,
            (await Host.SendAsync(HttpMethod.Post, "/api/nodes/n2/drain")).AssertProblem(404, "node-not-found")
        );
        Assert.Equal(
            "it is away, and its attempts are awaited until 2026-11-24T07:01:00Z",
            DkronWording.ToReleasedWording(offline)
        );
        Assert.Contains(
            """awaited":["n2"]""",
            (await Host.SendAsync(HttpMethod.Post, $"/api/executions/{id}/kill")).Text
        );
    }

    [Theory]
    [InlineData("worker-2", "it may have left or be restarting")]
    [InlineData("wroker-1", "did you mean 'worker-1'?")]
    public async Task Suggests_another_node_only_for_a_likely_typo(string name, string remedy)
    {
        Client.Nodes = [Node("worker-1", NodeStatus.Up)];

        Assert.Contains(remedy, (await Host.GetAsync($"/api/nodes/{name}")).AssertProblem(404, "node-not-found"));
    }

    [Fact]
    public async Task Moves_the_scheduler_to_another_node()
    {
        Client.Nodes = [Node("a", NodeStatus.Up), Node("b", NodeStatus.Up)];

        var answer = await PostAsync("handover");

        Assert.Equal((202, """{"from":"a","term":7}"""), (answer.Status, answer.Text));
        Assert.Equal(["a rejoins: requested by an operator"], Client.Departures);
    }

    [Theory]
    [InlineData("leave", "node")]
    [InlineData("down", "node")]
    [InlineData("handover", "node", """{"node": "b"}""")]
    public async Task Names_the_missing_or_unsupported_field(string verb, string field, string body = "{}") =>
        (await PostAsync(verb, body)).AssertField(field);

    [Fact]
    public async Task Returns_404_for_an_unknown_node() =>
        (await PostAsync("leave", """{"node": "z"}""")).AssertProblem(404, "node-not-found");

    private Task<BufferedResponse> PostAsync(string verb, string? body = null) =>
        Host.SendAsync(HttpMethod.Post, "/api/cluster/" + verb, body);

    private static NodeView Node(string name, NodeStatus status) =>
        new(
            name,
            $"{name}:4053",
            [NodeRoles.Scheduler],
            ImmutableSortedDictionary<string, string>.Empty,
            status,
            null,
            null,
            null,
            null
        );
}
