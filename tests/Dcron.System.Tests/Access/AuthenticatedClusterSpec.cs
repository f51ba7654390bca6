using System.Diagnostics;
using Dcron.Application.Access;
using Dcron.Core.Identity;
using Dcron.Core.Trust;

namespace Dcron.SystemTests.Access;

[Collection(AuthenticatedCollection.Name)]
public sealed class AuthenticatedClusterSpec(AuthenticatedCluster cluster)
{
    [Fact]
    public async Task A_token_can_be_created_used_listed_and_revoked_with_the_CLI()
    {
        var made = await DcronAsync(
            cluster.AdminToken,
            "token create deploy --role editor --label team=shop --for 30d"
        );
        Assert.True(Token.TryParse(made.Out, out var token, out _), made.Error);
        Assert.Matches("deploy .* valid .*Z +never +admin", (await DcronAsync(cluster.AdminToken, "token list")).Out);

        Assert.Contains("team=shop", (await DcronAsync(token.Text, "whoami")).Out);
        Assert.Matches("deploy .* valid .*Z .*Z +admin", (await DcronAsync(cluster.AdminToken, "token list")).Out);
        Assert.Contains(
            "may not create a token with the role editor.",
            (await DcronAsync(token.Text, "token create wider --role editor")).Error
        );
        Assert.Contains(
            "'deploy' already",
            (await DcronAsync(cluster.AdminToken, "token create deploy --role viewer")).Error
        );
        Assert.Equal(
            2,
            (
                await DcronAsync(cluster.AdminToken, "token create two --role viewer --label team=a --label team=b")
            ).ExitCode
        );

        Assert.StartsWith("revoked deploy", (await DcronAsync(cluster.AdminToken, $"token revoke {token.Text}")).Out);
        Assert.Contains("'deploy' was revoked", (await DcronAsync(token.Text, "job list")).Error);
        Assert.DoesNotContain("deploy", (await DcronAsync(cluster.AdminToken, "token list")).Out);
        var stored = await ReadDataFilesAsync();
        Assert.Equal((true, false), (stored.Contains(token.SecretHash), stored.Contains(token.Secret)));
    }

    [Fact]
    public async Task Revoking_a_token_on_one_node_closes_its_streams_on_another()
    {
        var token = await cluster.CreateTokenAsync("streams", Role.Viewer);
        await cluster.SendAsAdminAsync(
            "PUT /api/jobs/endless",
            AuthenticatedCluster.CreateJobJson("endless", "db", "; sleep 600")
        );
        var run = (await cluster.SendAsAdminAsync("POST /api/jobs/endless/run")).GetProperty("executionId").GetString();
        using var events = await cluster.OpenAsync(token, "GET /api/events");
        using var tail = await cluster.OpenAsync(token, "POST /api/ops", """{"line": "cluster tail"}""");
        using var output = await cluster.OpenAsync(token, $"GET /api/executions/{run}/output?follow=true");
        try
        {
            await cluster.SendAsAdminAsync($"DELETE {cluster.SchedulerEndpoint}/api/tokens/streams");

            foreach (var stream in new[] { events, tail, output })
                await Assert.ThrowsAsync<HttpRequestException>(() =>
                    stream.Content.ReadAsStringAsync().WaitAsync(Patience, TimeProvider.System)
                );
            await Until.TrueAsync("both nodes confirm", async () =>
                (await cluster.SendAsAdminAsync("DELETE /api/tokens/streams")).GetProperty("unreached").GetArrayLength()
                == 0
            );
        }
        finally
        {
            await cluster.SendAsAdminAsync($"POST /api/executions/{run}/kill");
        }
    }

