using Dcron.Testing.Processes;
using static Dcron.SystemTests.Manual.Transcript;

namespace Dcron.SystemTests.Manual;

/// <summary>Runs the commands of the Start pages unmodified, with the real programs, and compares their output with
/// what the pages show.</summary>
public sealed class StartPagesSpec
{
    private const string FirstJob = "docs/start/first-job.md";
    private const string FirstCluster = "docs/start/first-cluster.md";
    private const string FromCron = "docs/start/migrate-from-cron.md";
    private const string FromDkron = "docs/start/migrate-from-dkron.md";

    // DebSpec and ImageSpec run this page's commands with the real packages.
    private const string Installation = "docs/start/installation.md";

    private const string StepSeparator = "--- next step ---";

    private const string CreateCrontab = """
        cat > ~/crontab <<'END'
        MAILTO=ops@example.org
        # dcron: name=disk-space
        */5 * * * * df -h /
        30 4 * * MON-FRI /usr/local/bin/backup.sh
        END
        """;

    // The /v1 API of a second node simulates Dkron.
    private const string StartDkron = """
        dcrond --data-dir ~/dkron --set dcron.http.host=127.0.0.2 --set dcron.http.public-url=http://dkron:8080 \
          --set akka.remote.dot-netty.tcp.port=4054 > dkron.log 2>&1 &
        """;

    private const string CreateDkronJobs = """
        until curl -fs http://dkron:8080/v1/isleader; do sleep 0.2; done
        work='"executor": "shell", "executor_config": {"command": "echo done"}'
        curl -fsS http://dkron:8080/v1/jobs -d '{"name": "backup", "schedule": "0 0 3 * * *", '"$work}"
        curl -fsS http://dkron:8080/v1/jobs -d '{"name": "report", "schedule": "@manually", "parent_job": "backup", '"$work}"
        """;

    // Published programs are precompiled, so they start faster.
    private static string Cli =>
        Path.Combine(
            Environment.GetEnvironmentVariable("DCRON_PUBLISHED") is { Length: > 0 } published
                ? Path.Combine(published, "dcron")
                : AppContext.BaseDirectory,
            "dcron.dll"
        );

    [Fact]
    public void Every_code_block_is_run_or_marked_as_untestable()
    {
        string[] tutorials = [FirstJob, FirstCluster, FromCron, FromDkron];
        string[] pages = [.. tutorials, Installation, "docs/start/concepts.md"];

        Assert.Equal(
            pages.Order(StringComparer.Ordinal),
            Page.Files("docs/start", "*.md").Order(StringComparer.Ordinal)
        );
        Assert.All(tutorials, page => Assert.NotEmpty(ReadSteps(page)));
    }

    [Theory]
    [InlineData("```\ndcron job list\n```\n")]
    [InlineData("```bash\ndcron job list\n```\n")]
    [InlineData("```console\ndcron job list\n```\n")]
    [InlineData("1. List the jobs:\n\n   ```sh\n   dcron job list\n   ```\n")]
    public void A_code_block_that_is_neither_runnable_nor_marked_is_rejected(string text) =>
        Assert.NotNull(Record.Exception(() => ParseSteps(new Page("page.md", text))));

    [Fact]
    public void Output_comparison_ignores_times_and_standby_names_but_not_words()
    {
        var step = new Step(
            "page.md",
            "dcron cluster status",
            ["scheduler  n2, term 2 since 2026-12-26T12:00:21.146Z"]
        );

        Assert.Empty(step.MissingFrom("nodes 2 of 2 up\nscheduler n3, term 3 since 2027-01-02T03:04:05Z\n"));
        Assert.Equal(step.Shown, step.MissingFrom("scheduler  n1, term 2 since 2026-12-26T12:00:21.146Z\n"));
    }

    /// <summary>Uses one session, because the other pages need the node that the first page starts.</summary>
    [Fact]
    public Task The_first_job_tutorial_and_the_cron_and_Dkron_migrations_produce_the_documented_output()
    {
        var readme = Page.Load("README.md");
        var ofReadme = readme
            .Blocks.Where(block => block.Language == "console")
            .SelectMany(block => ParseSteps(readme, block.Language, block.Text))
            .ToList();
        Assert.NotEmpty(ofReadme);

        return RunAsync([
            Setup(StartDkron),
            .. ReadSteps(FirstJob),
            .. ofReadme,
            Setup(CreateCrontab),
            .. ReadSteps(FromCron),
            Setup("cmp ~/crontab crontab.saved"),
            Setup(CreateDkronJobs),
            .. ReadSteps(FromDkron),
            Setup("""curl -fsS http://dkron:8080/v1/jobs/backup | grep '"disabled":true'"""),
        ]);
    }

    [Fact]
    public Task The_first_cluster_tutorial_fails_over_with_the_documented_output() =>
        RunAsync([
            Setup("etcd --version"),
            .. ReadSteps(FirstCluster),
            Setup(
                "kill $(cat artifacts/cluster/script.pid); while grep -Eqsx 'etcd|dotnet' /proc/[0-9]*/comm; do sleep 1; done"
            ),
        ]);

    private static IReadOnlyList<Step> ReadSteps(string page) => ParseSteps(Page.Load(page));

    private static Step Setup(string commands) => new(nameof(StartPagesSpec), commands, []);

    private static async Task RunAsync(IReadOnlyList<Step> steps)
    {
        Assert.SkipUnless(
            OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess,
            "The pages run in namespaces, which needs root on Linux."
        );
        var home = Directory.CreateTempSubdirectory("dcron-start-").FullName;
        try
        {
            // "bash -e" alone would miss a failure on the left of "&&".
            var script = Path.Combine(home, "steps.sh");
            await File.WriteAllLinesAsync(
                script,
                steps.Select(step => $"{step.Commands}\ntest $? = 0\necho '{StepSeparator}'")
            );
            var machine = Repository.PathOf("tests/Dcron.System.Tests/Manual/tutorial-machine.sh");
            var ended = await new Command("bash", machine, TestNode.Program, Cli, script) { Folder = home }.RunAsync();

            var outputs = ended.CombinedOutput.Split(StepSeparator + "\n");
            var session = string.Concat(steps.Zip(outputs, (step, output) => $"$ {step.Commands}\n{output}"));
            TestContext.Current.TestOutputHelper?.WriteLine(session);
            Assert.True(
                ended.ExitCode == 0 && outputs.Length == steps.Count + 1,
                $"The last of these steps ended with {ended.ExitCode}:\n{session}"
            );
            Page.AssertNone(
                from each in steps.Zip(outputs, (step, output) => (Step: step, Output: output))
                from line in each.Step.MissingFrom(each.Output)
                select $"{each.Step.Page} shows '{line}', but '{each.Step.Commands}' printed:\n{each.Output}"
            );
        }
        catch
        {
            foreach (var log in Directory.EnumerateFiles(home, "*.log", SearchOption.AllDirectories))
                TestContext.Current.TestOutputHelper?.WriteLine($"{log}:\n{await File.ReadAllTextAsync(log)}");
            throw;
        }
        finally
        {
            await Folders.DeleteAsync(home);
        }
    }
}
