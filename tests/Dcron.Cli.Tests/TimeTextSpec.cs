namespace Dcron.Cli.Tests;

public sealed class TimeTextSpec
{
    [Theory]
    [InlineData("2026-11-23T08:00:00+01:00", "2026-11-23T08:00:00+01:00", "")]
    [InlineData("2026-11-23 08:00:00+01:00", "2026-11-23T08:00:00+01:00", "")]
    [InlineData("2h", "2026-11-24T05:00:00Z", "")]
    [InlineData(
        "2026-11-23",
        "2026-11-23T00:00:00Z",
        "--from 2026-11-23 is 2026-11-23T00:00:00Z, interpreted in the local time zone (UTC).\n"
    )]
    [InlineData(
        "2026-11-23 08:00",
        "2026-11-23T08:00:00Z",
        "--from 2026-11-23 08:00 is 2026-11-23T08:00:00Z, interpreted in the local time zone (UTC).\n"
    )]
    public async Task Accepts_timestamps_dates_and_relative_times(string text, string sent, string note)
    {
        await using var server = await FakeServer.StartAsync(_ => (200, """{"items":[],"next":null}"""));

        var run = await server.RunAsync("execution", "list", "--from", text);

        Assert.Equal(0, run.ExitCode);
        Assert.StartsWith(note, run.Error, StringComparison.Ordinal);
        Assert.Contains(
            "from=" + Uri.EscapeDataString(sent),
            Assert.Single(server.Requests).Request,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("--from", "yesterday")]
    [InlineData("--since", "03:00")]
    public async Task Rejects_an_invalid_time_without_sending_a_request(string option, string text)
    {
        var run = await CliRun.RunAsync(["execution", "list", option, text]);

        Assert.Equal(
            (
                2,
                $"dcron: {option} '{text}' is not a valid time. Examples: 2026-12-15, '2026-12-15 08:00', "
                    + "2026-12-15T08:00:00+01:00, or 2h for two hours ago.\n"
            ),
            (run.ExitCode, run.Error)
        );
    }
}
