using System.Runtime.Versioning;
using Akka.Event;
using Dcron.Actors.Executor;
using Dcron.Actors.Executor.Copies;
using Dcron.Core.Primitives;
using Dcron.Core.Work;
using Dcron.Runners.Attempts;
using Dcron.Runners.Output;
using Dcron.Runners.Platform;
using Dcron.Runners.Shell;
using Dcron.Runners.Shell.Shim;
using Dcron.Runners.Tests.Http;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Runners.Tests.Output;

[UnsupportedOSPlatform("windows")]
public sealed class OutputFileSpec : IDisposable
{
    private const string NotCopied = "\n[not copied to a file in ";

    private static readonly string Numbers = string.Concat(
        Enumerable.Range(1, 200_000).Select(number => $"{number}\n")
    );

    private readonly ConfiguredNode node = new();
    private readonly ManualResetEventSlim diskReleased = new();

    private string Folder => Path.Combine(node.Data, "logs");

    private string LogFile => Path.Combine(Folder, "backup.20261124T070000Z.n1.2.log");

    public void Dispose()
    {
        diskReleased.Set();
        node.Dispose();
    }

    [Theory]
    [InlineData("")]
    [InlineData("output-file-limit = 0B")]
    [InlineData("output-file-limit = 1288895B")]
    public async Task The_file_has_the_whole_output_while_the_history_is_truncated(string settings)
    {
        var ended = await RunAsync(CreateShellRun("seq 200000"), settings);

        Assert.Equal(Numbers, File.ReadAllText(LogFile));
        Assert.Equal(Numbers.Length - OutputBuffer.DefaultCapacity, ended.Output.OmittedBytes);
    }

    [Fact]
    public async Task The_history_holds_only_the_file_path_if_storing_output_in_the_history_is_disabled() =>
        Assert.Equal(LogFile, (await RunAsync(CreateShellRun("seq 200000", inHistory: false))).Output.ToText());

    [Fact]
    public async Task The_file_grows_while_the_command_runs_and_never_has_part_of_a_secret()
    {
        node.Variables["DCRON_SECRET_A"] = "zq1zq2zq3zq4";
        var command =
            $"printf 'before zq1zq2'; until [ -e {node.Data}/go ]; do sleep 0.02; done; printf 'zq3zq4 after zq1zq2zq3'";
        var running = RunAsync(
            CreateRun(new ShellWork { Command = command, Environment = ConfiguredNode.ParsePairs("S=${secret:a}") })
        );

        await Runs.Until(
            () => File.Exists(LogFile) && new FileInfo(LogFile).Length > 0,
            "the first output is in the file"
        );
        var early = File.ReadAllText(LogFile);
        node.Write("go", "");
        await running;

        Assert.Equal(("before ", "before *** after ***"), (early, File.ReadAllText(LogFile)));
    }

    [Fact]
    public async Task Control_characters_and_invalid_bytes_are_replaced_as_in_the_history()
    {
        var ended = await RunAsync(
            CreateShellRun(@"printf '\033[1m\000\t\377'; yes € | head -20000 | tr -d '\n'; printf '\342'")
        );

        Assert.Equal($"\u241b[1m\u2400\t\ufffd{new string('€', 20_000)}\ufffd", File.ReadAllText(LogFile));
        Assert.Equal(ended.Output.ToText(), File.ReadAllText(LogFile));
    }