    [Fact]
    public async Task A_team_can_neither_see_nor_kill_the_runs_of_another_team()
    {
        var token = await cluster.CreateTokenAsync("mail-team", Role.Operator, "mail");
        using var events = await cluster.OpenAsync(token, "GET /api/events");
        await cluster.SendAsAdminAsync(
            "PUT /api/jobs/payroll",
            AuthenticatedCluster.CreateJobJson("payroll", "db", "; sleep 600")
        );
        var run = (await cluster.SendAsAdminAsync("POST /api/jobs/payroll/run")).GetProperty("executionId").GetString();
        try
        {
            foreach (var list in new[] { "GET /v1/busy", "GET /api/nodes/a", "GET /api/executions" })
            {
                await Until.TrueAsync($"{list} has it", async () =>
                    (await cluster.SendAsAdminAsync(list)).GetRawText().Contains("payroll")
                );
                Assert.DoesNotContain("payroll", (await cluster.SendAsync(token, list)).Text);
            }

            Assert.Equal(404, (await cluster.SendAsync(token, $"POST /api/executions/{run}/kill")).Status);
        }
        finally
        {
            await cluster.SendAsAdminAsync($"POST /api/executions/{run}/kill");
        }

        await cluster.CreateJobWithRunAsync("digest", "mail");
        using var lines = new StreamReader(await events.Content.ReadAsStreamAsync());
        var seen = "";
        while (!seen.Contains("attempt-finished"))
            seen += await lines.ReadLineAsync().WaitAsync(Patience, TimeProvider.System);
        Assert.Contains("\"job\":\"digest\",\"change\":\"created\"", seen);
        Assert.DoesNotContain("payroll", seen);
        await Until.TrueAsync("the team's one run is counted", async () =>
            (await cluster.SendAsync(token, "GET /v1/stats"))
                .Json.GetProperty("stats")
                .EnumerateArray()
                .Sum(day => day.GetProperty("success_count").GetInt32()) == 1
        );
    }

    [Fact]
    public async Task An_editor_can_change_only_jobs_with_their_labels()
    {
        var token = await cluster.CreateTokenAsync("blog-team", Role.Editor, "blog");
        await cluster.SendAsAdminAsync("PUT /api/jobs/ledger", AuthenticatedCluster.CreateJobJson("ledger", "db"));
        var both =
            $"[{AuthenticatedCluster.CreateJobJson("post", "blog")}, {AuthenticatedCluster.CreateJobJson("planted", "db")}]";
        const string dependent =
            """{"labels": {"team": "blog"}, "after": {"jobs": ["ledger"]}, "work": {"kind": "noop"}}""";

        foreach (var apply in new[] { "POST /api/jobs:apply?dryRun=true", "POST /api/jobs:apply" })
        {
            var summary = (await cluster.SendAsync(token, apply, both)).Json.GetProperty("summary");
            Assert.Equal(
                (1, 1),
                (summary.GetProperty("created").GetInt32(), summary.GetProperty("refused").GetInt32())
            );
        }

        (
            await cluster.SendAsync(token, "PUT /api/jobs/post", AuthenticatedCluster.CreateJobJson("post", "db"))
        ).AssertProblem(403, "forbidden");
        (await cluster.SendAsync(token, "PUT /api/jobs/spy", dependent)).AssertProblem(403, "forbidden");
        Assert.Contains(
            "\"by\":\"blog-team (root)\"",
            (await cluster.SendAsync(token, "POST /api/jobs/post/pause", """{"by": "root"}""")).Text
        );
    }

    [Fact]
    public async Task Deleting_a_job_through_the_Dkron_API_also_deletes_its_history()
    {
        await cluster.CreateJobWithRunAsync("sitemap", "seo");

        await cluster.SendAsync(
            await cluster.CreateTokenAsync("seo-team", Role.Editor, "seo"),
            "DELETE /v1/jobs/sitemap"
        );

        await Until.TrueAsync("its run is gone", async () =>
            (await cluster.SendAsAdminAsync("GET /api/executions?job=sitemap")).GetProperty("items").GetArrayLength()
            == 0
        );
    }

