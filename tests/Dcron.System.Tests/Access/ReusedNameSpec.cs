using System.Text.Json;
using Dcron.Application.Access;
using Dcron.Application.Jobs;
using Dcron.Core.Identity;
using Dcron.Core.Primitives;
using Dcron.SystemTests.Application;
using static Dcron.SystemTests.Application.Interfaces;

namespace Dcron.SystemTests.Access;

[Collection(AuthenticatedCollection.Name)]
public sealed class ReusedNameSpec(AuthenticatedCluster cluster)
{
    [Fact]
    public async Task A_run_of_a_deleted_job_is_hidden_from_a_team_that_reuses_its_name()
    {
        var heir = await cluster.CreateTokenAsync("heirs", Role.Editor, "heirs");
        await cluster.SendAsAdminAsync(
            "PUT /api/jobs/estate",
            AuthenticatedCluster.CreateJobJson("estate", "founders", "; sleep 600")
        );
        var run = (await cluster.SendAsAdminAsync("POST /api/jobs/estate/run")).GetProperty("executionId").GetString()!;
        try
        {
            await Until.TrueAsync("it runs", async () =>
                (await cluster.SendAsAdminAsync("GET /api/jobs/estate")).GetProperty("state").GetString() == "running"
            );
            await cluster.SendAsAdminAsync("DELETE /api/jobs/estate");
            await cluster.SendAsAdminAsync(
                "PUT /api/jobs/estate",
                AuthenticatedCluster.CreateJobJson("estate", "heirs")
            );

            foreach (
                var request in new[]
                {
                    $"GET /api/executions/{run}",
                    $"GET /api/executions/{run}/output",
                    $"POST /api/executions/{run}/kill",
                }
            )
                Assert.Equal(404, (await cluster.SendAsync(heir, request)).Status);
            foreach (
                var list in new[]
                {
                    "/api/jobs/estate",
                    "/api/jobs/estate/executions",
                    "/api/executions",
                    "/api/nodes/a",
                }
            )
                Assert.DoesNotContain(run, (await cluster.SendAsync(heir, "GET " + list)).Text);
            Assert.DoesNotContain("estate", (await cluster.SendAsync(heir, "GET /v1/busy")).Text);
        }
        finally
        {
            await cluster.SendAsAdminAsync($"POST /api/executions/{run}/kill");
        }

        await Until.TrueAsync("it has ended", async () =>
            (await cluster.SendAsAdminAsync($"GET /api/executions/{run}"))
                .GetRawText()
                .Contains("\"outcome\":\"Cancelled\"", StringComparison.Ordinal)
        );
        Assert.Equal(0, (await cluster.SendAsAdminAsync("GET /api/jobs/estate")).GetProperty("last").GetArrayLength());
        Assert.Equal(403, (await cluster.SendAsync(heir, "DELETE /v1/jobs/estate/executions")).Status);
    }

