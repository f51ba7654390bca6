using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Akka.Persistence.Etcd.Client;
using Dcron.Core.Primitives;
using Dcron.Storage.EtcdMembers;
using Dcron.Storage.Managed;
using Dcron.Testing.Processes;
using Etcdserverpb;

namespace Dcron.SystemTests.Storage.Managed;

/// <summary>A single node with a managed etcd.</summary>
public sealed class ManagedEtcdSpec
{
    [Fact]
    public async Task Etcd_survives_restart_adoption_certificate_renewal_port_change_and_snapshot_restore()
    {
        await using var node = new StoreNode("a", "dcron.store.etcd.snapshots=2");
        await node.JoinAsync(null);
        await node.PutAsync("first");
        await AssertStartFailsAsync(NodeExitCode.StoreUnavailable, "stop it first", () => node.RecoverAsync());
        await AssertRejectsUntrustedClientsAsync(node);
        await AssertStatusOutlastsNodeTimeoutAsync(node);

        node.KillEtcd();
        await node.UntilAsync("it is missed", () => node.Log.Contains("etcd exited", StringComparison.Ordinal));
        Assert.Equal("first", await node.GetAsync());

        // Simulate the etcd process that a killed dcrond leaves behind.
        await node.StopAsync();
        Assert.Null(node.Pid);
        var authority = StoreCertificates.RenewIfNeeded(node.Folder, node.Settings.Host, node.GetUtcNow());
        new EtcdProcess(node.Config.Storage, await EtcdProgram.FindAsync("etcd"), authority).Start(
            node.Folder.EtcdDataDirectory
        );
        var left = Assert.NotNull(node.Pid);
        await node.StartAsync();
        Assert.Equal("first", await node.GetAsync());

        foreach (var days in new[] { 1, 2, 70 })
        {
            node.ClockOffset = TimeSpan.FromDays(days);
            await node.UntilAsync("the day has its snapshot", () =>
                node.Log.Contains($"{node.GetUtcNow():yyyy-MM-dd}.db", StringComparison.Ordinal)
            );
        }

        Assert.Equal(2, EtcdMaintenance.ListSnapshots(node.Folder).Length);
        Assert.True(await GetCertificateExpiryAsync(node) > node.GetUtcNow().AddDays(89));
        Assert.Equal(left, node.Pid);

        var snapshot = EtcdMaintenance.ListSnapshots(node.Folder)[^1];
        await node.PutAsync("second");
        await node.StopAsync();
        node.ClockOffset = TimeSpan.Zero;
        await AssertStartFailsAsync(NodeExitCode.UsageError, "Nothing was changed", () =>
            node.RecoverAsync(snapshot, agrees: false)
        );
        await AssertStartFailsAsync(NodeExitCode.StoreUnavailable, "cannot restore", () =>
            node.RecoverAsync(node.Folder.LogFile)
        );
        node.MoveToOtherPorts();
        await node.StartAsync();
        Assert.Equal("second", await node.GetAsync());
        using var admin = new EtcdAdmin(node.Settings);
        await Until.TrueAsync("it has moved", async () =>
            (await admin.ListMembersAsync(default))?[0].PeerUrl == node.Settings.PeerUrl
        );

        await node.StopAsync();
        Directory.Delete(node.Folder.EtcdDataDirectory, recursive: true);
        await AssertStartFailsAsync(NodeExitCode.StoreUnavailable, "recover --snapshot", node.StartAsync);
        await node.RecoverAsync(snapshot);
        await node.StartAsync();
        Assert.Equal("first", await node.GetAsync());
    }

    [Fact]
    public async Task Starts_with_an_expired_certificate_and_recovers_from_a_full_database()
    {
        await using var node = new StoreNode("a", "akka.persistence.etcd.quota=4MiB", "dcron.store.etcd.snapshots=0");
        var then = node.GetUtcNow().AddDays(-200);
        StoreSetup.SaveGrant(node.Config.Storage, StoreSetup.CreateInitialGrant());
        StoreFolder.WriteFileAtomically(node.Folder.CaFile, StoreCertificates.CreateCaPem(then));
        StoreCertificates.RenewIfNeeded(node.Folder, node.Settings.Host, then);
        await node.StartAsync();

        var revision = 0L;
        var full = await Assert.ThrowsAsync<EtcdException>(async () =>
        {
            while (true)
                revision = (await node.PutAsync(new string('x', 100_000))).Header.Revision;
        });
        Assert.Equal(EtcdFault.NoSpace, full.Fault);

        // Compact etcd, as the persistence plugin does every five minutes.
        await node.Client.CallAsync("Compact", (e, o) =>
            e.Kv.CompactAsync(new CompactionRequest { Revision = revision, Physical = true }, o)
        );
        await Until.TrueAsync("it takes writes again", async () =>
        {
            node.ClockOffset += TimeSpan.FromMinutes(1);
            return await Record.ExceptionAsync(() => node.PutAsync("room")) is null;
        });
        Assert.Empty(EtcdMaintenance.ListSnapshots(node.Folder));
    }

