namespace Dcron.SystemTests.Packages.Windows;

public sealed partial class WindowsSpec
{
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
}
