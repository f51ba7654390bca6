using Akka.Persistence.Etcd.Client;
using Dcron.Core.Membership;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Node.Configuration;
using Dcron.Storage;
using Dcron.Storage.Factories;
using Dcron.SystemTests.EndToEnd;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Net.Client;

namespace Dcron.SystemTests.Configuration;

/// <summary>Tests a node's etcd configuration, and its startup errors when etcd is unusable or misconfigured.</summary>
public sealed class EtcdStartSpec : IDisposable
{
    private readonly TestConfigLoader loading = new TestConfigLoader()
        .WithConfig("etcd.conf")
        .Set("dcron.cluster.alone=on");

    public void Dispose() => loading.Dispose();

    [Fact]
    public void Keeps_journal_and_history_in_etcd()
    {
        var config = loading.Load();
        Assert.Null(config.JournalSqlStore);
        Assert.Null(config.HistorySqlStore);
        Assert.Equal(
            (true, true, 256L * 1024 * 1024, "dcron/"),
            (
                config.Etcd!.StoresJournal,
                config.Etcd.StoresHistory,
                config.Etcd.HistoryMaxBytes,
                config.Etcd.Settings.KeyPrefix
            )
        );
        Assert.Empty(config.Warnings);
    }

    [Fact]
    public void The_history_can_use_a_different_store_than_the_journal()
    {
        var config = loading
            .Set(
                "dcron.history.store=sql",
                "dcron.history.provider=PostgreSQL.13",
                "dcron.postgresql.connection-string=Host=h"
            )
            .Load();
        Assert.Equal("Host=h", config.HistorySqlStore!.ConnectionString);
        Assert.False(config.Etcd!.StoresHistory);

        using var other = new TestConfigLoader().Set("dcron.history.store=etcd");
        var single = other.Load();
        Assert.True(single.JournalSqlStore!.IsSqlite);
        Assert.Equal((false, true), (single.Etcd!.StoresJournal, single.Etcd.StoresHistory));
    }

    [Fact]
    public void Compacts_etcd_by_default_even_if_it_only_holds_the_history()
    {
        const string key = "akka.persistence.etcd.compaction.interval";
        using var history = new TestConfigLoader().Set("dcron.history.store=etcd");
        Assert.Equal("5m", history.Load().Hocon.GetString(key));
        Assert.Equal("off", history.Set($"{key}=off").Load().Hocon.GetString(key));
    }

    [Theory]
    [InlineData("akka.persistence.etcd.endpoints=10.0.0.1:2379", "http://host:port")]
    [InlineData("akka.persistence.etcd.username=dcron", "username and password must be set together")]
    [InlineData("akka.persistence.etcd.endpoint=http://h:1", "akka.persistence.etcd.endpoint is not a setting")]
    [InlineData("dcron.history.store=mysql", "expected one of auto, sql, etcd")]
    [InlineData(
        "akka.persistence.snapshot-store.plugin=akka.persistence.snapshot-store.sql",
        "expected both in SQL or both in etcd"
    )]
    public void Rejects_invalid_settings_with_an_explanation(string setting, string words) =>
        Assert.Contains(loading.Set(setting).Problems(), p => p.Contains(words, StringComparison.Ordinal));

