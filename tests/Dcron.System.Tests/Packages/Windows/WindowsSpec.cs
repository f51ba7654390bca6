using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Dcron.Core.Crontabs;
using Dcron.Core.Documents;
using Xunit.Sdk;
using Xunit.v3;

namespace Dcron.SystemTests.Packages.Windows;

/// <summary>Tests the win-x64 programs under Wine. All tests share one node, because it is slow to start
/// there.</summary>
[TestMethodOrderer<ShutdownTestLastOrderer>]
public sealed class WindowsSpec : IClassFixture<WindowsNode>
{
    private readonly WindowsNode node;
    private readonly WindowsServiceSteps steps;

    public WindowsSpec(WindowsNode node)
    {
        Assert.SkipUnless(Wine.CanRun, "wine runs programs for x64 on Linux for x64");
        this.node = node;
        steps = new WindowsServiceSteps(node);
    }

    [Fact]
    public async Task Uses_the_configured_data_directory_and_serves_UI_files()
    {
        Assert.Contains(@"C:\\Büro Nord\\Daten für Dcron", node.ConsoleProcess!.CombinedOutput);
        Assert.Contains(":root", await node.Api.SendAsync(HttpMethod.Get, "/ui.css"));
    }

    [Theory]
    [InlineData("Europe/Berlin", "2027-03-27T11:00:00Z", "2027-03-28T10:00:00Z")]
    [InlineData("Asia/Kathmandu", "2027-03-27T06:15:00Z", "2027-03-28T06:15:00Z")]
    [InlineData("Antarctica/Troll", "2027-03-27T12:00:00Z", "2027-03-28T10:00:00Z")]
    public async Task Supports_IANA_time_zones(string zone, string first, string second)
    {
        var due = await node.Api.GetAsync(
            $"/api/schedule/preview?schedule=0+12+*+*+*&timezone={zone}&from=2027-03-27T00:00:00Z"
        );

        Assert.Matches($"{first}.*{second}", due["items"]!.ToJsonString());
    }

    [Fact]
    public async Task Run_report_uses_the_day_boundaries_of_the_time_zone()
    {
        var day = await node.Api.GetAsync("/api/night?when=2025-03-30&timezone=Europe/Berlin");

        Assert.Equal(("2025-03-29T23:00:00Z", "2025-03-30T22:00:00Z"), ((string?)day["from"], (string?)day["to"]));
    }

    [Theory]
    [InlineData("hello", @"Hello from Dcron: execution \S+ on \S+, due 20")]
    [InlineData("clock", @"\d:\d\d")]
    [InlineData("version", "Windows")]
    [InlineData("broken", "Out of coffee")]
    public async Task Runs_the_jobs_of_the_example_Windows_crontab(string name, string output)
    {
        var examples = CrontabReader.Read(
            File.ReadAllText(Repository.PathOf("docs/examples/windows.crontab")),
            new CrontabOptions()
        );
        var job = examples.Jobs.Single(line => line.Definition.Name.Value == name).Definition;

        var id = await node.StartJobAsync(JsonNode.Parse(JobDocument.ToJson(job))!["work"]!);

        Assert.Empty(examples.Notes);
        await Until.SeenAsync(
            "its output",
            () => node.Api.SendAsync(HttpMethod.Get, $"/api/executions/{id}/output"),
            text => IsMatch(text, output)
        );

        static bool IsMatch(string text, string pattern) =>
            Regex.IsMatch(text, pattern, RegexOptions.None, Timeout.InfiniteTimeSpan);
    }

    [Fact]
    public async Task CLI_imports_a_crontab_in_the_local_zone_then_edits_and_runs_the_job()
    {
        // Write the file in UTF-16, as the > operator of Windows PowerShell does.
        File.WriteAllText(node.Wine.PathOf($@"{Wine.Home}\crontab.txt"), "0 3 1 1 * echo Grüße\r\n", Encoding.Unicode);
        await node.CliCommand("crontab", "import", @".\crontab.txt").OutputAsync();
        var job = (await node.Api.GetAsync("/api/jobs"))["items"]!
            .AsArray()
            .Single(job => (string?)job!["schedule"] == "0 3 1 1 *")!;
        var name = (string)job["name"]!;
        Assert.Equal("America/New_York", (string?)job["timezone"]);

        node.Write("my editor.cmd", "@echo description: edited>>%1\n");
        var edit = node.CliCommand("job", "edit", name);
        edit.Variables["VISUAL"] = "\"my editor.cmd\"";
        await edit.OutputAsync();

        Assert.Equal("edited", (string?)(await node.Api.GetAsync($"/api/jobs/{name}"))["description"]);
        Assert.Contains("Grüße", await node.CliCommand("job", "run", name, "--follow").OutputAsync());
    }

