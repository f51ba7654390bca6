using System.Text.Json;
using Dcron.Cli.Events;

namespace Dcron.Cli.Tests;

public sealed class EventsCommandsSpec
{
    private const string Stream =
        "retry: 1000\n: events of dcron\n\n"
        + "event: term-began\nid: g-1\ndata: {\"type\":\"term-began\",\"at\":\"2026-11-24T07:00:00Z\",\"term\":4,\"node\":\"n2\"}\n\n"
        + ": still here\n\n"
        + "event: attempt-finished\nid: g-2\ndata: {\"type\":\"attempt-finished\",\"at\":\"2026-11-24T07:00:01Z\",\"job\":\"a\",\"executionId\":\"a.20261124T070000Z\",\"node\":\"n1\",\"attempt\":2,\"outcome\":\"Failed\"}\n\n";

    [Fact]
    public async Task Tail_requests_filtered_events_and_prints_them()
    {
        await using var server = await FakeServer.StartAsync(_ => (200, Stream));

        var run = await server.RunAsync(
            "events",
            "tail",
            "--count",
            "2",
            "--type",
            "term-began,attempt-finished",
            "--job",
            "a"
        );

        Assert.Equal(
            "GET /api/events?type=term-began%2Cattempt-finished&job=a",
            Uri.UnescapeDataString(Assert.Single(server.Requests).Request).Replace(",", "%2C", StringComparison.Ordinal)
        );
        Assert.Equal(
            "2026-11-24T07:00:00Z  term 4 began on node n2\n2026-11-24T07:00:01Z  a.20261124T070000Z on n1, attempt 2: Failed\n",
            run.Out
        );
        Assert.Equal(0, run.ExitCode);
    }

    [Fact]
    public async Task Tail_reconnects_from_the_last_complete_event_when_the_stream_ends_mid_event()
    {
        var responses = new Queue<string>([
            Stream[..^20],
            Stream[Stream.IndexOf(": still", StringComparison.Ordinal)..],
        ]);
        await using var server = await FakeServer.StartAsync(_ => (200, responses.Dequeue()));

        var run = await server.RunAsync("", ["events", "tail", "-n", "2"], terminal =>
            terminal with
            {
                Clock = TimeProvider.System,
            }
        );

        Assert.Equal((0, "g-1"), (run.ExitCode, server.Headers["Last-Event-ID"]));
    }

    [Fact]
    public async Task Json_output_prints_one_event_per_line()
    {
        await using var server = await FakeServer.StartAsync(_ => (200, Stream));

        var run = await server.RunAsync("events", "tail", "-n", "1", "--output", "json");

        Assert.Equal("""{"type":"term-began","at":"2026-11-24T07:00:00Z","term":4,"node":"n2"}""" + "\n", run.Out);
    }

    [Fact]
    public async Task Prints_the_errors_of_a_rejected_query()
    {
        await using var server = await FakeServer.StartAsync(_ =>
            (400, """{"title":"The query is not acceptable","errors":{"type":["must be types of events"]}}""")
        );

        var run = await server.RunAsync("events", "tail", "--type", "x");

        Assert.Equal(
            (1, "dcron: The query is not acceptable (400)\n  type: must be types of events\n"),
            (run.ExitCode, run.Error)
        );
    }

    [Fact]
    public async Task Exits_with_3_when_the_server_is_unreachable()
    {
        var run = await CliRun.RunAsync(["events", "tail", "--endpoint", "http://127.0.0.1:1"]);
        Assert.Equal(3, run.ExitCode);
        Assert.Contains("the connection was refused", run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(
        """{"type":"job-changed","at":"2026-11-24T07:00:00Z","job":"a","change":"updated","revision":3}""",
        "2026-11-24T07:00:00Z  job a was updated, revision 3"
    )]
    [InlineData(
        """{"type":"attempt-started","at":"2026-11-24T07:00:00Z","executionId":"a.1","node":"n1","attempt":1}""",
        "2026-11-24T07:00:00Z  a.1 on n1 started"
    )]
    [InlineData(
        """{"type":"due-times-skipped","at":"2026-11-24T07:00:00Z","job":"a","through":"2026-11-24T06:00:00.250Z","reason":"paused"}""",
        "2026-11-24T07:00:00Z  job a: due times up to 2026-11-24T06:00:00.250Z were skipped: paused"
    )]
    [InlineData(
        """{"type":"node-up","at":"2026-11-24T07:00:00Z","node":"n1","address":"h:1"}""",
        "2026-11-24T07:00:00Z  node n1 (h:1) is up"
    )]
    [InlineData(
        """{"type":"node-gone","at":"2026-11-24T07:00:00Z","node":"n1","address":"h:1"}""",
        "2026-11-24T07:00:00Z  node n1 (h:1) left the cluster"
    )]
    [InlineData(
        """{"type":"scheduler-silent","at":"2026-11-24T07:00:00Z","term":4,"node":"n2","what":"the scheduler","dueMeanwhile":12}""",
        "2026-11-24T07:00:00Z  ALARM: the scheduler on node n2 (term 4) is not responding; at least 12 due times have passed"
    )]
    [InlineData("""{"type":"missed"}""", "(some events were missed)")]
    [InlineData("""{"type":"new","x":1}""", """{"type":"new","x":1}""")]
    public void Formats_each_event_type_as_a_readable_line(string json, string line) =>
        Assert.Equal(line, EventsCommands.FormatEvent(JsonElement.Parse(json)));
}
