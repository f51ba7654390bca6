using Dcron.Core.Primitives;

namespace Dcron.Cli.Tests;

public sealed class StoredReasonsSpec
{
    private const string RawReason = "exit code 1: it needed more than the 1GiB of dcron.executor.limits.memory";
    private const string Execution =
        $$"""{"id":"a.20261124T030000Z","attempts":[{"node":"n1","state":"ended","reason":"{{RawReason}}"}]}""";
    private const string Alert = $$"""{"id":"1","title":"a failed","cause":"{{RawReason}}"}""";

    [Theory]
    [InlineData("job why a", $$"""{"items":[{"outcome":"Failed","reason":"{{RawReason}}"}]}""")]
    [InlineData("job history a", $$"""{"items":[{{Execution}}]}""")]
    [InlineData("execution list", $$"""{"items":[{{Execution}}]}""")]
    [InlineData("execution show a.20261124T030000Z", Execution)]
    [InlineData("alert list", $$"""{"items":[{{Alert}}]}""")]
    [InlineData("alert status", $$"""{"channels":[{"name":"ops"}],"open":[{{Alert}}],"openCount":1}""")]
    public async Task Tables_show_the_display_text_of_a_reason_on_a_terminal_and_the_stored_text_when_piped(
        string call,
        string answer
    )
    {
        await using var server = await FakeServer.StartAsync(_ => (200, answer));
        var args = call.Split(' ');

        var shown = await server.RunAsync("", args, terminal =>
            terminal with
            {
                OutIsTerminal = true,
                GetWindowSize = () => (300, 24),
            }
        );

        Assert.Contains(StoredReason.ToDisplayText(RawReason), shown.Out);
        Assert.DoesNotContain(RawReason, shown.Out);
        Assert.Contains(RawReason, (await server.RunAsync(args)).Out);
        Assert.Contains(RawReason, (await server.RunAsync([.. args, "-o", "json"])).Out);
    }
}
