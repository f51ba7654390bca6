using System.Diagnostics;
using System.IO.Compression;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Dcron.SystemTests.EndToEnd;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Net.Client;
using Npgsql;

namespace Dcron.SystemTests.StoredData;

/// <summary>A store in its own directory, which can be archived to a zip file and restored. This base class serves
/// SQLite, whose files are in the data directory.</summary>
internal class ArchivedStore : IAsyncDisposable
{
    public const string KeyFolder = "channel-keys";

    public static readonly string[] Kinds = ["sqlite", "postgresql", "etcd"];

    // The subdirectories of the data directory that a node cannot recreate.
    private static readonly string[] KeptFolders =
    [
        "keys",
        KeyFolder,
        StoredCrontabs.Folder,
        StoredJobs.Node + ".shims",
    ];

    protected ArchivedStore() { }

    public string Folder { get; } = Directory.CreateTempSubdirectory("dcron-kept-").FullName;

    public string DataDir => Path.Combine(Folder, "data");

    public string ResponsesFile => Path.Combine(Folder, "answers.json");

    /// <summary>The sockets left behind by the shims of the node that wrote the store.</summary>
    public IReadOnlyList<string> ShimSockets { get; private set; } = [];

    /// <summary>Values for <c>--config</c>, in addition to <c>single.conf</c>.</summary>
    public virtual string[] Configs => [];

    /// <summary>Values for <c>--set</c>.</summary>
    public virtual string[] Settings => [];

    public static async Task<ArchivedStore> StartAsync(string kind, SharedPostgres postgres) =>
        kind switch
        {
            "sqlite" => new ArchivedStore(),
            "postgresql" => new InPostgres(await postgres.CreateDatabaseAsync()),
            "etcd" => new InEtcd(await EtcdServers.StartAsync(1)),
            _ => throw new ArgumentOutOfRangeException(nameof(kind), kind, "There is no such store."),
        };

    public async Task UnpackAsync(string file)
    {
        await ZipFile.ExtractToDirectoryAsync(file, Folder);
        await RewriteBootIdAsync();
        ShimSockets = FindSockets();
        foreach (var socket in ShimSockets)
            ReplaceWithDeadSocket(socket);
        await LoadAsync();
    }

    /// <summary>Archives the store without the directories that a node recreates. A zip file cannot hold a socket, so
    /// each becomes an empty file.</summary>
    public async Task PackAsync(string file)
    {
        await SaveAsync();
        foreach (var folder in Directory.GetDirectories(DataDir).ExceptBy(KeptFolders, Path.GetFileName))
            Directory.Delete(folder, recursive: true);
        foreach (var socket in FindSockets())
        {
            File.Delete(socket);
            await File.WriteAllTextAsync(socket, "");
        }

        File.Delete(file);
        await ZipFile.CreateFromDirectoryAsync(
            Folder,
            file,
            CompressionLevel.SmallestSize,
            includeBaseDirectory: false
        );
    }

    private string[] FindSockets() => Directory.GetFiles(DataDir, "*.sock", SearchOption.AllDirectories);

    // Closing a socket deletes the path that it was bound to, so the file is moved first.
    private void ReplaceWithDeadSocket(string path)
    {
        var bound = Path.Combine(Folder, "socket");
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        socket.Bind(new UnixDomainSocketEndPoint(bound));
        File.Move(bound, path, overwrite: true);
    }

    // The archive simulates a killed process, not a reboot. The node's start records are valid only within one boot, so
    // give them the current boot ID.
    private async Task RewriteBootIdAsync()
    {
        const string BootId = "/proc/sys/kernel/random/boot_id";
        if (!File.Exists(BootId))
            return;
        var boot = (await File.ReadAllTextAsync(BootId)).Trim();
        var written = File.ReadLines(Path.Combine(DataDir, StoredJobs.Node + ".starts")).First().Split('\t')[2];
        foreach (var starts in Directory.GetFiles(DataDir, "*.starts"))
            await File.WriteAllTextAsync(
                starts,
                Regex.Replace(
                    await File.ReadAllTextAsync(starts),
                    @"^(?<process>N\t[^\t]+\t).+$",
                    "${process}" + boot,
                    RegexOptions.Multiline | RegexOptions.ExplicitCapture,
                    TimeSpan.FromSeconds(5)
                )
            );

        var crontabs = Path.Combine(DataDir, StoredCrontabs.Folder);
        // All boot IDs have the same length, so the replacement is safe in the binary state file too.
        foreach (var file in Directory.Exists(crontabs) ? Directory.GetFiles(crontabs) : [])
        {
            var text = Encoding.Latin1.GetString(await File.ReadAllBytesAsync(file));
            await File.WriteAllBytesAsync(
                file,
                Encoding.Latin1.GetBytes(text.Replace(written, boot, StringComparison.Ordinal))
            );
        }
    }

