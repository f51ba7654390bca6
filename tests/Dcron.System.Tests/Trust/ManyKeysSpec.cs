using Dcron.Node.Certificates;
using static Dcron.Fixtures.TestMachine;

namespace Dcron.SystemTests.Trust;

/// <summary>Machines come and go in a cluster that has too many keys to publish them whole.</summary>
public sealed class ManyKeysSpec : IAsyncDisposable
{
    private readonly TestMachine first = new("first");
    private string invitation = "";

    [Fact]
    public async Task Names_keys_and_results_follow_the_machines_that_come_and_go()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "crontabs are not watched on Windows");
        AssertSucceeded(await first.InitAsync());
        await first.StartAsync();
        await using var api = new TestMachine("api");
        AssertSucceeded(await api.JoinAsync(first.Address, await first.InviteAsync("--roles api")));
        await api.StartAsync();
        invitation = await first.InviteAsync("--uses 100");
        for (var i = 0; i < 64; i++)
        {
            await using var unused = new TestMachine($"unused{i}");
            AssertSucceeded(await unused.JoinAsync(first.Address, invitation));
        }

        await ReuseNameOfShortLivedNodeAsync();
        await LeaveWhileLinesRunAsync();
        await api.UntilAsync("saves the keys", () =>
            Task.FromResult(BuiltInCaTrustFiles.Read(api.TrustFile("")).Cluster.FindByName("web") is not null)
        );

        await RevokeExecutorsAsync(api);

        // With SQLite, the restarted scheduler forms a new cluster.
        await first.StartAsync();
        await api.UntilLoggedAsync("no scheduler node recognizes it");
    }

    public ValueTask DisposeAsync() => first.DisposeAsync();

    private async Task ReuseNameOfShortLivedNodeAsync()
    {
        await using TestMachine old = new("pod"),
            next = new("pod");
        AssertSucceeded(await old.JoinAsync(first.Address, invitation, "--set", "dcron.node.forget-after=1s"));
        await old.StartAsync();
        await old.StopAsync();
        await UntilPrintsAsync("node list --status retired", "pod");

        AssertSucceeded(await next.JoinAsync(first.Address, invitation));
        await next.StartAsync();

        Assert.NotNull(first.Config.Trust!.Current.GetRevocationTime(old.Config.Trust!.Certificate));
    }

    private async Task LeaveWhileLinesRunAsync()
    {
        await using var web = new TestMachine("web");
        var crontab = Path.Combine(web.Home, "crontab");
        var command = "trap 'echo cleaned up; exit' TERM; echo begun; while :; do sleep 1; done";
        await File.WriteAllTextAsync(
            crontab,
            $"# dcron: name=endless overlap=skip\n@every 2s {Environment.UserName} {command}\n"
        );
        AssertSucceeded(
            await web.JoinAsync(
                first.Address,
                invitation,
                "--set",
                $"dcron.crontabs.system={crontab}",
                "--set",
                "dcron.node.drain-timeout=1s"
            )
        );
        await web.StartAsync();
        await UntilPrintsAsync("job history endless --limit 1000", "running");
        var history = AssertSucceeded(await first.DcronAsync("job history endless --limit 1000"));
        var id = history.Split('\n').Last(line => line.Contains("running")).Split(' ')[0];
        await UntilPrintsAsync($"logs {id}", "begun");

        AssertSucceeded(await first.DcronAsync("cluster leave web --reason sold"));

        await UntilPrintsAsync("node list --status retired", "web");
        await UntilPrintsAsync($"logs {id}", "cleaned up");
    }

    private async Task RevokeExecutorsAsync(TestMachine member)
    {
        await using var stolen = new TestMachine("stolen");
        AssertSucceeded(await stolen.JoinAsync(first.Address, invitation));
        await stolen.StartAsync();
        string[] names = ["unused0", "stolen"];

        foreach (var name in names)
        {
            var result = await first.DcronAsync($"node revoke {name}");
            Assert.DoesNotContain("Not yet confirmed", AssertSucceeded(result) + result.Error);
        }

        var saved = BuiltInCaTrustFiles.Read(member.TrustFile("")).Cluster;
        Assert.All(names, name => Assert.True(saved.IsRevoked(name)));
        await stolen.UntilLoggedAsync("was revoked");
    }

    private Task UntilPrintsAsync(string line, string text) =>
        first.UntilAsync($"prints {text}", async () => (await first.DcronAsync(line)).Out.Contains(text));
}
