namespace Dcron.Cli.Tests;

public sealed class WatchingSpec
{
    private const string Id = "backup.20261124T020000Z";

    [Fact]
    public async Task Prints_each_change_until_the_execution_ends()
    {
        var polls = 0;
        await using var server = await FakeServer.StartAsync(_ =>
            (
                200,
                ++polls switch
                {
                    1 or 2 => $$"""{"id":"{{Id}}","outcome":null}""",
                    _ => $$"""{"id":"{{Id}}","outcome":"Succeeded"}""",
                }
            )
        );

        var run = await server.RunAsync("", ["execution", "show", Id, "--watch", "-o", "json"], terminal =>
            terminal with
            {
                Clock = new NoDelayClock(),
            }
        );

        Assert.Equal(0, run.ExitCode);
        Assert.Equal(
            [$$"""{"id":"{{Id}}","outcome":null}""", $$"""{"id":"{{Id}}","outcome":"Succeeded"}"""],
            run.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries)
        );
    }

    // A watch must survive a failover or a node restart.
    [Fact]
    public async Task Keeps_watching_through_an_outage_and_reports_it_once()
    {
        var polls = 0;
        await using var server = await FakeServer.StartAsync(_ =>
            ++polls switch
            {
                1 => (200, $$"""{"id":"{{Id}}","outcome":null}"""),
                < 5 => (503, """{"title":"No scheduler","detail":"No scheduler answers."}"""),
                _ => (200, $$"""{"id":"{{Id}}","outcome":"Succeeded"}"""),
            }
        );

        var run = await server.RunAsync("", ["execution", "show", Id, "--watch", "-o", "name"], terminal =>
            terminal with
            {
                Clock = new NoDelayClock(),
            }
        );

        Assert.Equal((0, 5), (run.ExitCode, polls));
        Assert.Single(run.ErrorLines);
    }

    [Fact]
    public async Task Exits_with_3_if_the_first_request_finds_no_scheduler()
    {
        await using var server = await FakeServer.StartAsync(_ =>
            (503, """{"title":"No scheduler","detail":"No scheduler answers."}""")
        );

        Assert.Equal(3, (await server.RunAsync("execution", "show", Id, "--watch")).ExitCode);
    }

    [Fact]
    public async Task Redraws_the_terminal_and_truncates_lines_beyond_its_height()
    {
        var polls = 0;
        await using var server = await FakeServer.StartAsync(_ =>
            ++polls > 2
                ? (500, "{}")
                : (200, """{"items":[{"name":"a"},{"name":"b"},{"name":"c"},{"name":"d"}],"next":null}""")
        );

        var run = await server.RunAsync("", ["job", "list", "--watch"], terminal =>
            terminal with
            {
                Clock = new NoDelayClock(),
                OutIsTerminal = true,
                GetWindowSize = () => (80, 6),
            }
        );

        Assert.Equal(1, run.ExitCode);
        Assert.Equal(4, run.Out.Split("\u001b[H").Length);
        Assert.Contains("more lines\u001b[K\n\u001b[J", run.Out);
    }

    /// <summary>Fires every timer immediately.</summary>
    private sealed class NoDelayClock : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            System.CreateTimer(callback, state, dueTime == Timeout.InfiniteTimeSpan ? dueTime : TimeSpan.Zero, period);
    }
}
