using System.Text.Json;
using Dcron.Core.Identity;
using Dcron.SystemTests.Access;

namespace Dcron.SystemTests.Changes;

[Collection(AuthenticatedCollection.Name)]
public sealed class UndoAcrossNodesSpec(AuthenticatedCluster cluster)
{
    private string OtherNode => cluster.SchedulerEndpoint;

    [Fact]
    public async Task Another_node_undoes_a_deletion_a_pause_and_an_edit_with_their_secrets()
    {
        var token = await cluster.CreateTokenAsync("undo-editor", Role.Editor, "undo");
        var document = AuthenticatedCluster.CreateJobJson("undo-one", "undo");
        await SendSuccessfullyAsync(token, "PUT /api/jobs/undo-one", document);
        await SendSuccessfullyAsync(
            token,
            "PUT /api/jobs/undo-one",
            document.Replace(AuthenticatedCluster.SecretValue, "rotated")
        );
        await SendSuccessfullyAsync(token, "POST /api/jobs/undo-one/pause", """{"reason": "migration"}""");
        await SendSuccessfullyAsync(token, "POST /api/jobs/undo-one/resume");
        await SendSuccessfullyAsync(token, "DELETE /v1/jobs/undo-one");

        foreach (
            var (title, state) in new[]
            {
                ("Delete", "active"),
                ("Resume", "paused"),
                ("Pause", "active"),
                ("Edit", "active"),
            }
        )
        {
            var undone = await SendSuccessfullyAsync(token, $"POST {OtherNode}/api/changes/latest/undo");
            Assert.Equal(($"{title} undo-one", "undone"), (GetString(undone, "title"), GetString(undone, "state")));
            Assert.Equal(state, GetString(await SendSuccessfullyAsync(token, "GET /api/jobs/undo-one"), "state"));
        }

        Assert.Equal(
            AuthenticatedCluster.SecretValue,
            GetString((await SendSuccessfullyAsync(token, "GET /api/jobs/undo-one")).GetProperty("work"), "stdin")
        );
        Assert.DoesNotMatch(
            $"{AuthenticatedCluster.SecretValue}|rotated",
            (await cluster.SendAsAdminAsync("GET /api/changes")).GetRawText()
        );
        Assert.Equal("undone", GetString(await SendSuccessfullyAsync(token, "POST /api/changes/latest/undo"), "state"));
        Assert.Equal(404, (await cluster.SendAsync(token, "GET /api/jobs/undo-one")).Status);
    }

    [Fact]
    public async Task A_caller_can_see_and_undo_only_the_changes_that_their_role_and_labels_allow()
    {
        var own = await cluster.CreateTokenAsync("undo-red", Role.Editor, "undo-red");
        var others = await cluster.CreateTokenAsync("undo-blue", Role.Editor, "undo-blue");
        var operators = await cluster.CreateTokenAsync("undo-operator", Role.Operator, "undo-red");
        await cluster.SendAsAdminAsync(
            "PUT /api/jobs/undo-red",
            AuthenticatedCluster.CreateJobJson("undo-red", "undo-red")
        );
        await SendSuccessfullyAsync(
            own,
            "PUT /api/jobs/undo-red",
            AuthenticatedCluster.CreateJobJson("undo-red", "undo-red", " edited")
        );
        var id = GetString(
            Assert.Single((await SendSuccessfullyAsync(own, "GET /api/changes")).GetProperty("items").EnumerateArray()),
            "id"
        );

        foreach (var token in new[] { others, operators })
        {
            Assert.Equal(
                0,
                (await SendSuccessfullyAsync(token, "GET /api/changes")).GetProperty("items").GetArrayLength()
            );
            foreach (var path in new[] { $"{id}/undo", $"{id}/undo?dryRun=true", "latest/undo" })
                Assert.Equal(404, (await cluster.SendAsync(token, $"POST /api/changes/{path}")).Status);
        }

        await SendSuccessfullyAsync(operators, "POST /v1/jobs/undo-red/toggle");
        await SendSuccessfullyAsync(operators, "POST /v1/jobs/undo-red/toggle");
        for (var i = 0; i < 2; i++)
            Assert.Equal(
                "undone",
                GetString(await SendSuccessfullyAsync(operators, "POST /api/changes/latest/undo"), "state")
            );

        await cluster.SendAsAdminAsync(
            "PUT /api/jobs/undo-red",
            AuthenticatedCluster.CreateJobJson("undo-red", "undo-blue", " edited")
        );
        Assert.Equal(
            "not undone",
            GetString(await SendSuccessfullyAsync(own, $"POST /api/changes/{id}/undo"), "state")
        );
        Assert.Contains(" edited", (await cluster.SendAsAdminAsync("GET /api/jobs/undo-red")).GetRawText());
        await cluster.SendAsAdminAsync("DELETE /api/jobs/undo-red");
    }

    [Fact]
    public async Task Concurrent_undos_on_two_nodes_restore_a_large_deletion_once()
    {
        const int count = 120;
        var token = await cluster.CreateTokenAsync("undo-many", Role.Editor, "many");
        var documents = Enumerable
            .Range(0, count)
            .Select(i =>
                AuthenticatedCluster
                    .CreateJobJson($"undo-many-{i}", "many")
                    .Replace(AuthenticatedCluster.SecretValue, new('x', 20_000))
            );
        await SendSuccessfullyAsync(token, "POST /api/jobs:apply", $"[{string.Join(',', documents)}]");
        var id = GetString(
            await SendSuccessfullyAsync(token, "POST /api/changes", """{"action": "delete", "all": true}"""),
            "id"
        );

        var answers = await Task.WhenAll(
            SendSuccessfullyAsync(token, $"POST /api/changes/{id}/undo"),
            SendSuccessfullyAsync(token, $"POST {OtherNode}/api/changes/{id}/undo")
        );

        Assert.All(answers, answer =>
            Assert.Equal(("undone", count), (GetString(answer, "state"), answer.GetProperty("done").GetInt32()))
        );
        Assert.Equal(
            count,
            (await cluster.SendAsAdminAsync("GET /api/audit?who=undo-many&action=job.restore&limit=1000"))
                .GetProperty("items")
                .GetArrayLength()
        );
        Assert.Equal(
            $"Create {count} jobs",
            GetString(await SendSuccessfullyAsync(token, "POST /api/changes/latest/undo"), "title")
        );
        Assert.Equal(0, (await SendSuccessfullyAsync(token, "GET /api/jobs")).GetProperty("total").GetInt32());
    }

    private static string? GetString(JsonElement json, string member) => json.GetProperty(member).GetString();

    private async Task<JsonElement> SendSuccessfullyAsync(string token, string request, string? body = null)
    {
        var answer = await cluster.SendAsync(token, request, body);
        Assert.True(answer.Status < 300, $"{request}: {answer.Status} {answer.Text}");
        return answer.Json;
    }
}
