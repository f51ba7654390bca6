namespace Dcron.SystemTests.Trust;

/// <summary>A node on SQLite that was open, with one job; then <c>init</c> was run, and it was started by the same line as before.</summary>
public sealed class FirstNode : IAsyncLifetime
{
    internal TestMachine Machine { get; } = new("first");

    public string Token { get; private set; } = "";

    /// <summary>What <c>init</c> and <c>dcron node invite</c> complained of while it was running, and open.</summary>
    public string SaidWhileOpen { get; private set; } = "";

    public async ValueTask InitializeAsync()
    {
        var old = Path.Combine(Machine.Home, "old.conf");
        await File.WriteAllTextAsync(old, "include \"single.conf\"\ndcron.node { name = first, tags.dc = eu }\ndcron.executor.warrant = 4s\n");
        string[] line = ["--config", old, .. Machine.Own];
        await Machine.StartAsync(line);
        var open = ("DCRON_ENDPOINT", $"http://{Machine.Address}");
        TestMachine.Done(await Machine.DcronAsync("crontab import -", "@yearly /bin/true\n", open));
        SaidWhileOpen = (await Machine.InitAsync("--config", old)).Error + (await Machine.DcronAsync("node invite", "", open)).Error;
        await Machine.StopAsync();
        Token = TestMachine.TokenIn(await Machine.InitAsync("--config", old));
        await Machine.StartAsync(line);
    }

    public ValueTask DisposeAsync() => Machine.DisposeAsync();
}
