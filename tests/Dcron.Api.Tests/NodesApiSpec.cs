using Dcron.Core.Executions;
using Dcron.Core.Health;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Api.Tests;

public sealed class NodesApiSpec : ApiSpec
{
    private static readonly AttemptId Attempt = new(
        ExecutionId.Scheduled(JobId.Parse("backup"), FakeClient.Now),
        "a",
        1
    );
    private static readonly AttemptView Running = new(
        Attempt,
        AttemptState.Running,
        FakeClient.Now,
        FakeClient.Now,
        null
    );

    [Fact]
    public async Task Shows_a_node_with_its_running_and_armed_attempts()
    {
        Client.Attempts["a"] = NodeAttempts.FromAttempts(
            [Running, new(Attempt with { Number = 2 }, AttemptState.Armed, FakeClient.Now.AddSeconds(5), null, null)],
            10
        );

        var node = (await Host.GetAsync("/api/nodes/a")).Json;

        Assert.Equal(
            (1, 0, 1),
            (
                node.GetProperty("running").GetInt32(),
                node.GetProperty("queued").GetInt32(),
                node.GetProperty("armed").GetInt32()
            )
        );
        Assert.Equal(
            """
            [{"executionId":"backup.20261124T070000Z","job":"backup","attempt":1,"state":"running","startAt":"2026-11-24T07:00:00Z","startedAt":"2026-11-24T07:00:00Z"},
            {"executionId":"backup.20261124T070000Z","job":"backup","attempt":2,"state":"armed","startAt":"2026-11-24T07:00:05Z","startedAt":null}]
            """.ReplaceLineEndings(""),
            node.GetProperty("attempts").GetRawText()
        );
        Assert.Equal(
            System.Text.Json.JsonValueKind.Null,
            (await Host.GetAsync("/api/nodes/b")).Json.GetProperty("attempts").ValueKind
        );
    }

    [Fact]
    public async Task Drains_and_undrains_a_node()
    {
        Client.Attempts["a"] = NodeAttempts.FromAttempts([Running], 10);

        await Host.PutJobAsync("backup", """{"schedule":"@daily","work":{"kind":"noop"}}""");
        await Host.PutJobAsync(
            "elsewhere",
            """{"schedule":"@daily","work":{"kind":"noop"},"target":{"tags":{"dc":"moon"}}}"""
        );

        var drained = await Host.SendAsync(
            HttpMethod.Post,
            "/api/nodes/a/drain",
            """{"reason": "new disk", "by": "ada"}"""
        );

        Assert.Equal(
            """{"node":"a","change":"created","drained":{"at":"2026-11-24T07:00:00Z","reason":"new disk","by":"ada"},"running":1,"queued":0,"armed":0,"empty":false,"tiedJobs":["backup"]}""",
            drained.Text
        );
        Assert.Equal(
            "new disk",
            (await Host.GetAsync("/api/nodes"))
                .Json.GetProperty("items")[0]
                .GetProperty("drained")
                .GetProperty("reason")
                .GetString()
        );
        Assert.Equal(
            """{"node":"a","change":"deleted"}""",
            (await Host.SendAsync(HttpMethod.Post, "/api/nodes/a/undrain")).Text
        );
        Assert.Equal(
            """{"node":"a","change":"none"}""",
            (await Host.SendAsync(HttpMethod.Post, "/api/nodes/a/undrain")).Text
        );
    }

    [Fact]
    public async Task Drain_waits_until_the_node_has_no_attempts_left()
    {
        Client.Attempts["a"] = NodeAttempts.FromAttempts([Running], 10);
        var draining = Host.SendAsync(HttpMethod.Post, "/api/nodes/a/drain?wait=10m");
        var clock = (FakeTimeProvider)Host.Services.GetRequiredService<TimeProvider>();
        clock.Advance(TimeSpan.FromSeconds(1));

        Client.Attempts["a"] = NodeAttempts.FromAttempts([], 10);
        while (!draining.IsCompleted)
        {
            clock.Advance(TimeSpan.FromMilliseconds(500));
            await Task.Yield();
        }

        Assert.True((await draining).Json.GetProperty("empty").GetBoolean());
    }

    [Fact]
    public async Task Rejects_an_unknown_node_and_draining_a_non_executor()
    {
        Assert.Contains(
            "list nodes with dcron node list",
            (await Host.GetAsync("/api/nodes/worker-7")).AssertProblem(404, "node-not-found")
        );
        (await Host.SendAsync(HttpMethod.Post, "/api/nodes/worker-7/drain")).AssertProblem(404, "node-not-found");
        (await Host.SendAsync(HttpMethod.Post, "/api/nodes/worker-7/undrain")).AssertProblem(404, "node-not-found");
        Assert.Contains(
            "does not have the executor role",
            (await Host.SendAsync(HttpMethod.Post, "/api/nodes/b/drain")).AssertProblem(409, "cluster-refused")
        );
    }

    [Theory]
    [InlineData("?wait=soon", "{}", "wait", "invalid-query")]
    [InlineData("?wait=25h", "{}", "wait", "invalid-query")]
    [InlineData("", """{"reason": "two\nlines"}""", "reason", "invalid-document")]
    [InlineData("", """{"until": "tomorrow"}""", "until", "invalid-document")]
    public async Task Rejects_an_invalid_drain_request(string query, string body, string field, string kind) =>
        (await Host.SendAsync(HttpMethod.Post, "/api/nodes/a/drain" + query, body)).AssertField(field, kind);

    [Fact]
    public async Task An_absent_node_is_shown_until_it_is_retired_but_listed_only_on_request()
    {
        Client.NodeRecords = [FakeClient.CreateAbsentNode("gone")];

        Assert.DoesNotContain("gone", (await Host.GetAsync("/api/nodes")).Text);
        foreach (var path in new[] { "nodes?status=absent", "cluster" })
            Assert.Matches(
                "gone.*absent.*2026-11-24T06:00:00Z.*it has crashed",
                (await Host.GetAsync($"/api/{path}")).Text
            );

        foreach (
            var refused in new[]
            {
                await Host.GetAsync("/api/nodes/gone"),
                await Host.SendAsync(HttpMethod.Post, "/api/nodes/gone/drain"),
                await Host.SendAsync(HttpMethod.Post, "/api/cluster/down", """{"node":"gone"}"""),
            }
        )
            Assert.Matches(
                "absent since .*crashed.*dcron node retire gone",
                refused.AssertProblem(404, "node-not-found")
            );
        Assert.Contains("1 of 2 nodes are up", (await Host.GetAsync("/health/ready")).Text);

        Assert.Equal(200, (await Host.SendAsync(HttpMethod.Post, "/api/nodes/gone/retire")).Status);
        Assert.DoesNotContain("gone", (await Host.GetAsync("/api/cluster")).Text);
        Assert.Contains("gone", (await Host.GetAsync("/api/nodes?status=retired")).Text);
    }

    [Fact]
    public async Task Retiring_needs_an_absent_node_and_a_scheduler_with_node_records()
    {
        (await Host.SendAsync(HttpMethod.Post, "/api/nodes/z/retire")).AssertProblem(409, "cluster-refused");
        Client.NodeRecords = [FakeClient.CreateAbsentNode("a") with { State = NodeState.Connected }];

        (await Host.SendAsync(HttpMethod.Post, "/api/nodes/z/retire")).AssertProblem(404, "node-not-found");
        Assert.Contains("dcron cluster leave a", (await Host.SendAsync(HttpMethod.Post, "/api/nodes/a/retire")).Text);
    }
}
