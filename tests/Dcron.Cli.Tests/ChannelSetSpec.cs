namespace Dcron.Cli.Tests;

public sealed class ChannelSetSpec
{
    [Theory]
    [InlineData("secret", "")]
    [InlineData("body", " \r\n")]
    public async Task An_empty_file_is_refused_and_removes_nothing(string key, string content)
    {
        await using var server = await FakeServer.StartAsync(_ => (200, "{}"));

        var run = await server.RunAsync(content, ["channel", "set", "pager", "--from-file", $"{key}=-"]);

        Assert.Equal((2, $"dcron: The file for {key} is empty."), (run.ExitCode, run.Error.Trim()));
        Assert.Empty(server.Requests);
    }
}
