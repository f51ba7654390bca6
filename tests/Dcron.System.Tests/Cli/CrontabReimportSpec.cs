using System.Text.Json;
using System.Text.Json.Nodes;
using Dcron.Application.Jobs;
using Dcron.Core.Crontabs;
using Dcron.Core.Identity;
using Dcron.Core.Primitives;
using Dcron.SystemTests.Access;
using Dcron.SystemTests.Application;

namespace Dcron.SystemTests.Cli;

/// <summary>Tests repeated imports of a changing crontab into real nodes. Each test puts a unique word in its commands and names.</summary>
[Collection(AskingCollection.Name)]
public sealed class CrontabReimportSpec(AskingCluster cluster) : IDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("dcron-reimport-").FullName;
    private readonly string word = $"w{Guid.NewGuid():N}"[..12];

    private string PathOf(string name = "crontab") => Path.Combine(folder, name);

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Fact]
    public async Task Reports_the_stale_job_of_a_changed_line_and_prune_deletes_it()
    {
        Write(Line("old") + Line("same"));
        await DoAsync($"{PathOf()} --tag host=db1");
        var old = await NameAsync("old");
        Write(Line("new") + Line("same"));

        var plain = await DoAsync($"{PathOf()} --tag host=db1");
        Assert.Contains($"their lines were removed or changed: {old}. Use --prune", plain.Error);
        Assert.EndsWith($"\nwould delete {old}\n", (await DoAsync($"{PathOf()} --prune --dry-run")).Out);
        Assert.Equal(2, (await ImportAsync($"{PathOf()} --prune")).ExitCode);
        Assert.Equal("new old same", await CommandsAsync());

        Assert.Equal($"deleted {old}\n0 created, 0 updated, 2 unchanged, 1 deleted\n", (await DoAsync($"{PathOf()} --prune --yes")).Out);
        Assert.Equal("new same", await CommandsAsync());
        Assert.All(await JobsAsync(), job => Assert.Equal("""{"tags":{"host":"db1"}}""", job.GetProperty("target").GetRawText()));
        await cluster.DoAsync($"POST /api/jobs/{old}/restore");
    }

    [Fact]
    public async Task A_job_with_a_legacy_generated_name_is_neither_duplicated_nor_pruned()
    {
        var (old, added) = ($"0 0 29 2 * /bin/bash -l -c 'rake db:clean' {word} old\n", $"0 0 29 2 * /bin/bash -l -c 'rake mail:send' {word} new\n");
        var former = Dcron.Core.Crontabs.CrontabReader.Read(old, new()).Jobs[0].FormerName!.Value.Value;
        Write($"# dcron: name={former}\n{old}");
        await DoAsync(PathOf());
        Write(old + added);

        Assert.DoesNotContain("would delete", (await DoAsync($"{PathOf()} --prune --dry-run")).Out);
        Assert.Equal("1 created, 0 updated, 1 unchanged, 0 deleted\n", (await DoAsync($"{PathOf()} --prune --yes")).Out);

        Assert.StartsWith("bash-", await NameAsync("old"));
        Assert.StartsWith("rake-mail-send-", await NameAsync("new"));
    }

    [Fact]
    public async Task Edits_and_the_pause_survive_an_import_from_the_command_line_and_the_web_UI()
    {
        Write("GONE=1\n" + Named("first"));
        await DoAsync(PathOf());
        await EditAsync(word, word, job =>
        {
            (job["timeout"], job["retry"], job["target"]) = ("10m", JsonNode.Parse("""{"attempts":3}"""), JsonNode.Parse("""{"tags":{"host":"db1"}}"""));
            (job["labels"]!["team"], job["work"]!["environment"]!["MINE"]) = (word, "2");
        });
        await cluster.DoAsync($"POST /api/jobs/{word}/pause");
        Assert.Equal("0 created, 0 updated, 1 unchanged\n", (await DoAsync(PathOf())).Out);

        Write(Named("second"));
        await DoAsync(PathOf());
        await AssertKeptAsync("second");

        var lines = CrontabReader.Read(Named("third"), new CrontabOptions()).Jobs;
        var page = Interfaces.InPage<JobService>((jobs, _) => Interfaces.RefusalsAsync(jobs.ImportAll(lines)));
        Assert.Equal("", await page.SendAsync(cluster, await cluster.TokenAsync(word, Role.Editor), JobId.Of(word)));
        await AssertKeptAsync("third");

        async Task AssertKeptAsync(string command)
        {
            var job = JsonNode.Parse((await cluster.DoAsync($"GET /api/jobs/{word}")).GetRawText())!;
            Assert.Equal(
                $$"""echo {{word}} {{command}}|10m|3|db1|{{word}}|paused|{"MINE":"2"}""",
                string.Join('|', job["work"]!["command"], job["timeout"], job["retry"]!["attempts"], job["target"]!["tags"]!["host"], job["labels"]!["team"],
                    job["state"], job["work"]!["environment"]!.ToJsonString()));
            Assert.StartsWith("web1:", (string?)job["labels"]!["crontab-source"]);
        }
    }

    [Fact]
    public async Task An_empty_file_prunes_only_the_jobs_of_its_machine_user_and_prefix()
    {
        (string Command, string Options, string Host)[] imports =
            [("mine", "", "web1"), ("machine", "", "web10"), ("prefix", " --prefix p-", "web1"), ("user", " --user joe", "web1")];
        foreach (var (command, options, host) in imports)
        {
            Write(Line(command));
            await DoAsync(PathOf() + options, host);
        }

        Write(Line("neighbour"), "crontab2");
        await DoAsync(PathOf("crontab2"));
        await DoAsync("-", input: Line("stdin"));
        await EditAsync(await NameAsync("mine"), $"{word}-copy", job => job["work"]!["command"] = $"echo {word} copy");
        Write("");

        Assert.Equal(2, (await ImportAsync(PathOf())).ExitCode);
        await DoAsync($"{PathOf()} --prune --yes");

        Assert.Equal("copy machine neighbour prefix stdin user", await CommandsAsync());
    }

    [Fact]
    public async Task A_directory_prunes_the_jobs_of_removed_files_and_keeps_a_line_that_moved()
    {
        Write(Line("removed") + Line("moved"), "a");
        Write(Line("explicit"), "c.cron");
        await DoAsync($"{PathOf("a")} {PathOf("c.cron")}");
        File.Delete(PathOf("a"));
        Write(Line("moved"), "b");

        var report = JsonElement.Parse((await DoAsync($"{folder} --prune --yes -o json")).Out);

        Assert.Equal((0, 1), (report.GetProperty("created").GetInt32(), report.GetProperty("deleted").GetInt32()));
        Assert.Equal("explicit moved", await CommandsAsync());
        Write("", "b");
        await DoAsync($"{PathOf("b")} --prune --yes");
        Assert.Equal("explicit", await CommandsAsync());
    }

    [Fact]
    public async Task A_line_with_an_error_prevents_pruning()
    {
        await DoAsync($"- --source {word}", input: Line("broken") + Line("good"));

        var run = await DoAsync($"- --source {word} --prune --yes --keep-going", input: "6" + Line("broken") + Line("good"));

        Assert.Contains("Nothing is pruned", run.Error);
        Assert.Equal("broken good", await CommandsAsync());
    }

    [Fact]
    public async Task A_job_without_a_source_is_pruned_only_after_it_is_adopted()
    {
        // A job without a source, as imported by release 0.2.0 or created manually.
        await cluster.DoAsync($"PUT /api/jobs/{word}", Dcron.Core.Documents.JobDocument.ToJson(CrontabReader.Read(Named("old"), new()).Jobs[0].Definition));

        var run = await DoAsync($"- --source {word}", input: Named("old"));
        Assert.Equal("0 created, 0 updated, 1 unchanged\n", run.Out);
        Assert.Contains($"no recorded source, so --prune never deletes them: {word}.", run.Error);
        await DoAsync($"- --source {word} --prune --yes");
        Assert.Equal("old", await CommandsAsync());

        await DoAsync($"- --source {word} --adopt", input: Named("old"));
        await DoAsync($"- --source {word} --prune --yes");
        Assert.Equal("", await CommandsAsync());
    }

    [Fact]
    public async Task A_second_machine_with_the_same_line_can_neither_retarget_nor_prune_the_job()
    {
        Write(Line("shared"));
        await DoAsync($"{PathOf()} --tag host=web1");

        Assert.Contains("These jobs are shared with web1:", (await DoAsync(PathOf(), "web2")).Error);
        var retarget = await ImportAsync($"{PathOf()} --tag host=web2", "web2");
        Write("");
        await DoAsync($"{PathOf()} --prune --yes", "web2");

        Assert.Equal(1, retarget.ExitCode);
        Assert.Contains("--tag would change the target of a job from web1:", retarget.Error);
        Assert.Equal("""{"tags":{"host":"web1"}}""", Assert.Single(await JobsAsync()).GetProperty("target").GetRawText());
    }

    [Fact]
    public async Task A_second_machine_cannot_retarget_a_job_without_a_source()
    {
        await DoAsync("- --tag host=web1", input: Line("shared"));

        var retarget = await ImportAsync("- --tag host=web2", "web2", Line("shared"));

        Assert.Equal(1, retarget.ExitCode);
        Assert.Equal("""{"tags":{"host":"web1"}}""", Assert.Single(await JobsAsync()).GetProperty("target").GetRawText());
    }

    [Fact]
    public async Task A_limited_token_imports_and_prunes_only_within_its_labels()
    {
        var token = await cluster.TokenAsync(word, Role.Editor, team: word);
        await DoAsync($"- --source {word}", input: Line("others"));
        await DoAsync($"- --source {word}", input: Line("own"), token: token);
        Assert.Equal("others own", await CommandsAsync());

        var taken = await ImportAsync($"- --source {word} --prune --yes", input: Line("others"), token: token);
        Assert.Equal(1, taken.ExitCode);
        Assert.Contains("Nothing was pruned, because a job was rejected.", taken.Error);
        Assert.Equal("others own", await CommandsAsync());

        await DoAsync($"- --source {word} --prune --yes", token: token);
        Assert.Equal("others", await CommandsAsync());
    }

    [Fact]
    public async Task A_token_that_sees_masked_values_is_refused()
    {
        await DoAsync($"- --source {word}", input: "KEY=value\n" + Line("kept"));
        var token = await cluster.TokenAsync(word, Role.Operator);

        var run = await ImportAsync($"- --source {word} --prune --dry-run", token: token);

        Assert.Equal(1, run.ExitCode);
        Assert.Contains("masked for this token", run.Error);
    }

    private string Line(string command) => $"0 0 29 2 * echo {word} {command}\n";

    private string Named(string command) => $"# dcron: name={word}\n{Line(command)}";

    private void Write(string text, string name = "crontab") => File.WriteAllText(PathOf(name), text);

    private Task<CliRun> ImportAsync(string arguments, string host = "web1", string input = "", string? token = null) => CliRun.OfAsync(
        ["crontab", "import", .. arguments.Split(' ')], input, cluster.Endpoint,
        terminal => CliRun.With(("DCRON_TOKEN", token ?? cluster.Admin))(terminal) with { HostName = () => host });

    private async Task<CliRun> DoAsync(string arguments, string host = "web1", string input = "", string? token = null)
    {
        var run = await ImportAsync(arguments, host, input, token);
        Assert.True(run.ExitCode == 0, $"{arguments}: {run.ExitCode} {run.Error}");
        return run;
    }

    private async Task EditAsync(string name, string saveAs, Action<JsonNode> edit)
    {
        var job = JsonNode.Parse(Dcron.Cli.Jobs.JobShow.DocumentOf(await cluster.DoAsync($"GET /api/jobs/{name}")).GetRawText())!;
        job["name"] = saveAs;
        edit(job);
        await cluster.DoAsync($"PUT /api/jobs/{saveAs}", job.ToJsonString());
    }

    private async Task<List<JsonElement>> JobsAsync() => [.. (await cluster.DoAsync($"GET /api/jobs?q={word}")).GetProperty("items").EnumerateArray()];

    private async Task<string> CommandsAsync() => string.Join(' ', (await JobsAsync()).Select(CommandOf).Order(StringComparer.Ordinal));

    private async Task<string> NameAsync(string command) => (await JobsAsync()).Single(job => CommandOf(job) == command).GetProperty("name").GetString()!;

    private static string CommandOf(JsonElement job) => job.GetProperty("work").GetProperty("command").GetString()!.Split(' ')[^1];
}