    [Fact]
    public async Task A_viewers_export_is_masked_and_cannot_be_imported()
    {
        const string dkron = $$$"""
            {"name": "hook", "displayname": "The hook", "metadata": {"team": "hooks"}, "schedule": "@manually", "executor": "http",
             "executor_config": {"method": "POST", "url": "http://ada:{{{AuthenticatedCluster.SecretValue}}}@localhost/", "body": "{{{AuthenticatedCluster.SecretValue}}}"}}
            """;
        await cluster.SendAsAdminAsync("POST /v1/jobs", dkron);
        var token = await cluster.CreateTokenAsync("hook-viewer", Role.Viewer, "hooks");

        var exported = (await cluster.SendAsync(token, "GET /api/jobs:export")).Text;
        var shown = (await cluster.SendAsync(token, "GET /v1/jobs/hook")).Text;

        Assert.DoesNotContain(AuthenticatedCluster.SecretValue, exported + shown);
        Assert.Contains("The hook", shown);
        (string, string)[] imports =
        [
            ("PUT /api/jobs/hook", exported),
            ("POST /api/jobs:apply?dryRun=true", $"[{exported}]"),
            ("POST /v1/jobs", shown),
        ];
        foreach (var (request, body) in imports)
            Assert.Matches(
                @"has (the masked value )?'\*\*\*' for work\.headers\.Authorization, work\.body",
                (await cluster.SendAsync(cluster.AdminToken, request, body)).Text
            );
        Assert.Contains(
            AuthenticatedCluster.SecretValue,
            (await cluster.SendAsAdminAsync("GET /api/jobs/hook")).GetRawText()
        );
    }

    [Fact]
    public async Task An_admin_token_file_in_the_data_directory_grants_access_immediately()
    {
        var token = AdminTokenFile.CreateTokenAndWriteHash(cluster.Data, fingerprint: null);

        var caller = (await cluster.SendAsync(token, $"GET {cluster.SchedulerEndpoint}/api/whoami")).Json;

        Assert.Equal(
            ("admin-2", "administrator"),
            (caller.GetProperty("name").GetString(), caller.GetProperty("role").GetString())
        );
        await Until.TrueAsync("the file is gone", () => AdminTokenFile.ListPendingTokenIds(cluster.Data).Count == 0);
    }

    [Fact]
    public async Task Trusts_X_Forwarded_For_only_from_a_configured_proxy()
    {
        Assert.Equal(
            ("127.0.0.1", "192.0.2.7"),
            (await GetCallerAddressAsync(cluster.Endpoint), await GetCallerAddressAsync(cluster.SchedulerEndpoint))
        );

        async Task<string?> GetCallerAddressAsync(string node) =>
            (
                await cluster.SendAsync(
                    cluster.AdminToken,
                    $"GET {node}/api/whoami",
                    null,
                    ("X-Forwarded-For", "192.0.2.1, 192.0.2.7")
                )
            )
                .Json.GetProperty("from")
                .GetString();
    }

    [Fact]
    public async Task A_node_configured_for_public_metrics_serves_them_without_a_token() =>
        Assert.Equal(200, (await cluster.SendAsync(token: null, $"GET {cluster.SchedulerEndpoint}/metrics")).Status);

    private Task<CliRun> DcronAsync(string token, string line) =>
        CliRun.RunAsync(
            line.Split(' '),
            endpointVariable: cluster.Endpoint,
            change: CliRun.WithVariables(("DCRON_TOKEN", token))
        );

    // Reads in another process, because closing a file here would drop SQLite's locks on it.
    private async Task<string> ReadDataFilesAsync()
    {
        var files = new ProcessStartInfo("cat", Directory.GetFiles(cluster.Data))
        {
            RedirectStandardOutput = true,
            UseShellExecute = false,
        };
        using var cat = Process.Start(files)!;
        return await cat.StandardOutput.ReadToEndAsync();
    }
}