    [Fact]
    public async Task Truncates_the_file_with_a_note_at_the_limit_and_the_command_continues()
    {
        var ended = await RunAsync(
            CreateShellRun("yes € | head -200000 | tr -d '\\n'; echo end", inHistory: false),
            "output-file-limit = 1KiB"
        );

        const string cut = "cut at 1KiB by dcron.executor.output-file-limit";
        Assert.Equal(Outcome.Succeeded, ended.Outcome);
        Assert.Equal($"{new string('€', 341)}\n[... {cut} ...]\n", File.ReadAllText(LogFile));
        Assert.EndsWith(
            $"€end\n{NotCopied}{Folder}: '{LogFile}' is {cut}]\n",
            ended.Output.ToText(),
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData(false, "HTTP/1.1 200 OK\n\n")]
    [InlineData(true, "")]
    public async Task The_file_has_the_whole_body_of_an_HTTP_response(bool bodyOnly, string head)
    {
        await using var server = new OneAnswerServer(OneAnswerServer.FormatResponse(Numbers));

        await RunAsync(
            CreateRun(
                new HttpWork { Url = server.Url },
                new OutputCopy(OutputPlace.File, Folder) { BodyOnly = bodyOnly }
            )
        );

        Assert.Equal(head + Numbers, File.ReadAllText(LogFile));
    }

    [Fact]
    public async Task Two_paths_to_one_directory_share_the_file()
    {
        var link = Directory
            .CreateSymbolicLink(Path.Combine(node.Data, "link"), Directory.CreateDirectory(Folder).FullName)
            .FullName;

        var ended = await RunAsync(
            CreateRun(
                new ShellWork { Command = "seq 200000" },
                new(OutputPlace.File, Folder, false),
                new(OutputPlace.File, link, false)
            )
        );

        Assert.Equal(Numbers, File.ReadAllText(LogFile));
        Assert.Equal($"{LogFile}\n{Path.Combine(link, Path.GetFileName(LogFile))}", ended.Output.ToText());
    }

    [Fact]
    public async Task A_symlink_at_the_file_path_is_replaced_and_not_followed()
    {
        var other = node.Write("logs/other", "as it was");
        File.CreateSymbolicLink(LogFile, other);

        await RunAsync(CreateShellRun("echo output"));

        Assert.Equal(("as it was", "output\n"), (File.ReadAllText(other), File.ReadAllText(LogFile)));
    }

    [Fact]
    public async Task A_directory_that_became_a_symlink_after_the_check_is_not_written_to()
    {
        var run = CreateShellRun("echo output", inHistory: false);
        var files = OutputFile.AllForAttempt(run.Attempt, node.CreateRules("allow.folders = [\"DATA/logs\"]").Policy);
        var other = node.Write($"other/{Path.GetFileName(LogFile)}", "as it was");
        Directory.CreateSymbolicLink(Folder, Path.GetDirectoryName(other)!);

        var ended = await CopyAsync(run, await Runs.RunToEndAsync(new ShellRunner(), run with { OutputFiles = files }));

        Assert.Equal("as it was", File.ReadAllText(other));
        Assert.StartsWith(
            $"output\n{NotCopied}{Folder}: the folder is no longer '{Folder}'",
            ended.Output.ToText(),
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("rm $0")]
    [InlineData("mv $0 $0.collected")]
    [InlineData("rm -r $(dirname $0)")]
    public async Task A_file_moved_or_deleted_during_the_run_is_rewritten_in_full(string collect)
    {
        var ended = await RunAsync(
            CreateShellRun(
                $"echo 0; until [ -s {LogFile} ]; do sleep 0.02; done; sh -c '{collect}' {LogFile}; seq 200000",
                inHistory: false
            )
        );

        Assert.Equal((LogFile, $"0\n{Numbers}"), (ended.Output.ToText(), File.ReadAllText(LogFile)));
    }

    [Fact]
    public async Task A_file_can_be_made_to_appear_only_when_it_is_complete()
    {
        await RunAsync(
            CreateShellRun($"echo first; until [ -s {Folder}/.*.tmp ]; do sleep 0.02; done; ls {Folder}; echo last"),
            "complete-output-files = on"
        );

        Assert.Equal("first\nlast\n", File.ReadAllText(LogFile));
        Assert.Single(Directory.GetFiles(Folder));
    }

    [Fact]
    public async Task A_private_file_belongs_to_the_user_of_the_job_from_its_first_byte()
    {
        Assert.SkipUnless(Account.NodeIsRoot, "needs root");
        File.SetUnixFileMode(node.Data, File.GetUnixFileMode(node.Data) | UnixFileMode.OtherExecute);
        var work = new ShellWork
        {
            Command = $"echo; until [ -s {LogFile} ]; do sleep 0.02; done; stat -c '%U %a' {LogFile}",
            User = "daemon",
        };

        await RunAsync(CreateRun(work), "private-output-files = on");

        Assert.Equal("\ndaemon 600\n", File.ReadAllText(LogFile));
    }

    [Fact]
    public async Task The_history_keeps_the_output_if_the_disk_is_too_full_for_the_file()
    {
        var run = WithFileWriter(CreateShellRun("seq 200000", inHistory: false), (_, _) =>
            throw new IOException("No space left on device")
        );

        var ended = await CopyAsync(run, await Runs.RunToEndAsync(new ShellRunner(), run));

        Assert.Equal(Outcome.Succeeded, ended.Outcome);
        Assert.EndsWith(
            $"200000\n{NotCopied}{Folder}: No space left on device]\n",
            ended.Output.ToText(),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task A_slow_disk_applies_backpressure_and_loses_no_output()
    {
        var run = CreateRunOnHungDisk("seq 200000");
        var running = Runs.RunToEndAsync(new ShellRunner(), run);

        await UntilQueueIsFullAsync(run);
        Assert.InRange(run.Output.BytesWritten, 0, 512 * 1024);
        diskReleased.Set();
        await CopyAsync(run, await running);

        Assert.Equal(Numbers, File.ReadAllText(LogFile));
    }

    [Fact]
    public async Task A_write_to_a_hung_disk_times_out_and_the_command_continues()
    {
        var run = CreateRunOnHungDisk("seq 200000");
        var running = Runs.RunToEndAsync(new ShellRunner(), run);

        await UntilQueueIsFullAsync(run);
        ((FakeTimeProvider)run.Clock).Advance(OutputFileWriter.FileSystemTimeout);
        var ended = await CopyAsync(run, await running);

        Assert.Equal(Outcome.Succeeded, ended.Outcome);
        Assert.EndsWith(
            $"200000\n{NotCopied}{Folder}: the file system did not respond within 10 s]\n",
            ended.Output.ToText(),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task A_hung_disk_does_not_delay_stopping_the_attempt()
    {
        using var stop = new CancellationTokenSource();
        var run = CreateRunOnHungDisk("yes");
        var running = Runs.RunToEndAsync(new ShellRunner(), run, stop.Token);

        await UntilQueueIsFullAsync(run);
        await stop.CancelAsync();
        var copying = CopyAsync(run, await running);
        ((FakeTimeProvider)run.Clock).Advance(OutputFileWriter.FileSystemTimeout);

        Assert.EndsWith("did not respond within 10 s]\n", (await copying).Output.ToText(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Keeps_the_output_file_when_the_shim_that_wrote_it_dies()
    {
        var run = CreateShellRun("", inHistory: false);
        node.Write(LogFile, "what the shim wrote");

        var ended = await CopyAsync(run, new RunEnd(Outcome.Lost, null, "") { OutputFileResults = [] });

        Assert.Equal("what the shim wrote", File.ReadAllText(LogFile));
        Assert.StartsWith($"{NotCopied}{Folder}: the shim ended", ended.Output.ToText(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, "/logs/a.log")]
    [InlineData("full", $"output{NotCopied}/logs: full]\n")]
    public void A_result_recorded_by_an_earlier_process_yields_the_same_history_output(string? failure, string expected)
    {
        var run = CreateRun(new ShellWork(), new OutputCopy(OutputPlace.File, "/logs", InHistory: false));
        run.Output.Append("output");
        var end = RunEnd.Succeeded() with
        {
            OutputFileResults = [new OutputFileResult("/logs", "/logs/a.log", failure)],
        };

        Assert.Equal(
            expected,
            OutputCopier
                .GetHistoryOutputAfterEarlierCopy(
                    run.Attempt,
                    run.Output,
                    end.ToProto(1, default, null).ToRunEnd().OutputFileResults
                )
                .ToText()
        );
    }

    [Fact]
    public void All_output_file_properties_survive_serialization_to_the_shim()
    {
        var file = new OutputFile(CreateShellRun("").Attempt.Id.Execution.Job, "/a/", "/a/b.log", "/real")
        {
            MaxBytes = 1L << 40,
            IsPrivate = true,
            Owner = (0, 2),
        };
        var launch = new Launch("/bin/true", [], null, "/", new Dictionary<string, string>(), null);
        var command = new Command(launch, Runners.Limits.AttemptLimits.None, TimeSpan.Zero) { OutputFiles = [file] };

        Assert.Equal(
            [file],
            command.ToProto(hasScope: false).ToCommand(_ => throw new InvalidOperationException()).OutputFiles
        );
    }

    [Fact]
    public async Task A_shim_reports_the_result_once_the_file_is_complete()
    {
        var launch = new Launch(
            "/bin/sh",
            ["-c", "seq 200000"],
            null,
            "/",
            new Dictionary<string, string> { ["PATH"] = "/usr/bin:/bin" },
            null
        );
        var files = OutputFile.AllForAttempt(CreateShellRun("").Attempt, NodeRules.Default.Policy);
        var start = new Command(launch, Runners.Limits.AttemptLimits.None, TimeSpan.Zero)
        {
            OutputFiles = files,
        }.ToProto(hasScope: false);
        start.Held = new() { OutputLimit = 1000 };

        var ended = await new SupervisedCommand(start, TimeProvider.System).RunAsync(start, _ =>
            throw new InvalidOperationException()
        );

        Assert.Equal(Numbers, File.ReadAllText(LogFile));
        Assert.Equal(new OutputFileResult(Folder, LogFile, null), Assert.Single(ended.ToRunEnd().OutputFileResults!));
    }

    // The first write to the output file hangs on the simulated disk, so the queue of later writes stays full.
    private async Task UntilQueueIsFullAsync(Run run)
    {
        await Runs.Until(() => File.Exists(Path.Combine(node.Data, "hung")), "the disk hangs");
        await Runs.Until(() => run.Output.Files?.WaitForSpaceAsync().IsCompleted is false, "the queue is full");
    }

    private Run CreateRunOnHungDisk(string command) =>
        WithFileWriter(CreateShellRun(command) with { Clock = new FakeTimeProvider() }, (stream, bytes) =>
        {
            if (!diskReleased.IsSet)
                node.Write("hung", "");
            diskReleased.Wait();
            stream.Write(bytes.Span);
        });

    private static Run WithFileWriter(Run run, Action<FileStream, ReadOnlyMemory<byte>> write) =>
        run with
        {
            OutputFiles =
            [
                OutputFile.AllForAttempt(run.Attempt, NodeRules.Default.Policy)[0] with
                {
                    WriteToStream = write,
                },
            ],
        };

    private Run CreateShellRun(string command, bool inHistory = true) =>
        CreateRun(new ShellWork { Command = command }, new OutputCopy(OutputPlace.File, Folder, inHistory));

    private Run CreateRun(WorkSpec work, params OutputCopy[] copies)
    {
        var run = Runs.Create(work);
        return run with
        {
            Attempt = run.Attempt with
            {
                CopyOutput = copies is [] ? [new OutputCopy(OutputPlace.File, Folder)] : [.. copies],
            },
        };
    }

    private async Task<WorkEnded> RunAsync(Run run, string settings = "") =>
        await CopyAsync(
            run,
            await RunnerSet
                .CreateWithAllRunners(node.CreateRules(settings))
                .RunAsync(run, CancellationToken.None)
                .AsTask()
                .WaitAsync(Patience, TimeProvider.System)
        );

    private Task<WorkEnded> CopyAsync(Run run, RunEnd end)
    {
        var ended = new WorkEnded(run.Attempt, end.Outcome, end.ExitCode, end.Reason, default, run.Output)
        {
            OutputFiles = end.OutputFileResults,
        };
        return new OutputCopier(NoLogger.Instance, run.Clock, new SystemLog(Path.Combine(node.Data, "syslog")))
            .CopyAsync(ended, NodeRules.Default.Policy, CancellationToken.None)
            .AsTask()
            .WaitAsync(Patience, TimeProvider.System);
    }
}
