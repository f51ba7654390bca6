using Dcron.Cli.Output;
using Dcron.Cli.Pbm;
using Dcron.Contracts.Client;

namespace Dcron.Cli.Tests;

public sealed class PbmCommandSpec
{
    private const string Palettes = """
        {"items":[{"name":"cluster","commands":[{"name":"show","arguments":[]},{"name":"status","arguments":[]}]},
                  {"name":"dcron","commands":[{"name":"pause","arguments":[{"name":"job","switch":"-j"},{"name":"reason","switch":"-r"}]}]}],"next":null}
        """;

    [Theory]
    [InlineData("cluster show", """{"line":"cluster show"}""")]
    [InlineData("--output json dcron pause -j nightly -r a|b", """{"line":"dcron pause -j nightly -r \"a|b\""}""")]
    public async Task Sends_a_command_line_verbatim(string words, string body)
    {
        await using var server = await FakeServer.StartAsync(_ => (200, "one\ntwo\n"));

        var run = await server.RunAsync(["pbm", .. words.Split(' ')]);

        Assert.Equal(("POST /api/ops", body), Assert.Single(server.Requests));
        Assert.Equal((0, "one\ntwo\n"), (run.ExitCode, run.Out));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Sends_each_line_of_a_script_to_the_given_node(bool byUrl)
    {
        await using var server = await FakeServer.StartAsync(_ => (200, "x\n"));

        var run = await CliRun.RunAsync(
            ["pbm", byUrl ? server.Url : new Uri(server.Url).Authority],
            "# both\ncluster show\n\ndcron leader\n",
            "http://127.0.0.1:1"
        );

        Assert.Equal((0, "x\nx\n"), (run.ExitCode, run.Out));
        Assert.Equal(
            ["""{"line":"cluster show"}""", """{"line":"dcron leader"}"""],
            server.Requests.Select(r => r.Body)
        );
    }

    [Fact]
    public async Task Exits_with_1_when_the_command_is_rejected()
    {
        await using var server = await FakeServer.StartAsync(_ =>
            (409, """{"title":"No","detail":"There are no commands 'x'."}""")
        );

        Assert.Equal(
            (1, "dcron: There are no commands 'x' (409)\n"),
            await server.RunAsync("pbm", "x") is var run ? (run.ExitCode, run.Error) : default
        );
    }

    [Fact]
    public async Task The_prompt_supports_tab_completion_and_history()
    {
        await using var server = await FakeServer.StartAsync(request =>
            (
                200,
                request switch
                {
                    "GET /api/ops" => Palettes,
                    "GET /api/jobs?limit=1000" => """{"items":[{"name":"nightly"},{"name":"tick"}]}""",
                    _ => "done\n",
                }
            )
        );
        // Enters two commands with tab completion, recalls the first with the up arrow, and exits.
        var screen = await TypeAsync(
            server.Url,
            "cl\tsh\t\rdcron \t-j n\t\r",
            ConsoleKey.UpArrow,
            ConsoleKey.UpArrow,
            ConsoleKey.Enter,
            "exit\r"
        );

        Assert.Equal(
            ["""{"line":"cluster show"}""", """{"line":"dcron pause -j nightly"}""", """{"line":"cluster show"}"""],
            server.Requests.Where(r => r.Body.Length > 0).Select(r => r.Body)
        );
        Assert.Equal(3, screen.Split("done\n").Length - 1);
    }

    [Fact]
    public async Task The_prompt_supports_shell_line_editing_keys()
    {
        await using var server = await FakeServer.StartAsync(_ => (200, "done\n"));

        await TypeAsync(
            server.Url,
            "how",
            Control(ConsoleKey.A),
            "s",
            ConsoleKey.End,
            " x y",
            Control(ConsoleKey.W),
            ConsoleKey.Backspace,
            ConsoleKey.Backspace,
            ConsoleKey.LeftArrow,
            ConsoleKey.Delete,
            "!\r",
            "gone",
            Control(ConsoleKey.U),
            Control(ConsoleKey.D)
        );

        Assert.Equal("""{"line":"show!"}""", Assert.Single(server.Requests).Body);
    }

    private static ConsoleKeyInfo Control(ConsoleKey key) => new('\0', key, shift: false, alt: false, control: true);

    private static async Task<string> TypeAsync(string url, params object[] typed)
    {
        var screen = CliRun.CreateWriter();
        using var terminal = new Terminal(
            () => Stream.Null,
            screen,
            TextWriter.Null,
            OutIsTerminal: true,
            ErrorIsTerminal: true,
            _ => null,
            TimeProvider.System
        );
        using var api = new DcronApiClient(new Uri(url));
        await new PbmPrompt(terminal, api, new ScriptedKeyboard(typed)).RunAsync(CancellationToken.None);
        return screen.ToString();
    }

    private sealed class ScriptedKeyboard(IEnumerable<object> typed) : IKeyboard
    {
        private readonly Queue<ConsoleKeyInfo> keys = new(typed.SelectMany(ToKeys));

        public bool HasKey => false;

        public ConsoleKeyInfo Read() => keys.Dequeue();

        private static IEnumerable<ConsoleKeyInfo> ToKeys(object typed) =>
            typed switch
            {
                ConsoleKeyInfo key => [key],
                ConsoleKey key =>
                [
                    new ConsoleKeyInfo(
                        key == ConsoleKey.Enter ? '\r' : '\0',
                        key,
                        shift: false,
                        alt: false,
                        control: false
                    ),
                ],
                _ => ((string)typed).Select(c => new ConsoleKeyInfo(
                    c,
                    c == '\r' ? ConsoleKey.Enter
                        : c == '\t' ? ConsoleKey.Tab
                        : ConsoleKey.None,
                    shift: false,
                    alt: false,
                    control: false
                )),
            };
    }
}