    [Fact]
    public void Hides_the_password()
    {
        var config = loading
            .Set("akka.persistence.etcd.username=dcron")
            .WithVariable("AKKA__PERSISTENCE__ETCD__PASSWORD", "hunter2")
            .Load();
        Assert.Equal("hunter2", config.Etcd!.Settings.Password);
        Assert.DoesNotContain("hunter2", config.MaskedHocon + config.Etcd, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Reports_that_etcd_is_unreachable()
    {
        var refusal = await AssertStoreCheckFailsAsync(
            loading
                .Set(
                    "akka.persistence.etcd.endpoints=http://127.0.0.1:1",
                    "akka.persistence.etcd.deadline=2s",
                    "akka.persistence.etcd.attempt-timeout=1s"
                )
                .Load()
        );
        Assert.Contains("The journal in etcd cannot be used.", refusal.Message, StringComparison.Ordinal);
        Assert.Contains("http://127.0.0.1:1", refusal.Message, StringComparison.Ordinal);
        Assert.Contains("akka.persistence.etcd.endpoints", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Rejects_the_store_of_another_cluster_and_names_the_setting_to_change()
    {
        await using var etcd = await EtcdServers.StartAsync(1);
        var config = loading.Set(etcd.EndpointsSetting).Load();
        await using (var store = MemberStore.Create(config.Storage)!)
        {
            var first = new ListedNode(new Incarnation(1), "a", "10.0.0.1:4053");
            await store.HeartbeatAndReadAsync(null, TestContext.Current.CancellationToken);
            var list = MemberList.CreateInitial(
                "c1",
                "payroll",
                new ListChange("1", ListChangeKind.Founded, "a", "", default, [first])
            );
            Assert.True(await store.TryReplaceAsync(list, [], TestContext.Current.CancellationToken));
        }

        var refusal = await AssertStoreCheckFailsAsync(config);

        Assert.Contains(
            "the store belongs to cluster 'payroll', but this node belongs to 'dcron' (dcron.cluster.name)",
            refusal.Message,
            StringComparison.Ordinal
        );
        Assert.Contains("akka.persistence.etcd.key-prefix", refusal.Message, StringComparison.Ordinal);
        await StoreCheck.RunAsync(
            loading.Set("dcron.cluster.name=payroll").Load().Storage,
            TestContext.Current.CancellationToken
        );
    }

    [Fact]
    public async Task Reports_a_wrong_password_without_printing_it()
    {
        await using var etcd = await EtcdServers.StartAsync(1);
        using var channel = GrpcChannel.ForAddress(etcd.Endpoint);
        var auth = new Auth.AuthClient(channel);
        await auth.UserAddAsync(new AuthUserAddRequest { Name = "root", Password = "secret" });
        await auth.UserGrantRoleAsync(new AuthUserGrantRoleRequest { User = "root", Role = "root" });
        await auth.AuthEnableAsync(new AuthEnableRequest());
        loading.Set(etcd.EndpointsSetting);

        await StoreCheck.RunAsync(LoadWithPassword("secret").Storage, TestContext.Current.CancellationToken);
        var refusal = await AssertStoreCheckFailsAsync(LoadWithPassword("hunter2"));

        Assert.Contains(
            "Check akka.persistence.etcd.username ('root') and password",
            refusal.Message,
            StringComparison.Ordinal
        );
        Assert.DoesNotContain("hunter2", refusal.ToString(), StringComparison.Ordinal);

        NodeConfig LoadWithPassword(string password) =>
            loading.Set("akka.persistence.etcd.username=root", $"akka.persistence.etcd.password={password}").Load();
    }

    [Fact]
    public async Task Reports_that_etcd_is_full()
    {
        await using var etcd = await EtcdServers.StartAsync(1, "--quota-backend-bytes=2000000");
        var config = loading.Set(etcd.EndpointsSetting).Load();
        using var connection = new EtcdConnection(config.Etcd!.Settings, TimeProvider.System);
        var put = new PutRequest
        {
            Key = ByteString.CopyFromUtf8("filling"),
            Value = ByteString.CopyFrom(new byte[500_000]),
        };
        var full = await Assert.ThrowsAsync<EtcdException>(async () =>
        {
            for (var i = 0; i < 100; i++)
                await connection.CallAsync(
                    "Put",
                    (e, o) => e.Kv.PutAsync(put, o),
                    TestContext.Current.CancellationToken
                );
        });
        Assert.Equal(EtcdFault.NoSpace, full.Fault);

        var refusal = await AssertStoreCheckFailsAsync(config);

        Assert.Contains("Alarm NOSPACE", refusal.Message, StringComparison.Ordinal);
        Assert.Contains("etcdctl alarm disarm", refusal.Message, StringComparison.Ordinal);
    }

    private static async Task<StartException> AssertStoreCheckFailsAsync(NodeConfig config)
    {
        var refusal = await Assert.ThrowsAsync<StartException>(() =>
            StoreCheck.RunAsync(config.Storage, TestContext.Current.CancellationToken)
        );
        Assert.Equal(NodeExitCode.StoreUnavailable, refusal.ExitCode);
        return refusal;
    }
}
