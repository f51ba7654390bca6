namespace Dcron.Cli.Tests;

public sealed class AlertTestVerbSpec
{
    [Theory]
    [InlineData("alert test", true)]
    [InlineData("alert test ops", false)]
    [InlineData("alert test --job backup", false)]
    public async Task Testing_all_channels_lists_as_untested_those_that_email_only_job_owners(string call, bool isNamed)
    {
        await using var server = await FakeServer.StartAsync(request =>
            request[0] == 'P'
                ? (200, """{"items":[{"channel":"ops","state":"delivered","title":"Test alert","detail":""}]}""")
                : (
                    200,
                    """{"channels":[{"name":"ops","type":"email"},{"name":"owners","type":"email"},{"name":"morning","type":"letter"}]}"""
                )
        );

        var run = await server.RunAsync(call.Split(' '));

        Assert.Equal(
            (0, isNamed),
            (run.ExitCode, run.Error.Contains("Not tested, because they email only job owners: owners. Run"))
        );
    }
}