    public virtual async ValueTask DisposeAsync() => await Folders.DeleteAsync(Folder);

    protected virtual Task LoadAsync() => Task.CompletedTask;

    protected virtual Task SaveAsync() => Task.CompletedTask;

    /// <summary>Archives the database as a <c>pg_dump</c> script.</summary>
    private sealed class InPostgres(string connectionString) : ArchivedStore
    {
        public override string[] Configs => [TestNode.ConfigPath("postgresql.conf")];

        public override string[] Settings =>
            [$"dcron.postgresql.connection-string={JsonSerializer.Serialize(connectionString)}"];

        private string DumpFile => Path.Combine(Folder, "dump.sql");

        protected override async Task SaveAsync()
        {
            var to = new NpgsqlConnectionStringBuilder(connectionString);
            var start = new ProcessStartInfo(
                "pg_dump",
                [
                    "--inserts",
                    "--rows-per-insert=100",
                    "--no-owner",
                    "--no-privileges",
                    "-h",
                    to.Host!,
                    "-p",
                    $"{to.Port}",
                    "-U",
                    to.Username!,
                    "-f",
                    DumpFile,
                    to.Database!,
                ]
            );
            start.Environment["PGPASSWORD"] = to.Password;
            using var dump = Process.Start(start)!;
            await dump.WaitForExitAsync();
            Assert.Equal(0, dump.ExitCode);
        }

        protected override async Task LoadAsync()
        {
            // Skip the lines that start with a backslash, which are psql commands rather than SQL.
            var statements = (await File.ReadAllLinesAsync(DumpFile)).Where(line => !line.StartsWith('\\'));
            await using var connection = new NpgsqlConnection(connectionString);
            await connection.OpenAsync();
            await using var command = new NpgsqlCommand(string.Join('\n', statements), connection);
            await command.ExecuteNonQueryAsync();
        }
    }

    /// <summary>Archives the keys and values in modification order.</summary>
    private sealed class InEtcd(EtcdServers etcd) : ArchivedStore
    {
        private const int KeysInOneTransaction = 100;

        private static readonly ByteString AllKeys = ByteString.CopyFrom(0);

        public override string[] Configs => [TestNode.ConfigPath("etcd.conf")];

        public override string[] Settings => [etcd.EndpointsSetting];

        private string KeysFile => Path.Combine(Folder, "keys.json");

        public override async ValueTask DisposeAsync()
        {
            await etcd.DisposeAsync();
            await base.DisposeAsync();
        }

        protected override async Task SaveAsync()
        {
            using var channel = GrpcChannel.ForAddress(
                etcd.Endpoint,
                new GrpcChannelOptions { MaxReceiveMessageSize = null }
            );
            var range = new RangeRequest
            {
                Key = AllKeys,
                RangeEnd = AllKeys,
                SortTarget = RangeRequest.Types.SortTarget.Mod,
                SortOrder = RangeRequest.Types.SortOrder.Ascend,
            };
            var found = await new KV.KVClient(channel).RangeAsync(range);
            await File.WriteAllTextAsync(
                KeysFile,
                JsonSerializer.Serialize(found.Kvs.Select(kv => new[] { kv.Key.ToBase64(), kv.Value.ToBase64() }))
            );
        }

        protected override async Task LoadAsync()
        {
            using var channel = GrpcChannel.ForAddress(etcd.Endpoint);
            var client = new KV.KVClient(channel);
            foreach (
                var part in JsonSerializer
                    .Deserialize<string[][]>(await File.ReadAllTextAsync(KeysFile))!
                    .Chunk(KeysInOneTransaction)
            )
            {
                var puts = part.Select(kv => new RequestOp
                {
                    RequestPut = new PutRequest
                    {
                        Key = ByteString.FromBase64(kv[0]),
                        Value = ByteString.FromBase64(kv[1]),
                    },
                });
                await client.TxnAsync(new TxnRequest { Success = { puts } });
            }
        }
    }
}
