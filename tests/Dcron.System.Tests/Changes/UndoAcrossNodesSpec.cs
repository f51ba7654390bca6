using System.Text.Json;
using Dcron.Core.Identity;
using Dcron.SystemTests.Access;

namespace Dcron.SystemTests.Changes;

[Collection(AskingCollection.Name)]
public sealed class UndoAcrossNodesSpec(AskingCluster cluster)
{
    private string OtherNode => cluster.OtherEndpoint;

    [Fact]
    public async Task Another_node_undoes_a_deletion_a_pause_and_an_edit_with_their_secrets()
    {
        var token = await cluster.TokenAsync("undo-editor", Role.Editor, "undo");
        var document = AskingCluster.Document("undo-one", "undo");
        await DoAsync(token, "PUT /api/jobs/undo-one", document);
        await DoAsync(token, "PUT /api/jobs/undo-one", document.Replace(AskingCluster.Value, "rotated"));
        await DoAsync(token, "POST /api/jobs/undo-one/pause", """{"reason": "migration"}""");
        await DoAsync(token, "POST /api/jobs/undo-one/resume");
        await DoAsync(token, "DELETE /v1/jobs/undo-one");

        foreach (var (title, state) in new[] { ("Delete", "active"), ("Resume", "paused"), ("Pause", "active"), ("Edit", "active") })
        {
            var undone = await DoAsync(token, $"POST {OtherNode}/api/changes/latest/undo");
            Assert.Equal(($"{title} undo-one", "undone"), (Text(undone, "title"), Text(undone, "state")));
            Assert.Equal(state, Text(await DoAsync(token, "GET /api/jobs/undo-one"), "state"));
        }

        Assert.Equal(AskingCluster.Value, Text((await DoAsync(token, "GET /api/jobs/undo-one")).GetProperty("work"), "stdin"));
        Assert.DoesNotMatch($"{AskingCluster.Value}|rotated", (await cluster.DoAsync("GET /api/changes")).GetRawText());
        Assert.Equal("undone", Text(await DoAsync(token, "POST /api/changes/latest/undo"), "state"));
        Assert.Equal(404, (await cluster.SendAsync(token, "GET /api/jobs/undo-one")).Status);
    }

    [Fact]
    public async Task A_caller_sees_and_undoes_only_within_their_role_and_labels()
    {
        var (own, others) = (await cluster.TokenAsync("undo-red", Role.Editor, "undo-red"), await cluster.TokenAsync("undo-blue", Role.Editor, "undo-blue"));
        var operators = await cluster.TokenAsync("undo-operator", Role.Operator, "undo-red");
        await cluster.DoAsync("PUT /api/jobs/undo-red", AskingCluster.Document("undo-red", "undo-red"));
        await DoAsync(own, "PUT /api/jobs/undo-red", AskingCluster.Document("undo-red", "undo-red", " edited"));
        var id = Text(Assert.Single((await DoAsync(own, "GET /api/changes")).GetProperty("items").EnumerateArray()), "id");

        foreach (var token in new[] { others, operators })
        {
            Assert.Equal(0, (await DoAsync(token, "GET /api/changes")).GetProperty("items").GetArrayLength());
            foreach (var path in new[] { $"{id}/undo", $"{id}/undo?dryRun=true", "latest/undo" })
                Assert.Equal(404, (await cluster.SendAsync(token, $"POST /api/changes/{path}")).Status);
        }

        await DoAsync(operators, "POST /v1/jobs/undo-red/toggle");
        await DoAsync(operators, "POST /v1/jobs/undo-red/toggle");
        for (var i = 0; i < 2; i++) Assert.Equal("undone", Text(await DoAsync(operators, "POST /api/changes/latest/undo"), "state"));

        await cluster.DoAsync("PUT /api/jobs/undo-red", AskingCluster.Document("undo-red", "undo-blue", " edited"));
        Assert.Equal("not undone", Text(await DoAsync(own, $"POST /api/changes/{id}/undo"), "state"));
        Assert.Contains(" edited", (await cluster.DoAsync("GET /api/jobs/undo-red")).GetRawText());
        await cluster.DoAsync("DELETE /api/jobs/undo-red");
    }

    [Fact]
    public async Task Concurrent_undos_on_two_nodes_restore_a_large_deletion_once()
    {
        const int count = 120;
        var token = await cluster.TokenAsync("undo-many", Role.Editor, "many");
        var documents = Enumerable.Range(0, count).Select(i => AskingCluster.Document($"undo-many-{i}", "many").Replace(AskingCluster.Value, new('x', 20_000)));
        await DoAsync(token, "POST /api/jobs:apply", $"[{string.Join(',', documents)}]");
        var id = Text(await DoAsync(token, "POST /api/changes", """{"action": "delete", "all": true}"""), "id");

        var answers = await Task.WhenAll(DoAsync(token, $"POST /api/changes/{id}/undo"), DoAsync(token, $"POST {OtherNode}/api/changes/{id}/undo"));

        Assert.All(answers, answer => Assert.Equal(("undone", count), (Text(answer, "state"), answer.GetProperty("done").GetInt32())));
        Assert.Equal(count, (await cluster.DoAsync("GET /api/audit?who=undo-many&action=job.restore&limit=1000")).GetProperty("items").GetArrayLength());
        Assert.Equal($"Create {count} jobs", Text(await DoAsync(token, "POST /api/changes/latest/undo"), "title"));
        Assert.Equal(0, (await DoAsync(token, "GET /api/jobs")).GetProperty("total").GetInt32());
    }

    private static string? Text(JsonElement json, string member) => json.GetProperty(member).GetString();

    private async Task<JsonElement> DoAsync(string token, string request, string? body = null)
    {
        var answer = await cluster.SendAsync(token, request, body);
        Assert.True(answer.Status < 300, $"{request}: {answer.Status} {answer.Text}");
        return answer.Json;
    }
}