    [Theory]
    [InlineData(null, "was not found. Install it (Debian")]
    [InlineData("etcd Version: 3.3.25", "is etcd 3.3; Dcron needs 3.4 or later")]
    [InlineData("hello", "does not appear to be etcd")]
    [InlineData("etcd Version: 3.4.23", "is etcd 3.4, but the cluster's store runs etcd 3.5")]
    [InlineData("etcd Version: 3.7.0", "is etcd 3.7, but the cluster's store runs etcd 3.5")]
    public async Task An_unsuitable_etcd_binary_is_rejected_before_anything_is_written(
        string? versionOutput,
        string expected
    )
    {
        await using var first = new StoreNode("a");
        StoreSetup.SaveGrant(first.Config.Storage, StoreSetup.CreateInitialGrant());
        first.Settings.KnownEtcdMembers.Save(
            first.Settings.KnownEtcdMembers.LastSavedMembership with
            {
                Version = new Version(3, 5),
            }
        );
        var program = Path.Combine(first.DataDir, "etcd");
        if (versionOutput is not null && !OperatingSystem.IsWindows())
        {
            await File.WriteAllTextAsync(program, $"#!/bin/sh\necho {versionOutput}\n");
            File.SetUnixFileMode(program, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }

        await using var node = new StoreNode("b", $"dcron.store.etcd.program={program}");

        await AssertStartFailsAsync(NodeExitCode.ConfigurationError, expected, () => node.JoinAsync(first));
        Assert.Empty(Directory.GetFileSystemEntries(node.DataDir));
    }

    [Fact]
    public async Task Reports_a_port_in_use_and_missing_or_corrupt_files()
    {
        await using var node = new StoreNode("a");
        using var other = new TcpListener(IPAddress.Loopback, node.Settings.PeerPort);
        other.Start();

        await AssertStartFailsAsync(NodeExitCode.PortUnavailable, "Set dcron.store.etcd.peer-port", () =>
            node.JoinAsync(null)
        );
        await AssertStartFailsAsync(NodeExitCode.ConfigurationError, "dcrond init --store etcd", node.StartAsync);
        StoreSetup.SaveGrant(node.Config.Storage, StoreSetup.CreateInitialGrant());
        await File.WriteAllTextAsync(node.Folder.CaFile, "cut");
        await AssertStartFailsAsync(
            NodeExitCode.StoreUnavailable,
            "Copy it from another scheduler node",
            node.StartAsync
        );
        await File.WriteAllTextAsync(node.Folder.MembersFile, "{}");
        await AssertStartFailsAsync(NodeExitCode.StoreUnavailable, "members.json is corrupt", node.StartAsync);
        Directory.CreateDirectory(Path.Combine(node.Folder.EtcdDataDirectory, "member", "wal"));
        await AssertStartFailsAsync(NodeExitCode.StoreUnavailable, "data from a previous member", () =>
            StoreSetup.EnsureMemberCanRunAsync(node.Config.Storage, joins: true, null)
        );
    }

    [Theory]
    [InlineData("akka.persistence.etcd.endpoints=http://127.0.0.1:1", "applies to an external etcd")]
    [InlineData("akka.persistence.journal.sql.provider-name=PostgreSQL.13", "the journal is in PostgreSQL")]
    [InlineData("dcron.store.etcd.peer-port=2379", "needs two ports")]
    [InlineData("dcron.store.etcd.client-port=0", "client-port")]
    public void Rejects_settings_that_conflict_with_a_managed_etcd(string setting, string expected)
    {
        using var loading = new TestConfigLoader();

        Assert.Contains(
            expected,
            Assert.Single(loading.Set("dcron.store.etcd.run=on", setting).Problems()),
            StringComparison.Ordinal
        );
    }

    private static async Task AssertStartFailsAsync(NodeExitCode code, string words, Func<Task> act)
    {
        var refusal = await Assert.ThrowsAsync<StartException>(act);
        Assert.Contains(words, refusal.Message, StringComparison.Ordinal);
        Assert.Equal(code, refusal.ExitCode);
    }

    private static async Task AssertStatusOutlastsNodeTimeoutAsync(StoreNode node)
    {
        var pid = node.Pid;
        using var ofNode = new EtcdAdmin(node.Settings);
        await new Command("sh", "-c", $"kill -STOP {pid}").RunAsync();
        var status = node.RunAsync("status");
        Assert.Null(await ofNode.ListMembersAsync(TestContext.Current.CancellationToken));
        await new Command("sh", "-c", $"kill -CONT {pid}").RunAsync();

        Assert.Equal(NodeExitCode.Ok, (await status).Code);
    }

    private static async Task AssertRejectsUntrustedClientsAsync(StoreNode node)
    {
        await using var other = new StoreNode("other");
        StoreSetup.SaveGrant(other.Config.Storage, StoreSetup.CreateInitialGrant());
        StoreCertificates.RenewIfNeeded(other.Folder, other.Settings.Host, other.GetUtcNow());
        foreach (var url in new[] { node.Settings.ClientUrl, node.Settings.PeerUrl })
        {
            Assert.Contains("etcdserver", await VersionAsync(url, node), StringComparison.Ordinal);
            await Assert.ThrowsAsync<HttpRequestException>(() => VersionAsync(url, other));
            await Assert.ThrowsAsync<HttpRequestException>(() => VersionAsync(url, null));
        }

        async Task<string> VersionAsync(string url, StoreNode? caller)
        {
            var tls = StoreCertificates.CreateClientOptions(node.Folder);
            tls.LocalCertificateSelectionCallback = caller is null
                ? null
                : StoreCertificates.CreateClientOptions(caller.Folder).LocalCertificateSelectionCallback;
            using var http = new HttpClient(new SocketsHttpHandler { SslOptions = tls, UseProxy = false });
            return await http.GetStringAsync(url + "/version");
        }
    }

    private static async Task<DateTimeOffset> GetCertificateExpiryAsync(StoreNode node)
    {
        using var socket = new TcpClient(node.Settings.Host, node.Settings.PeerPort);
        await using var tls = new SslStream(socket.GetStream());
        var options = StoreCertificates.CreateClientOptions(node.Folder);
        options.TargetHost = node.Settings.Host;
        await tls.AuthenticateAsClientAsync(options);
        return new DateTimeOffset(((X509Certificate2)tls.RemoteCertificate!).NotAfter);
    }
}
