namespace Dcron.SystemTests.Trust;

/// <summary>A SQLite node with one job that first ran unauthenticated, and was restarted with the same arguments after
/// <c>init</c>.</summary>
public sealed class FirstNode : IAsyncLifetime
{
    internal TestMachine Machine { get; } = new("first");

    public string Token { get; private set; } = "";

    /// <summary>The errors that <c>init</c> and <c>dcron node invite</c> printed while the node ran
    /// unauthenticated.</summary>
    public string ErrorsWhileUnauthenticated { get; private set; } = "";

    public async ValueTask InitializeAsync()
    {
        var old = Path.Combine(Machine.Home, "old.conf");
        await File.WriteAllTextAsync(
            old,
            "include \"single.conf\"\ndcron.node { name = first, tags.dc = eu }\ndcron.executor.warrant = 4s\n"
        );
        string[] line = ["--config", old, .. Machine.IsolationOptions];
        await Machine.StartAsync(line);
        var open = ("DCRON_ENDPOINT", $"http://{Machine.Address}");
        TestMachine.AssertSucceeded(await Machine.DcronAsync("crontab import -", "@yearly /bin/true\n", open));
        ErrorsWhileUnauthenticated =
            (await Machine.InitAsync("--config", old)).Error
            + (await Machine.DcronAsync("node invite", "", open)).Error;
        await Machine.StopAsync();
        Token = TestMachine.ExtractToken(await Machine.InitAsync("--config", old));
        await Machine.StartAsync(line);
    }

    public ValueTask DisposeAsync() => Machine.DisposeAsync();
}