    [Fact]
    public async Task Charts_and_events_exclude_the_runs_of_a_deleted_job_with_the_same_name()
    {
        var buyer = await cluster.CreateTokenAsync("buyers", Role.Viewer, "buyers");
        using var events = await cluster.OpenAsync(buyer, "GET /api/events");
        await cluster.SendAsAdminAsync(
            "PUT /api/jobs/shop",
            AuthenticatedCluster.CreateJobJson("shop", "sellers", "; sleep 600")
        );
        var old = (await cluster.SendAsAdminAsync("POST /api/jobs/shop/run")).GetProperty("executionId").GetString()!;
        var due = ExecutionId.Parse(old).Due;
        var missed = new DateTimeOffset(due.UtcDateTime.Date.AddDays(-2), TimeSpan.Zero);
        try
        {
            await Until.TrueAsync("it runs", async () =>
                (await cluster.SendAsAdminAsync("GET /api/jobs/shop")).GetProperty("state").GetString() == "running"
            );
            await cluster.SendAsAdminAsync("DELETE /api/jobs/shop");
            await cluster.SendAsAdminAsync(
                "PUT /api/jobs/shop",
                AuthenticatedCluster.CreateJobJson("shop", "buyers").Replace("29 2 *", $"{missed.Day} {missed.Month} *")
            );
        }
        finally
        {
            await cluster.SendAsAdminAsync($"POST /api/executions/{old}/kill");
        }

        var recent = $"GET /api/timeline?from={Instants.Format(due.AddMinutes(-90))}&step=1h";
        await UntilCountedAsync(recent, 1);
        await cluster.SendAsAdminAsync(
            "POST /api/jobs/shop/backfill",
            $$"""{"from": "{{Instants.Format(missed.AddDays(-1))}}", "to": "{{Instants.Format(due)}}"}"""
        );
        var days =
            $"GET /api/timeline?from={Instants.Format(due.AddDays(-4))}&to={Instants.Format(due.AddDays(1))}&step=1d";
        await UntilCountedAsync(days, 2);
        var own = (await cluster.SendAsAdminAsync("POST /api/jobs/shop/run")).GetProperty("executionId").GetString()!;
        await UntilCountedAsync(days, 3);

        foreach (
            var (chart, count) in new[] { (recent, 1), (recent + "&job=shop", 1), (days, 2), (days + "&job=shop", 2) }
        )
            Assert.Equal(count, Total((await cluster.SendAsync(buyer, chart)).Json));
        using var lines = new StreamReader(await events.Content.ReadAsStreamAsync());
        var seen = new List<string>();
        while (!HasFinished(own))
            seen.Add((await lines.ReadLineAsync().WaitAsync(Patience, TimeProvider.System))!);
        Assert.True(HasFinished(new ExecutionId(ExecutionId.Parse(old).Job, missed, "").ToString()));
        Assert.DoesNotContain(seen, line => line.Contains(old, StringComparison.Ordinal));

        bool HasFinished(string run) =>
            seen.Exists(line =>
                line.Contains(run, StringComparison.Ordinal)
                && line.Contains("attempt-finished", StringComparison.Ordinal)
            );

        Task UntilCountedAsync(string chart, int runs) =>
            Until.TrueAsync($"{runs} runs are counted", async () =>
                Total(await cluster.SendAsAdminAsync(chart + "&job=shop")) == runs
            );

        static int Total(JsonElement chart) =>
            chart
                .GetProperty("items")
                .EnumerateArray()
                .SelectMany(step => step.GetProperty("outcomes").EnumerateObject())
                .Sum(one => one.Value.GetInt32());
    }

    [Fact]
    public async Task Deleting_a_job_keeps_the_trash_entry_and_history_of_an_earlier_job_of_that_name()
    {
        var first = await cluster.CreateTokenAsync("owners", Role.Editor, "owners");
        var second = await cluster.CreateTokenAsync("tenants", Role.Editor, "tenants");
        var run = await cluster.CreateJobWithRunAsync("house", "owners");
        await cluster.SendAsAdminAsync("DELETE /api/jobs/house");
        var ownRun = await cluster.CreateJobWithRunAsync("house", "tenants");
        Assert.Equal(200, (await cluster.SendAsync(second, $"DELETE /api/executions/{ownRun}/output")).Status);
        Assert.Equal(403, (await cluster.SendAsync(second, $"DELETE /api/executions/{run}/output")).Status);

        Assert.Equal(200, (await cluster.SendAsync(second, "DELETE /v1/jobs/house")).Status);

        Assert.Contains("work of owners", (await cluster.SendAsAdminAsync($"GET /api/executions/{run}")).GetRawText());
        foreach (var (token, team) in new[] { (first, "owners"), (second, "tenants") })
        {
            Assert.Contains("house", (await cluster.SendAsync(token, "GET /api/jobs:deleted")).Text);
            await cluster.SendAsync(token, "POST /api/jobs/house/restore");
            Assert.Contains($"work of {team}", (await cluster.SendAsync(token, "GET /api/jobs/house")).Text);
            await cluster.SendAsAdminAsync("DELETE /api/jobs/house");
        }
    }

