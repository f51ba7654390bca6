using System.Text.Json;
using System.Text.Json.Nodes;
using Dcron.Application.Jobs;
using Dcron.Core.Crontabs;
using Dcron.Core.Identity;
using Dcron.Core.Primitives;
using Dcron.SystemTests.Access;
using Dcron.SystemTests.Application;

namespace Dcron.SystemTests.Cli;

/// <summary>Tests repeated imports of a changing crontab into real nodes. Each test puts a unique word in its commands
/// and names.</summary>
[Collection(AuthenticatedCollection.Name)]
public sealed class CrontabReimportSpec(AuthenticatedCluster cluster) : IDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("dcron-reimport-").FullName;
    private readonly string uniqueWord = $"w{Guid.NewGuid():N}"[..12];

    private string PathOf(string name = "crontab") => Path.Combine(folder, name);

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Fact]
    public async Task Reports_the_stale_job_of_a_changed_line_and_prune_deletes_it()
    {
        WriteCrontab(Line("old") + Line("same"));
        await ImportSuccessfullyAsync($"{PathOf()} --tag host=db1");
        var old = await GetJobNameAsync("old");
        WriteCrontab(Line("new") + Line("same"));

        var plain = await ImportSuccessfullyAsync($"{PathOf()} --tag host=db1");
        Assert.Contains($"their lines were removed or changed: {old}. Use --prune", plain.Error);
        Assert.EndsWith(
            $"\nwould delete {old}\n",
            (await ImportSuccessfullyAsync($"{PathOf()} --prune --dry-run")).Out
        );
        Assert.Equal(2, (await ImportAsync($"{PathOf()} --prune")).ExitCode);
        Assert.Equal("new old same", await GetCommandsAsync());

        Assert.Equal(
            $"deleted {old}\n0 created, 0 updated, 2 unchanged, 1 deleted\n",
            (await ImportSuccessfullyAsync($"{PathOf()} --prune --yes")).Out
        );
        Assert.Equal("new same", await GetCommandsAsync());
        Assert.All(await GetJobsAsync(), job =>
            Assert.Equal("""{"tags":{"host":"db1"}}""", job.GetProperty("target").GetRawText())
        );
        await cluster.SendAsAdminAsync($"POST /api/jobs/{old}/restore");
    }

    [Fact]
    public async Task A_job_with_a_legacy_generated_name_is_neither_duplicated_nor_pruned()
    {
        var old = $"0 0 29 2 * /bin/bash -l -c 'rake db:clean' {uniqueWord} old\n";
        var added = $"0 0 29 2 * /bin/bash -l -c 'rake mail:send' {uniqueWord} new\n";
        var former = Dcron.Core.Crontabs.CrontabReader.Read(old, new()).Jobs[0].LegacyName!.Value.Value;
        WriteCrontab($"# dcron: name={former}\n{old}");
        await ImportSuccessfullyAsync(PathOf());
        WriteCrontab(old + added);

        Assert.DoesNotContain("would delete", (await ImportSuccessfullyAsync($"{PathOf()} --prune --dry-run")).Out);
        Assert.Equal(
            "1 created, 0 updated, 1 unchanged, 0 deleted\n",
            (await ImportSuccessfullyAsync($"{PathOf()} --prune --yes")).Out
        );

        Assert.StartsWith("bash-", await GetJobNameAsync("old"));
        Assert.StartsWith("rake-mail-send-", await GetJobNameAsync("new"));
    }

    [Fact]
    public async Task Edits_and_the_pause_survive_an_import_from_the_command_line_and_the_web_UI()
    {
        WriteCrontab("GONE=1\n" + NamedLine("first"));
        await ImportSuccessfullyAsync(PathOf());
        await EditAsync(uniqueWord, uniqueWord, job =>
        {
            (job["timeout"], job["retry"], job["target"]) = (
                "10m",
                JsonNode.Parse("""{"attempts":3}"""),
                JsonNode.Parse("""{"tags":{"host":"db1"}}""")
            );
            job["labels"]!["team"] = uniqueWord;
            job["work"]!["environment"]!["MINE"] = "2";
        });
        await cluster.SendAsAdminAsync($"POST /api/jobs/{uniqueWord}/pause");
        Assert.Equal("0 created, 0 updated, 1 unchanged\n", (await ImportSuccessfullyAsync(PathOf())).Out);

        WriteCrontab(NamedLine("second"));
        await ImportSuccessfullyAsync(PathOf());
        await AssertKeptAsync("second");

        var lines = CrontabReader.Read(NamedLine("third"), new CrontabOptions()).Jobs;
        var page = Interfaces.InPage<JobService>((jobs, _) => Interfaces.GetRejectionsAsync(jobs.ImportAll(lines)));
        Assert.Equal(
            "",
            await page.SendAsync(
                cluster,
                await cluster.CreateTokenAsync(uniqueWord, Role.Editor),
                JobId.Parse(uniqueWord)
            )
        );
        await AssertKeptAsync("third");

        async Task AssertKeptAsync(string command)
        {
            var job = JsonNode.Parse((await cluster.SendAsAdminAsync($"GET /api/jobs/{uniqueWord}")).GetRawText())!;
            Assert.Equal(
                $$"""echo {{uniqueWord}} {{command}}|10m|3|db1|{{uniqueWord}}|paused|{"MINE":"2"}""",
                string.Join(
                    '|',
                    job["work"]!["command"],
                    job["timeout"],
                    job["retry"]!["attempts"],
                    job["target"]!["tags"]!["host"],
                    job["labels"]!["team"],
                    job["state"],
                    job["work"]!["environment"]!.ToJsonString()
                )
            );
            Assert.StartsWith("web1:", (string?)job["labels"]!["crontab-source"]);
        }
    }

    [Fact]
    public async Task An_empty_file_prunes_only_the_jobs_of_its_machine_user_and_prefix()
    {
        (string Command, string Options, string Host)[] imports =
        [
            ("mine", "", "web1"),
            ("machine", "", "web10"),
            ("prefix", " --prefix p-", "web1"),
            ("user", " --user joe", "web1"),
        ];
        foreach (var (command, options, host) in imports)
        {
            WriteCrontab(Line(command));
            await ImportSuccessfullyAsync(PathOf() + options, host);
        }

        WriteCrontab(Line("neighbour"), "crontab2");
        await ImportSuccessfullyAsync(PathOf("crontab2"));
        await ImportSuccessfullyAsync("-", input: Line("stdin"));
        await EditAsync(await GetJobNameAsync("mine"), $"{uniqueWord}-copy", job =>
            job["work"]!["command"] = $"echo {uniqueWord} copy"
        );
        WriteCrontab("");

        Assert.Equal(2, (await ImportAsync(PathOf())).ExitCode);
        await ImportSuccessfullyAsync($"{PathOf()} --prune --yes");

        Assert.Equal("copy machine neighbour prefix stdin user", await GetCommandsAsync());
    }

    [Fact]
    public async Task A_directory_prunes_the_jobs_of_removed_files_and_keeps_a_line_that_moved()
    {
        WriteCrontab(Line("removed") + Line("moved"), "a");
        WriteCrontab(Line("explicit"), "c.cron");
        await ImportSuccessfullyAsync($"{PathOf("a")} {PathOf("c.cron")}");
        File.Delete(PathOf("a"));
        WriteCrontab(Line("moved"), "b");

        var report = JsonElement.Parse((await ImportSuccessfullyAsync($"{folder} --prune --yes -o json")).Out);

        Assert.Equal((0, 1), (report.GetProperty("created").GetInt32(), report.GetProperty("deleted").GetInt32()));
        Assert.Equal("explicit moved", await GetCommandsAsync());
        WriteCrontab("", "b");
        await ImportSuccessfullyAsync($"{PathOf("b")} --prune --yes");
        Assert.Equal("explicit", await GetCommandsAsync());
    }

    [Fact]
    public async Task A_line_with_an_error_prevents_pruning()
    {
        await ImportSuccessfullyAsync($"- --source {uniqueWord}", input: Line("broken") + Line("good"));

        var run = await ImportSuccessfullyAsync(
            $"- --source {uniqueWord} --prune --yes --keep-going",
            input: "6" + Line("broken") + Line("good")
        );

        Assert.Contains("Nothing is pruned", run.Error);
        Assert.Equal("broken good", await GetCommandsAsync());
    }

    [Fact]
    public async Task A_job_without_a_recorded_source_is_pruned_only_after_an_import_has_claimed_it()
    {
        // A job without a source, as imported by release 0.2.0 or created manually.
        await cluster.SendAsAdminAsync(
            $"PUT /api/jobs/{uniqueWord}",
            Dcron.Core.Documents.JobDocument.ToJson(CrontabReader.Read(NamedLine("old"), new()).Jobs[0].Definition)
        );

        var run = await ImportSuccessfullyAsync($"- --source {uniqueWord}", input: NamedLine("old"));
        Assert.Equal("0 created, 0 updated, 1 unchanged\n", run.Out);
        Assert.Contains($"no recorded source, so --prune never deletes them: {uniqueWord}.", run.Error);
        await ImportSuccessfullyAsync($"- --source {uniqueWord} --prune --yes");
        Assert.Equal("old", await GetCommandsAsync());

        await ImportSuccessfullyAsync($"- --source {uniqueWord} --adopt", input: NamedLine("old"));
        await ImportSuccessfullyAsync($"- --source {uniqueWord} --prune --yes");
        Assert.Equal("", await GetCommandsAsync());
    }

    [Fact]
    public async Task A_second_machine_with_the_same_line_can_neither_retarget_nor_prune_the_job()
    {
        WriteCrontab(Line("shared"));
        await ImportSuccessfullyAsync($"{PathOf()} --tag host=web1");

        Assert.Contains("These jobs are shared with web1:", (await ImportSuccessfullyAsync(PathOf(), "web2")).Error);
        var retarget = await ImportAsync($"{PathOf()} --tag host=web2", "web2");
        WriteCrontab("");
        await ImportSuccessfullyAsync($"{PathOf()} --prune --yes", "web2");

        Assert.Equal(1, retarget.ExitCode);
        Assert.Contains("--tag would change the target of a job from web1:", retarget.Error);
        Assert.Equal(
            """{"tags":{"host":"web1"}}""",
            Assert.Single(await GetJobsAsync()).GetProperty("target").GetRawText()
        );
    }

    [Fact]
    public async Task A_second_machine_cannot_retarget_a_job_without_a_source()
    {
        await ImportSuccessfullyAsync("- --tag host=web1", input: Line("shared"));

        var retarget = await ImportAsync("- --tag host=web2", "web2", Line("shared"));

        Assert.Equal(1, retarget.ExitCode);
        Assert.Equal(
            """{"tags":{"host":"web1"}}""",
            Assert.Single(await GetJobsAsync()).GetProperty("target").GetRawText()
        );
    }

    [Fact]
    public async Task A_limited_token_imports_and_prunes_only_within_its_labels()
    {
        var token = await cluster.CreateTokenAsync(uniqueWord, Role.Editor, team: uniqueWord);
        await ImportSuccessfullyAsync($"- --source {uniqueWord}", input: Line("others"));
        await ImportSuccessfullyAsync($"- --source {uniqueWord}", input: Line("own"), token: token);
        Assert.Equal("others own", await GetCommandsAsync());

        var taken = await ImportAsync($"- --source {uniqueWord} --prune --yes", input: Line("others"), token: token);
        Assert.Equal(1, taken.ExitCode);
        Assert.Contains("Nothing was pruned, because a job was rejected.", taken.Error);
        Assert.Equal("others own", await GetCommandsAsync());

        await ImportSuccessfullyAsync($"- --source {uniqueWord} --prune --yes", token: token);
        Assert.Equal("others", await GetCommandsAsync());
    }

    [Fact]
    public async Task Import_is_refused_for_a_token_that_can_read_only_masked_job_values()
    {
        await ImportSuccessfullyAsync($"- --source {uniqueWord}", input: "KEY=value\n" + Line("kept"));
        var token = await cluster.CreateTokenAsync(uniqueWord, Role.Operator);

        var run = await ImportAsync($"- --source {uniqueWord} --prune --dry-run", token: token);

        Assert.Equal(1, run.ExitCode);
        Assert.Contains("masked for this token", run.Error);
    }

    private string Line(string command) => $"0 0 29 2 * echo {uniqueWord} {command}\n";

    private string NamedLine(string command) => $"# dcron: name={uniqueWord}\n{Line(command)}";

    private void WriteCrontab(string text, string name = "crontab") => File.WriteAllText(PathOf(name), text);

    private Task<CliRun> ImportAsync(string arguments, string host = "web1", string input = "", string? token = null) =>
        CliRun.RunAsync(["crontab", "import", .. arguments.Split(' ')], input, cluster.Endpoint, terminal =>
            CliRun.WithVariables(("DCRON_TOKEN", token ?? cluster.AdminToken))(terminal) with
            {
                GetHostName = () => host,
            }
        );

    private async Task<CliRun> ImportSuccessfullyAsync(
        string arguments,
        string host = "web1",
        string input = "",
        string? token = null
    )
    {
        var run = await ImportAsync(arguments, host, input, token);
        Assert.True(run.ExitCode == 0, $"{arguments}: {run.ExitCode} {run.Error}");
        return run;
    }

    private async Task EditAsync(string name, string saveAs, Action<JsonNode> edit)
    {
        var job = JsonNode.Parse(
            Dcron.Cli.Jobs.JobShow.ExtractDocument(await cluster.SendAsAdminAsync($"GET /api/jobs/{name}")).GetRawText()
        )!;
        job["name"] = saveAs;
        edit(job);
        await cluster.SendAsAdminAsync($"PUT /api/jobs/{saveAs}", job.ToJsonString());
    }

    private async Task<List<JsonElement>> GetJobsAsync() =>
        [.. (await cluster.SendAsAdminAsync($"GET /api/jobs?q={uniqueWord}")).GetProperty("items").EnumerateArray()];

    private async Task<string> GetCommandsAsync() =>
        string.Join(' ', (await GetJobsAsync()).Select(CommandOf).Order(StringComparer.Ordinal));

    private async Task<string> GetJobNameAsync(string command) =>
        (await GetJobsAsync()).Single(job => CommandOf(job) == command).GetProperty("name").GetString()!;

    private static string CommandOf(JsonElement job) =>
        job.GetProperty("work").GetProperty("command").GetString()!.Split(' ')[^1];
}
