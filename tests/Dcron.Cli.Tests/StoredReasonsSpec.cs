using Dcron.Core.Primitives;

namespace Dcron.Cli.Tests;

public sealed class StoredReasonsSpec
{
    private const string Stored = "exit code 1: it needed more than the 1GiB of dcron.executor.limits.memory";
    private const string Execution = $$"""{"id":"a.20261124T030000Z","attempts":[{"node":"n1","state":"ended","reason":"{{Stored}}"}]}""";
    private const string Alert = $$"""{"id":"1","title":"a failed","cause":"{{Stored}}"}""";

    [Theory]
    [InlineData("job why a", $$"""{"items":[{"outcome":"Failed","reason":"{{Stored}}"}]}""")]
    [InlineData("job history a", $$"""{"items":[{{Execution}}]}""")]
    [InlineData("execution list", $$"""{"items":[{{Execution}}]}""")]
    [InlineData("execution show a.20261124T030000Z", Execution)]
    [InlineData("alert list", $$"""{"items":[{{Alert}}]}""")]
    [InlineData("alert status", $$"""{"channels":[{"name":"ops"}],"open":[{{Alert}}],"openCount":1}""")]
    public async Task Tables_reword_a_reason_on_a_terminal_only(string call, string answer)
    {
        await using var server = await FakeServer.StartAsync(_ => (200, answer));
        var args = call.Split(' ');

        var shown = await server.RunAsync("", args, terminal => terminal with { OutIsTerminal = true, Size = () => (300, 24) });

        Assert.Contains(StoredReason.Display(Stored), shown.Out);
        Assert.DoesNotContain(Stored, shown.Out);
        Assert.Contains(Stored, (await server.RunAsync(args)).Out);
        Assert.Contains(Stored, (await server.RunAsync([.. args, "-o", "json"])).Out);
    }
}
