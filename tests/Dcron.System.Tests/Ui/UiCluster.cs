using Dcron.SystemTests.Alerts;
using Dcron.SystemTests.EndToEnd;

namespace Dcron.SystemTests.Ui;

/// <summary>Three nodes loaded with <see cref="DemoData"/>, and a browser.</summary>
public sealed class UiCluster(SharedPostgres postgres) : IAsyncLifetime
{
    private ThreeNodes? cluster;
    private UiBrowser? browser;

    public ThreeNodes Cluster => cluster ?? throw new InvalidOperationException("The nodes have not been started.");

    /// <summary>All three nodes watch this directory, as if its files were deployed to each.</summary>
    public string Crontabs { get; } = Directory.CreateTempSubdirectory("dcron-cron.d-").FullName;

    internal MailServer Mail { get; } = new();

    public static string Screenshots { get; } = Repository.PathOf("artifacts/screenshots");

    public async ValueTask InitializeAsync()
    {
        string[] settings =
        [
            Mail.Settings,
            AlertsPageSpec.Settings,
            """dcron.limits.labels { "pool=warehouse" = 1 }""",
            $"dcron.crontabs.system = [\"{Crontabs}\"]",
        ];
        var database = await postgres.CreateDatabaseAsync();
        cluster = await ThreeNodes.StartAsync(database, string.Join('\n', settings), processes: 0);
        await DemoData.RestoreAsync(
            cluster.Nodes[0],
            database,
            Directory.CreateDirectory(Path.Combine(cluster.Directory, "jobs")).FullName
        );
        browser = await UiBrowser.StartAsync();
    }

    /// <summary>Opens a page of a node in its own browser context.</summary>
    /// <param name="address">Relative to the node's URL, without a leading slash.</param>
    /// <param name="node">Defaults to the first node.</param>
    public async Task<UiPage> OpenAsync(string address, int width = 1440, bool dark = false, TestNode? node = null)
    {
        var asked = node ?? Cluster.Nodes[0];
        var page = await browser!.OpenAsync(asked.Http.BaseAddress!.ToString(), () => asked.Log, width, dark);
        await page.LoadAsync(address);
        return page;
    }

    public async ValueTask DisposeAsync()
    {
        if (browser is not null)
            await browser.DisposeAsync();
        if (cluster is not null)
            await cluster.DisposeAsync();
        await Mail.DisposeAsync();
        Directory.Delete(Crontabs, recursive: true);
    }
}
