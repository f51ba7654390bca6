using System.Collections;
using System.Collections.Concurrent;
using System.CommandLine;
using System.Diagnostics;
using Akka.Persistence.Etcd.Client;
using Dcron.Cli.Primitives;
using Dcron.Core.Primitives;
using Dcron.Node;
using Dcron.Node.Configuration;
using Dcron.Runners.Sidecars;
using Dcron.Storage.EtcdMembers;
using Dcron.Storage.Managed;
using Dcron.Storage.Options;
using Etcdserverpb;
using Google.Protobuf;
using Serilog;
using Serilog.Core;
using Serilog.Events;

namespace Dcron.Fixtures;

/// <summary>A real etcd member as a scheduler node runs it, with a data directory, settings, a log and one long-lived
/// client.</summary>
internal sealed class StoreNode : TimeProvider, ILogEventSink, IAsyncDisposable
{
    private static readonly ConcurrentDictionary<string, bool> Revoked = new();

    private readonly string key = Guid.NewGuid().ToString("N");
    private readonly ConcurrentQueue<string> log = new();
    private ManagedEtcd? etcd;
    private EtcdConnection? client;

    public StoreNode(string name, params string[] more)
    {
        Options =
        [
            $"dcron.node.name={name}",
            $"dcron.data-dir={DataDir}",
            "dcron.store.etcd.run=on",
            .. NewPorts(),
            .. more,
        ];
        Config = NodeConfig.Load([], Options, new Hashtable());
    }

    public string DataDir { get; } = Directory.CreateTempSubdirectory("dcron store-").FullName;

    public string[] Options { get; private set; }

    public NodeConfig Config { get; private set; }

    public ManagedEtcdSettings Settings => Config.Etcd!.ManagedSettings!;

    public StoreFolder Folder => Settings.Folder;

    public EtcdConnection Client =>
        client ??= new EtcdConnection(Config.Etcd!.Settings with { Deadline = Patience }, System);

    public int? Pid => SidecarProcess.Find(Folder.PidFile)?.Pid;

    public string Log => string.Join('\n', log);

    /// <summary>Offset of this node's clock. etcd still uses the machine's clock.</summary>
    public TimeSpan ClockOffset { get; set; }

    public override DateTimeOffset GetUtcNow() => System.GetUtcNow() + ClockOffset;

    public void Emit(LogEvent logEvent) => log.Enqueue($"{logEvent.Timestamp:mm:ss} {logEvent.RenderMessage()}");

    public void Revoke() => Revoked[key] = true;

    public void MoveToOtherPorts() => Options = [.. Options, .. NewPorts()];

    /// <summary>Makes etcd take a snapshot after a few writes instead of ten thousand, so that its membership comes
    /// from a snapshot.</summary>
    public void SnapshotFrequently()
    {
        var program = Path.Combine(DataDir, "etcd");
        File.WriteAllText(program, "#!/bin/sh\nexec etcd \"$@\" --snapshot-count=2\n");
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(program, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        Options = [.. Options, $"dcron.store.etcd.program={program}"];
    }

    /// <param name="other">An existing member, or null to create a new store.</param>
    public async Task<string> JoinAsync(StoreNode? other)
    {
        var grant = other is null ? StoreSetup.CreateInitialGrant() : StoreSetup.CreateJoinGrant(other.Config.Storage)!;
        await StoreSetup.EnsureMemberCanRunAsync(Config.Storage, grant);
        var output = StoreSetup.SaveGrant(Config.Storage, grant);
        await StartAsync();
        return output;
    }

    public async Task StartAsync()
    {
        Config = NodeConfig.Load([], Options, new Hashtable());
        var logger = new LoggerConfiguration().WriteTo.Sink(this).CreateLogger();
        etcd = await ManagedEtcd.StartAsync(
            Config.Storage,
            new Revocations(() => key, Revoked.ContainsKey),
            logger,
            this
        );
    }

    public async Task StopAsync()
    {
        client?.Dispose();
        if (etcd is not null)
            await etcd.DisposeAsync();
        etcd = null;
        client = null;
    }

    public void KillEtcd()
    {
        using var process = Process.GetProcessById(Pid!.Value);
        process.Kill();
    }

    public Task UntilAsync(string what, Func<bool> condition) =>
        Until.TrueAsync($"{Config.Name}: {what}", condition, () => Log);

    public Task UntilReportContainsAsync(string words) =>
        UntilAsync(words, () =>
            Settings.KnownEtcdMembers.LatestReport?.Text.Contains(words, StringComparison.Ordinal) == true
        );

    /// <summary>Waits until every member responds and has registered its node's key, which revocation
    /// requires.</summary>
    public async Task UntilAllKeysRegisteredAsync()
    {
        using var admin = new EtcdAdmin(Settings);
        await Until.TrueAsync("all are noted", async () =>
            (await admin.ListMembersAsync(default))?.All(m => m is { KeyFingerprint: not "", IsHealthy: true }) == true
        );
    }

    public Task<PutResponse> PutAsync(string value) =>
        WhenAvailableAsync(() =>
            Client.CallAsync("Put", (e, o) =>
                e.Kv.PutAsync(
                    new PutRequest { Key = ByteString.CopyFromUtf8("k"), Value = ByteString.CopyFromUtf8(value) },
                    o
                )
            )
        );

    public Task<string> GetAsync() =>
        WhenAvailableAsync(async () =>
            (await Client.RangeAsync("Get", new RangeRequest { Key = ByteString.CopyFromUtf8("k") }))
                .Kvs.Single()
                .Value.ToStringUtf8()
        );

    public Task RecoverAsync(string? snapshot = null, bool agrees = true) =>
        new QuorumRecovery(Config.Storage, TextWriter.Null, this)
            .RunAsync(snapshot, _ => agrees, default)
            .WaitAsync(Patience, System);

    /// <summary>Runs <c>dcrond store ...</c>.</summary>
    public async Task<(NodeExitCode? Code, string Said)> RunAsync(params string[] words)
    {
        await using var output = new StringWriter();
        string[] call = ["store", .. words, .. Options.Select(o => $"--set={o}")];
        var console = new InvocationConfiguration
        {
            Output = output,
            Error = output,
            ProcessTerminationTimeout = null,
        };
        return ((await NodeCommandLine.RunAsync(call, new Hashtable(), console, this)).ExitCode, output.ToString());
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        await EtcdProcess.StopOrphanAsync(Folder);
        TestContext.Current.TestOutputHelper?.WriteLine($"{Config.Name}:\n{Log}");
        await Folders.DeleteAsync(DataDir);
    }

    private static string[] NewPorts() =>
        [$"dcron.store.etcd.client-port={FreePorts.Next()}", $"dcron.store.etcd.peer-port={FreePorts.Next()}"];

    private async Task<T> WhenAvailableAsync<T>(Func<Task<T>> work)
    {
        using var timeout = new CancellationTokenSource(Patience, System);
        return await etcd!.RunWhenAvailableAsync(work, timeout.Token);
    }
}