    [Fact]
    public async Task Passes_a_command_to_cmd_verbatim_and_keeps_output_order()
    {
        var work = new
        {
            command = "echo \"a & b\"& echo %who% 1>&2 & echo %DCRON_TRIGGER%\n",
            environment = new { WHO = "Jürgen" },
        };

        Assert.Equal(["\"a & b\"", "Jürgen", "manual"], await node.RunAndReadLinesAsync(work));
    }

    [Fact]
    public async Task Feeds_stdin_and_marks_stderr_lines()
    {
        var work = new
        {
            command = "find \"pay\" & echo late 1>&2",
            shell = "CMD.EXE",
            stdin = "rent\r\npayroll\r\n",
            markStderr = true,
        };

        Assert.Equal(["payroll", "stderr: late"], (await node.RunAndReadLinesAsync(work)).Order());
    }

    [Theory]
    [InlineData(3010, "exit code 3010")]
    [InlineData(-1073741819, "exit code -1073741819 (0xC0000005)")]
    public async Task Reports_32_bit_exit_codes(int code, string reason) =>
        Assert.Equal(new Attempt("Failed", code, reason), await node.RunAsync(new { command = $"exit {code}" }));

    [Fact]
    public async Task Runs_a_script_in_PowerShell()
    {
        var environment = PowerShell.Install(node.Wine, @"C:\PowerShell 7");
        const string command = """
            $sum = 0; foreach ($n in 1..4) { $sum += $n }
            "Grüße: $sum, $IsWindows, $env:DCRON_TRIGGER, C:\"
            exit 7
            """;

        var attempt = await node.RunAsync(
            new
            {
                shell = "pwsh",
                command,
                environment,
            }
        );

        Assert.Equal(new Attempt("Failed", 7, "exit code 7", "Grüße: 10, True, manual, C:\\\r\n"), attempt);
    }

    [Fact]
    public async Task Finds_a_batch_file_in_the_working_directory_and_passes_arguments_literally()
    {
        node.Write(@"Lohn und Gehalt\pay.cmd", "@cd\n@echo %1\n@echo %2\n");
        var work = new
        {
            arguments = new[] { @".\pay", "/all", "R&D" },
            workingDirectory = "C:/Büro Nord/Lohn und Gehalt",
        };

        Assert.Equal([@"C:\Büro Nord\Lohn und Gehalt", "/all", "\"R&D\""], await node.RunAndReadLinesAsync(work));
    }

    [Fact]
    public async Task Expands_a_tilde_in_the_working_directory_and_copies_output_to_a_file()
    {
        var job = new { copyOutput = new[] { new { to = "file", folder = @"C:\Job logs" } } };

        await node.RunAndReadLinesAsync(new { command = "cd", workingDirectory = @"~\AppData" }, job);

        Assert.Matches(
            @"^C:\\users\\.+\\AppData",
            File.ReadAllText(Assert.Single(Directory.GetFiles(node.Wine.PathOf(@"C:\Job logs"))))
        );
    }

    [Fact]
    public async Task Reports_why_invalid_or_unsupported_work_does_not_start()
    {
        node.Write("plain.bat", "@echo %1");
        (object Work, string Why)[] all =
        [
            (new { command = "echo one\necho two" }, "only the first line"),
            (new { arguments = new[] { @".\plain.bat", "100%" } }, "a batch file cannot be given"),
            (new { arguments = new[] { "no-such-program" } }, "'no-such-program' was not found"),
            (new { command = "cd", workingDirectory = @"C:\nowhere" }, @"'C:\nowhere' does not exist"),
            (new { command = "cd", user = "alice" }, "cannot run as another user"),
            (new { command = "cd", memoryLimit = "1GiB" }, "cannot limit memory"),
        ];

        foreach (var (work, why) in all)
            Assert.Contains(why, (await node.RunAsync(work)).Reason);
    }

    [Fact]
    public async Task Timeout_kills_the_whole_process_tree_including_orphans()
    {
        var seconds = 1;

        // On a busy machine the timeout may expire before the tree exists, so retry with a longer one.
        var attempt = await Until.SeenAsync(
            "a tree",
            () => node.RunAsync(new { command = "tree.cmd never" }, new { timeout = $"{seconds *= 2}s" }),
            seen => seen.Output.Contains("grown")
        );

        Assert.Equal("TimedOut", attempt.Outcome);
        await node.UntilWaitingAsync("never", 0);
    }

