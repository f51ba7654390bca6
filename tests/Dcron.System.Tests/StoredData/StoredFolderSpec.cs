using System.Collections;
using System.IO.Compression;
using System.Text.Json;
using Dcron.Application.Alerts;
using Dcron.Core.Alerts;
using Dcron.Core.Primitives;
using Dcron.Node.Certificates;
using Dcron.Node.Configuration;
using Dcron.Storage.EtcdMembers;
using Dcron.SystemTests.EndToEnd;
using Microsoft.Extensions.Logging.Abstractions;
using static Dcron.SystemTests.StoredData.StoredDataMaker;

namespace Dcron.SystemTests.StoredData;

/// <summary>Checks that data directories and backup files of earlier releases work in this release.</summary>
public sealed class StoredFolderSpec : IAsyncDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("dcron-kept-").FullName;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private string DataDir => Path.Combine(folder, "data");

    public async ValueTask DisposeAsync() => await Folders.DeleteAsync(folder);

    [Theory]
    [InlineData("2")]
    [InlineData("3")]
    [InlineData("4")]
    public async Task Reads_the_JSON_state_files_that_earlier_releases_wrote(string format)
    {
        await ZipFile.ExtractToDirectoryAsync(PathOf(format, StoredFolderMaker.ZipName), folder, Cancel);
        var nodes = BuiltInCaTrustFiles.Read(TrustFiles.GetTrustDirectory(DataDir)).Cluster.Nodes;
        Assert.Equal(
            [("bronze", "executor", true), ("golden", "api executor scheduler", false), ("silver", "executor", false)],
            nodes
                .Select(node =>
                    (node.Name, string.Join(' ', node.Roles.Order(StringComparer.Ordinal)), node.RevokedAt is not null)
                )
                .Order()
        );

        var managed = Path.Combine(folder, "managed");
        var members = new KnownMembers(new StoreFolder(managed)).LastSavedMembership;
        Assert.Equal(
            ($"https://127.0.0.1:{FirstPort + 2}", 1, true, false),
            (Assert.Single(members.Voters), members.Members, members.Votes, members.Founds)
        );
        Assert.NotNull(members.Version);

        var config = NodeConfig.Load(["single.conf"], [$"dcron.data-dir={managed}"], new Hashtable());
        var outages = new OutageState(config.ApplicationLayerOptions, NullLogger<OutageState>.Instance).AlertState;
        Assert.Contains(outages.Alerts.Values, alert => alert.Kind is AlertKind.StoreTrouble or AlertKind.NoScheduler);
        Assert.NotEmpty(outages.Deliveries);
        Assert.Contains(outages.StatesBySubject.Values, watch => !watch.Open.IsEmpty);

        var contexts = await CliRun.RunAsync(["context", "list"], change: CliRun.WithVariables(("HOME", folder)));
        Assert.Contains($"https://127.0.0.1:{FirstPort + 1}", contexts.Out, StringComparison.Ordinal);
    }

    // The node starts a year after the directory was written, when its own certificate has expired but the CA's has
    // not.
    [Theory]
    [InlineData("2", "0.2.0")]
    [InlineData("3", "0.3.0")]
    [InlineData("4", "0.4.0")]
    public async Task The_node_starts_with_its_certificates_and_restores_the_backup(string format, string release)
    {
        // The backup was taken from the store in sqlite.zip. The backup lacks the key of the managed channels, which
        // the operator has to copy.
        var source = Path.Combine(folder, "source");
        await ZipFile.ExtractToDirectoryAsync(PathOf(format, StoredFolderMaker.ZipName), folder, Cancel);
        await ZipFile.ExtractToDirectoryAsync(PathOf(format, "sqlite.zip"), source, Cancel);
        if (format != "2")
            Directory.Move(
                Path.Combine(source, "data", ArchivedStore.KeyFolder),
                Path.Combine(DataDir, ArchivedStore.KeyFolder)
            );

        var clock = new ShiftedClock(Path.Combine(folder, "clock"));
        var ports = FreePorts.Next(2);
        var now = clock.SetOffset(WrittenAt.AddYears(1) - TimeProvider.System.GetUtcNow());
        string[] settings =
        [
            $"dcron.data-dir={DataDir}",
            $"akka.remote.dot-netty.tcp.port={ports[0]}",
            $"dcron.http.port={ports[1]}",
            "dcron.trash.max-age=36500d",
            .. StoredJobs.Settings,
        ];
        var http = StoredFolderMaker.CreateClient(
            DataDir,
            ports[1],
            await File.ReadAllTextAsync(Path.Combine(folder, "token"), Cancel),
            now
        );
        await using var node = TestNode.StartWith(
            StoredJobs.Node,
            http,
            ["--config", Path.Combine(DataDir, "node.conf"), .. settings.SelectMany(s => new[] { "--set", s })],
            clock.Environment
        );
        await node.UntilReadyAsync();

        var revoked = (await GetItemsAsync(node, "/api/certificates")).Where(item =>
            item.GetProperty("revokedAt").ValueKind != JsonValueKind.Null
        );
        Assert.Equal(StoredFolderMaker.RevokedNode, Assert.Single(revoked).GetProperty("name").GetString());

        var backup = await File.ReadAllTextAsync(PathOf(format, "backup.json"), Cancel);
        Assert.Equal(release, JsonElement.Parse(backup).GetProperty("release").GetString());
        Assert.All(JsonElement.Parse(backup).GetProperty("contents").EnumerateObject(), kind =>
            Assert.NotEqual(0, kind.Value.GetInt32())
        );
        await SendAsync(node, HttpMethod.Post, "/api/backup:restore", backup);

        // A backup has no history, audit log or silences, and a restore cancels backfills and resets the timestamps of
        // pauses.
        var stored = await StoredAnswers.ReadAsync(Path.Combine(source, "answers.json"));
        string[] different =
        [
            "/api/executions",
            "/api/alerts",
            "/api/silences",
            "/audit",
            "/backfill-held",
            "/api/pauses",
        ];
        var saved = stored.FilterByPath(path => !different.Any(part => path.Contains(part, StringComparison.Ordinal)));
        var pauses = (await GetItemsAsync(node, "/api/pauses")).Select(pause =>
            pause.GetProperty("reason").GetString()
        );
        Assert.Equal(["not needed", "the database moves"], pauses.Order(StringComparer.Ordinal));
        var changed = saved.FindChanges(await StoredAnswers.FetchAsync(node, saved.Paths));
        Assert.True(changed.Count == 0, string.Join('\n', changed));
    }
}
