using System.Net.Sockets;
using System.Text;
using Akka.Event;
using Akka.TestKit.Xunit;
using Dcron.Actors.Executor;
using Dcron.Actors.Executor.Copies;
using Dcron.Core.Primitives;
using Dcron.Core.Work;
using Dcron.Runners.Attempts;
using Dcron.Runners.Tests;

namespace Dcron.Actors.Tests.Executor;

public sealed class OutputCopierSpec() : TestKit(LongTimeouts.Settings)
{
    private const string LogFileName = "backup.20261124T070000Z.n1.2.log";

    private readonly string directory = Directory.CreateTempSubdirectory("dcron").FullName;

    protected override void AfterAll()
    {
        base.AfterAll();
        Directory.Delete(directory, recursive: true);
    }

    [Fact]
    public async Task Leaves_the_result_unchanged_without_copy_destinations()
    {
        var ended = CreateResult("hallo");
        Assert.Equal(ended, await CopyAsync(ended));
    }

    [Theory]
    [InlineData(true, "hallo ü")]
    [InlineData(false, "<path>")]
    public async Task Creates_the_directory_and_writes_one_file_per_attempt(bool inHistory, string kept)
    {
        var logs = Path.Combine(directory, "a", "b");
        var ended = await CopyAsync(CreateResult("hallo ü", new OutputCopy(OutputPlace.File, logs, inHistory)));

        Assert.Equal("hallo ü", await System.IO.File.ReadAllTextAsync(Path.Combine(logs, LogFileName)));
        Assert.Equal(
            kept.Replace("<path>", Path.Combine(logs, LogFileName), StringComparison.Ordinal),
            ended.Output.ToText()
        );
    }

    [Fact]
    public async Task Writes_only_the_HTTP_response_body_when_configured()
    {
        var copy = new OutputCopy(OutputPlace.File, directory) { BodyOnly = true };
        var ended = await CopyAsync(CreateResult("HTTP/1.1 200 OK\n\nwell", copy) with { ExitCode = 200 });

        Assert.Equal("well", await System.IO.File.ReadAllTextAsync(Path.Combine(directory, LogFileName)));
        Assert.Equal("HTTP/1.1 200 OK\n\nwell", ended.Output.ToText());
    }

    [Fact]
    public async Task Writes_one_syslog_message_per_line()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no such sockets.");
        using var service = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        service.Bind(new UnixDomainSocketEndPoint(Path.Combine(directory, "log")));
        var ended = await CopyAsync(
            CreateResult("one\r\n\ntwo\n", new OutputCopy(OutputPlace.Syslog, null, InHistory: false))
        );

        Assert.Equal(
            [$"<78>dcron[{Environment.ProcessId}]: backup: one", $"<78>dcron[{Environment.ProcessId}]: backup: two"],
            [Receive(service), Receive(service)]
        );
        Assert.Equal("Output in syslog", ended.Output.ToText());
    }

    [Fact]
    public async Task Writes_to_the_node_log_at_a_level_matching_the_outcome()
    {
        var copy = new OutputCopy(OutputPlace.Log, null, InHistory: false);
        await EventFilter.Info(contains: "hallo").ExpectOneAsync(() => CopyAsync(CreateResult("hallo", copy)));
        await EventFilter
            .Warning(contains: "ended as Failed")
            .ExpectOneAsync(() => CopyAsync(CreateResult("hallo", copy) with { Outcome = Outcome.Failed }));
    }

    [Fact]
    public async Task Keeps_the_output_in_the_history_with_the_reason_when_copying_fails()
    {
        await System.IO.File.WriteAllTextAsync(Path.Combine(directory, "taken"), "");
        var ended = await CopyAsync(
            CreateResult(
                "hallo",
                new OutputCopy(OutputPlace.Log, null, InHistory: false),
                new OutputCopy(OutputPlace.File, Path.Combine(directory, "taken"), InHistory: false)
            )
        );

        Assert.StartsWith(
            $"hallo\n[not copied to a file in {Path.Combine(directory, "taken")}: ",
            ended.Output.ToText(),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Keeps_the_output_in_the_history_when_the_log_level_filters_it()
    {
        Sys.EventStream.SetLogLevel(LogLevel.ErrorLevel);
        var quiet = Logging.GetLogger(Sys.EventStream, this); // a logger keeps its initial level
        var ended = await CopyAsync(
            CreateResult("hallo", new OutputCopy(OutputPlace.Log, null, InHistory: false)),
            quiet
        );

        Assert.StartsWith(
            "hallo\n[not copied to the node's log: it is filtered out by dcron.log.level",
            ended.Output.ToText(),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Does_not_wait_for_copies_during_shutdown()
    {
        var ended = await CopyAsync(
            CreateResult("hallo", new OutputCopy(OutputPlace.File, directory, InHistory: false)),
            shutdown: new CancellationToken(canceled: true)
        );

        Assert.EndsWith(": the node is shutting down]\n", ended.Output.ToText(), StringComparison.Ordinal);
    }

    private Task<WorkEnded> CopyAsync(
        WorkEnded ended,
        ILoggingAdapter? log = null,
        CancellationToken shutdown = default
    ) =>
        new OutputCopier(log ?? Sys.Log, TimeProvider.System, new SystemLog(Path.Combine(directory, "log")))
            .CopyAsync(ended, NodeRules.Default.Policy, shutdown)
            .AsTask()
            .WaitAsync(Patience, TimeProvider.System);

    private static WorkEnded CreateResult(string output, params OutputCopy[] copies)
    {
        var run = Runs.Create(new NoopWork());
        run.Output.Append(output);
        return new WorkEnded(
            run.Attempt with
            {
                CopyOutput = [.. copies],
            },
            Outcome.Succeeded,
            0,
            "",
            run.Attempt.StartAt,
            run.Output
        );
    }

    private static string Receive(Socket socket)
    {
        var buffer = new byte[1024];
        return Encoding.UTF8.GetString(buffer, 0, socket.Receive(buffer));
    }
}