    [Fact]
    public async Task Attempt_ends_with_its_main_process_and_leaves_background_processes_running()
    {
        node.Write("behind.cmd", $"@{WindowsNode.WaitCommand("later")}\n@echo unheard\n@mkdir lived\n");

        Assert.Equal(
            ["left"],
            await node.RunAndReadLinesAsync(new { command = "start /b cmd /c behind.cmd & echo left" })
        );

        await node.UntilWaitingAsync("later", 1);
        await node.OpenGateAsync("later");
        await Until.TrueAsync("its work", () =>
            Task.FromResult(Directory.Exists(node.Wine.PathOf($@"{Wine.Home}\lived")))
        );
    }

    [Fact]
    public async Task Keeps_the_output_of_simultaneous_commands_separate()
    {
        var all = await Task.WhenAll(
            Enumerable.Range(0, 8).Select(n => node.RunAndReadLinesAsync(new { command = $"echo number {n}" }))
        );

        Assert.All(all, (lines, n) => Assert.Equal([$"number {n}"], lines));
    }

    [Fact]
    public async Task Runs_HTTP_jobs()
    {
        var answered = await node.RunAsync(new { kind = "http", url = $"{node.Api.Url}/health/live" });
        var missing = await node.RunAsync(new { kind = "http", url = $"{node.Api.Url}/api/jobs/none" });

        Assert.Equal(
            ("Succeeded", 200, "Failed", 404),
            (answered.Outcome, answered.ExitCode, missing.Outcome, missing.ExitCode)
        );
    }

    [Fact]
    public async Task Refuses_to_install_a_service_without_authentication_by_default()
    {
        await steps.AssertServiceCommandAsync(78, "Run 'dcrond init'", "install", "--service-name", "open");
        await steps.AssertServiceCommandAsync(
            69,
            "The service open does not exist",
            "status",
            "--service-name",
            "open"
        );
    }

    [Fact]
    public async Task Reports_why_a_service_does_not_start()
    {
        string[] second = ["--service-name", "second"];
        node.Write("second.conf", "include \"node.conf\"");
        await steps.AssertServiceCommandAsync(0, "is installed", ["install", .. second, "--config", "second.conf"]);

        node.Write("second.conf", "dcron.http.prot = 1");
        await steps.AssertServiceCommandAsync(78, "dcron.http.prot", ["start", .. second]);
        await Until.SeenAsync(
            "it to give up",
            () => node.Wine.CreateCommand("sc", "query", "second").OutputAsync(),
            said => said.Contains("STOPPED")
        );
        await Until.TrueAsync("its process to end", () =>
            Task.FromResult(node.Wine.FindProcesses("second.conf") is [])
        );

        node.Write("second.conf", "include \"node.conf\"");
        await steps.AssertServiceCommandAsync(75, $"{node.Api.Port} is in use", ["start", .. second]);
    }

    [Fact]
    public async Task Survives_a_crash_and_drains_on_Ctrl_C_and_service_stop()
    {
        await node.Api.SendAsync(
            HttpMethod.Put,
            "/api/jobs/tick",
            """{"schedule": "*/2 * * * * *", "timezone": "Europe/Berlin", "work": {"kind": "noop"}}"""
        );
        var orphan = await steps.CrashDuringJobAsync();

        await node.StartInConsoleAsync();
        await node.UntilWaitingAsync("orphan", 0);
        Assert.NotEqual("Succeeded", (await node.WaitForResultAsync(orphan)).Outcome);
        await steps.AssertCtrlCDrainsAsync();

        await steps.AssertServiceCommandAsync(0, "is installed", ["install", .. node.Options]);
        await steps.AssertServiceCommandAsync(0, "is running.", "start");
        await node.Api.UntilReadyAsync();
        var before = TimeProvider.System.GetUtcNow();
        await Until.SeenAsync("the job of the first life to fire", steps.GetLastTickAsync, tick => tick > before);
        await steps.AssertServiceStopDrainsAsync();

        await steps.AssertServiceCommandAsync(0, "was removed", "uninstall");
        await Until.SeenAsync(
            "it to be gone",
            () => node.Wine.Dcrond("service", "status").RunAsync(),
            ended => ended.CombinedOutput.Contains("does not exist")
        );
    }

    /// <summary>Runs the crash and stop test last, because it leaves no running node.</summary>
    public sealed class ShutdownTestLastOrderer : ITestMethodOrderer
    {
        public IReadOnlyCollection<T?> OrderTestMethods<T>(IReadOnlyCollection<T?> testMethods)
            where T : notnull, ITestMethod =>
            [
                .. testMethods.OrderBy(method =>
                    method?.MethodName == nameof(Survives_a_crash_and_drains_on_Ctrl_C_and_service_stop)
                ),
            ];
    }
}
