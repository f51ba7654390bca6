using System.IO.Compression;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Dcron.Node.Certificates;
using Dcron.Runners.Sidecars;
using Dcron.Storage.EtcdMembers;
using Dcron.SystemTests.EndToEnd;
using static Dcron.SystemTests.StoredData.StoredDataMaker;

namespace Dcron.SystemTests.StoredData;

/// <summary>Archives the data directory that a release's <c>dcrond init</c> and running node create. Run by
/// <c>make.sh</c>.</summary>
[Collection(nameof(StoredDataMaker))]
public sealed class StoredFolderMaker : IAsyncDisposable
{
    public const string ZipName = "initialized.zip",
        RevokedNode = "bronze";

    private readonly string workDirectory = Directory.CreateTempSubdirectory("dcron-kept-").FullName;

    private string ArchiveDirectory => Path.Combine(workDirectory, "kept");

    /// <summary>Creates a client that trusts only the CA in the data directory.</summary>
    /// <param name="now">The time of the node's clock.</param>
    public static HttpClient CreateClient(string data, int port, string token, DateTimeOffset now)
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            VerificationTime = now.UtcDateTime,
        };
        policy.CustomTrustStore.ImportFromPemFile(Path.Combine(data, "trust", "authorities.pem"));
        return new HttpClient(new SocketsHttpHandler { SslOptions = { CertificateChainPolicy = policy } })
        {
            BaseAddress = new Uri($"https://127.0.0.1:{port}"),
            DefaultRequestHeaders = { Authorization = new("Bearer", token) },
        };
    }

    [Fact(Explicit = true)]
    public async Task Archives_the_data_directory_of_the_requested_release()
    {
        Directory.CreateDirectory(PathOf(Format));
        await InitializeAsync();
        await RecordManagedEtcdOutageAsync();
        File.Delete(PathOf(Format, ZipName));
        await ZipFile.CreateFromDirectoryAsync(
            ArchiveDirectory,
            PathOf(Format, ZipName),
            CompressionLevel.SmallestSize,
            includeBaseDirectory: false,
            TestContext.Current.CancellationToken
        );
    }

    public async ValueTask DisposeAsync() => await Folders.DeleteAsync(workDirectory);

    private static string[] NodeArguments(string name, string data, int port) =>
        [
            "--name",
            name,
            "--data-dir",
            data,
            "--set",
            $"akka.remote.dot-netty.tcp.port={port}",
            "--set",
            $"dcron.http.port={port + 1}",
        ];

    /// <returns>The token that it printed, if any.</returns>
    private static async Task<string> SetUpAsync(
        string home,
        IReadOnlyDictionary<string, string> environment,
        string[] arguments
    )
    {
        var run = await ProgramRun.RunAsync([
            "env",
            "XDG_CONFIG_HOME=",
            $"HOME={home}",
            .. environment.Select(e => $"{e.Key}={e.Value}"),
            "dotnet",
            TestNode.Program,
            .. arguments,
        ]);
        Assert.True(run.ExitCode == 0, run.Error);
        return run.Out.Split()
            .FirstOrDefault(word => word.StartsWith(Core.Trust.Token.Prefix, StringComparison.Ordinal))
            ?? "";
    }

    private async Task InitializeAsync()
    {
        var data = Path.Combine(ArchiveDirectory, "data");
        var clock = new ShiftedClock(Path.Combine(workDirectory, "clock"));
        var now = clock.SetOffset(WrittenAt - TimeProvider.System.GetUtcNow());
        var admin = await SetUpAsync(
            ArchiveDirectory,
            clock.Environment,
            ["init", "--address", "127.0.0.1", .. NodeArguments(StoredJobs.Node, data, FirstPort)]
        );
        var conf = Path.Combine(data, "node.conf");
        await using var node = TestNode.StartWith(
            StoredJobs.Node,
            CreateClient(data, FirstPort + 1, admin, now),
            ["--config", conf],
            clock.Environment
        );
        await node.UntilReadyAsync();
        await UntilAsync(node, "the token is accepted", async () =>
            (await GetItemsAsync(node, "/api/tokens")).Count == 1
        );

        foreach (var name in (string[])[StoredJobs.OtherNode, RevokedNode])
        {
            var invitation = JsonElement
                .Parse(await SendAsync(node, HttpMethod.Post, "/api/invitations", """{"roles":"executor"}"""))
                .GetProperty("token");
            await SetUpAsync(
                workDirectory,
                clock.Environment,
                [
                    "join",
                    $"127.0.0.1:{FirstPort + 1}",
                    $"{invitation}",
                    .. NodeArguments(name, Path.Combine(workDirectory, name), FirstPort + 2),
                ]
            );
        }

        await SendAsync(node, HttpMethod.Post, $"/api/nodes/{RevokedNode}/revoke", "");
        var token = await SendAsync(
            node,
            HttpMethod.Post,
            "/api/tokens",
            """{"name":"root","role":"administrator","for":"ever"}"""
        );
        await File.WriteAllTextAsync(
            Path.Combine(ArchiveDirectory, "token"),
            JsonElement.Parse(token).GetProperty("token").GetString()
        );
        await UntilAsync(node, "the revocation is in the file", () =>
            Task.FromResult(
                BuiltInCaTrustFiles
                    .Read(TrustFiles.GetTrustDirectory(data))
                    .Cluster.Nodes.Any(known => known.RevokedAt is not null)
            )
        );
        Assert.Equal(0, await node.TerminateAsync());

        await File.WriteAllTextAsync(
            conf,
            (await File.ReadAllTextAsync(conf)).Replace(data, "data", StringComparison.Ordinal)
        );
        foreach (var folder in Directory.GetDirectories(data).Where(folder => Path.GetFileName(folder) != "trust"))
            Directory.Delete(folder, recursive: true);
    }

    // Uses the real clock, because etcd validates certificates and its clock cannot be shifted.
    private async Task RecordManagedEtcdOutageAsync()
    {
        using var alerts = new WebhookReceiver();
        var data = Path.Combine(workDirectory, "managed");
        var none = new Dictionary<string, string>();
        string[] settings =
        [
            $"dcron.store.etcd.client-port={FirstPort + 2}",
            $"dcron.store.etcd.peer-port={FirstPort + 3}",
            $"dcron.alerts.webhook.url={alerts.Address}",
            "dcron.alerts.outage-grace=1s",
        ];
        var admin = await SetUpAsync(
            workDirectory,
            none,
            [
                "init",
                "--address",
                "127.0.0.1",
                "--store",
                "etcd",
                .. NodeArguments(StoredJobs.Node, data, FirstPort),
                .. settings.SelectMany(s => new[] { "--set", s }),
            ]
        );
        var store = new StoreFolder(data);
        var outage = Path.Combine(data, "outage.json");
        await using var node = TestNode.StartFromNodeConf(
            StoredJobs.Node,
            data,
            CreateClient(data, FirstPort + 1, admin, TimeProvider.System.GetUtcNow())
        );
        await node.UntilReadyAsync();
        await UntilAsync(node, "the node votes", () =>
            Task.FromResult(new KnownMembers(store).LastSavedMembership.Votes)
        );
        await UntilAsync(node, "the store is healthy", async () =>
            $"{await node.GetAsync("/health/ready")}".Contains("\"store\"", StringComparison.Ordinal)
        );

        var etcd = $"{SidecarProcess.Find(store.PidFile)!.Pid}";
        await ProgramRun.RunAsync(["kill", "-STOP", etcd]);
        try
        {
            await UntilAsync(node, "the outage is recorded", () =>
                Task.FromResult(File.Exists(outage) && !alerts.Received.IsEmpty)
            );
            await node.KillAsync();
        }
        finally
        {
            await ProgramRun.RunAsync(["kill", "-KILL", etcd]);
        }

        var kept = new StoreFolder(Path.Combine(ArchiveDirectory, "managed"));
        Directory.CreateDirectory(kept.Root);
        File.Copy(store.MembersFile, kept.MembersFile);
        File.Copy(outage, Path.Combine(ArchiveDirectory, "managed", "outage.json"));
    }
}