    [Fact]
    public async Task No_interface_reads_restores_or_overwrites_the_deleted_job_of_another_team()
    {
        const string notFound = "^404|Job '[^']+' does not exist|no longer retained|^null$",
            taken = "is (used|taken) by a job";
        const string dkron =
            "{'name': 'JOB', 'metadata': {'team': 'finders'}, 'schedule': '@daily', 'executor': 'shell', 'executor_config': {'command': 'x'}}";
        var job = JobId.Parse("lost");
        var token = await cluster.CreateTokenAsync("finders", Role.Editor, "finders");
        var run = await cluster.CreateJobWithRunAsync(job.Value, "losers");
        var own = AuthenticatedCluster.CreateJobJson(job.Value, "finders");
        var deletion = (
            await cluster.SendAsAdminAsync("POST /api/changes", """{"action": "delete", "jobs": ["lost"]}""")
        )
            .GetProperty("id")
            .GetString();
        string[] reads = ["", "/revisions", "/executions", "/accounting", "/why", "/audit"];
        (string Answer, InterfaceCall Call)[] calls =
        [
            .. reads.Select(path => (notFound, Native($"GET /api/jobs/JOB{path}"))),
            (notFound, Native($"GET /api/executions/{run}")),
            (notFound, Native($"GET /api/executions/{run}/output")),
            (notFound, Dkron("GET /v1/jobs/JOB")),
            (notFound, Dkron("GET /v1/jobs/JOB/executions")),
            (notFound, Pbm("dcron why JOB")),
            (
                notFound,
                InPage<GuardedClient>(
                    async (client, _) =>
                        (await client.FindDeletedJobAsync(job, CancellationToken.None))?.ToString() ?? "null"
                )
            ),
            ("^200 (?!.*lost)", Native("GET /api/jobs:deleted")),
            (notFound, Native("POST /api/jobs/JOB/restore")),
            (notFound, Native($"POST /api/changes/{deletion}/undo")),
            (notFound, InPage<JobService>((jobs, _) => GetRejectionsAsync(jobs.RestoreAll([job])))),
            (notFound, Native("DELETE /api/jobs/JOB")),
            (notFound, Dkron("DELETE /v1/jobs/JOB/executions")),
            (notFound, Pbm("dcron resume JOB")),
            (taken, Native("PUT /api/jobs/JOB", own)),
            (taken, Native("POST /api/jobs:apply?dryRun=true", $"[{own}]")),
            (taken, Native("POST /api/jobs:apply", $"[{own}]")),
            (taken, Dkron("POST /v1/jobs?dryrun", dkron)),
            (taken, Dkron("POST /v1/jobs", dkron)),
        ];

        var answers = new List<string>();
        foreach (var (_, call) in calls)
            answers.Add(await call.SendAsync(cluster, token, job));

        Assert.All(answers, (answer, i) => Assert.Matches(calls[i].Answer, answer));

        string[] denied =
        [
            "api job.delete",
            "api job.put",
            "api job.restore",
            "dkron job.delete-history",
            "dkron job.put",
            "ops job.resume",
            "ui job.restore",
        ];
        await Until.TrueAsync("every attempt is audited as denied", async () =>
            (await cluster.SendAsAdminAsync("GET /api/audit?thing=job/lost&outcome=Denied"))
                .GetProperty("items")
                .EnumerateArray()
                .Select(one => $"{one.GetProperty("door")} {one.GetProperty("action")}")
                .ToHashSet()
                .SetEquals(denied)
        );
        Assert.Contains("work of losers", (await cluster.SendAsAdminAsync("POST /api/jobs/lost/restore")).GetRawText());
        Assert.Contains("work of losers", (await cluster.SendAsAdminAsync($"GET /api/executions/{run}")).GetRawText());
    }

    [Fact]
    public async Task A_team_cannot_depend_on_the_deleted_job_of_another_team()
    {
        const string dependent =
            """{"labels": {"team": "guests"}, "after": {"jobs": ["retired"]}, "work": {"kind": "noop"}}""";
        await cluster.SendAsAdminAsync(
            "PUT /api/jobs/retired",
            AuthenticatedCluster.CreateJobJson("retired", "founders")
        );
        await cluster.SendAsAdminAsync("DELETE /api/jobs/retired");

        var answer = await cluster.SendAsync(
            await cluster.CreateTokenAsync("guests", Role.Editor, "guests"),
            "PUT /api/jobs/eavesdropper",
            dependent
        );

        answer.AssertProblem(403, "forbidden");
    }
}
