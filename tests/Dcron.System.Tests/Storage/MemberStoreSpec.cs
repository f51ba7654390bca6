using System.Collections.Immutable;
using Akka.Configuration;
using Dcron.Core.Membership;
using Dcron.Core.Nodes;
using Dcron.Storage.Etcd;
using Dcron.Storage.Formats;
using Dcron.Storage.Options;
using Dcron.Storage.Sql;
using Dcron.SystemTests.EndToEnd;

namespace Dcron.SystemTests.Storage;

/// <summary>Contract tests for every store that holds the membership table.</summary>
public abstract class MemberStoreSpec
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);
    private static readonly ListedNode A = new(new Incarnation(-1), "a", "10.0.0.1:4053"),
        B = new(new Incarnation(2), "zoë", "[::1]:4053");
    private static readonly MemberList Founded = MemberList.CreateInitial(
        "c1",
        "payroll",
        Change("1", ListChangeKind.Founded, A) with
        {
            Free = true,
        }
    );
    private static readonly MemberList WithB = Founded.WithChange(Change("2", ListChangeKind.Joined, B));

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Returns_the_most_recently_written_membership_table()
    {
        await using var store = await OpenAsync();
        Assert.Equal(
            (null, true, 0),
            await store.HeartbeatAndReadAsync(null, Cancel) is var first
                ? (first.Table, first.IsNewStore, first.Heartbeats.Length)
                : default
        );

        Assert.True(await store.TryReplaceAsync(Founded, [], Cancel));
        await store.HeartbeatAndReadAsync(null, Cancel);
        Assert.True(await store.TryReplaceAsync(WithB, [], Cancel));

        var read = (await store.HeartbeatAndReadAsync(null, Cancel)).Table!;
        Assert.Equal(StoredMemberList.Serialize(WithB), StoredMemberList.Serialize(read));
        Assert.Equal([A, B], read.Members);
        Assert.True(read.Changes[0].Free);
    }

    [Fact]
    public async Task Accepts_only_one_of_several_concurrent_updates()
    {
        await using var store = await OpenAsync();
        await store.HeartbeatAndReadAsync(null, Cancel);
        Assert.True(await store.TryReplaceAsync(Founded, [], Cancel));
        await using var others = new OpenStores([
            .. await Task.WhenAll(Enumerable.Range(0, 5).Select(_ => ReopenAsync())),
        ]);
        foreach (var other in others.Stores)
            await other.HeartbeatAndReadAsync(null, Cancel);

        var taken = await Task.WhenAll(
            others.Stores.Select(
                (s, i) => s.TryReplaceAsync(Founded.WithChange(Change($"by {i}", ListChangeKind.Joined, B)), [], Cancel)
            )
        );

        Assert.Single(taken, t => t);
        Assert.Equal(
            $"by {Array.IndexOf(taken, true)}",
            (await store.HeartbeatAndReadAsync(null, Cancel)).Table!.Changes[^1].Id
        );
        Assert.False(await store.TryReplaceAsync(Founded, [], Cancel));
    }

    [Fact]
    public async Task Keeps_the_latest_heartbeat_of_each_node_until_it_is_removed()
    {
        await using var store = await OpenAsync();
        await store.HeartbeatAndReadAsync(new StoreHeartbeat(A, 1, IsInCluster: false), Cancel);
        await store.HeartbeatAndReadAsync(new StoreHeartbeat(B, 7, IsInCluster: true), Cancel);

        var seen = await store.HeartbeatAndReadAsync(new StoreHeartbeat(A, 2, IsInCluster: true), Cancel);
        Assert.Equal(
            [new StoreHeartbeat(A, 2, true), new StoreHeartbeat(B, 7, true)],
            seen.Heartbeats.OrderBy(b => b.Node.Name, StringComparer.Ordinal)
        );

        Assert.True(await store.TryReplaceAsync(Founded, [B.Name], Cancel));
        Assert.Equal([new StoreHeartbeat(A, 2, true)], (await store.HeartbeatAndReadAsync(null, Cancel)).Heartbeats);
    }

    /// <summary>Opens a new, empty store.</summary>
    protected abstract Task<IMemberStore> OpenAsync();

    /// <summary>Opens the most recent store again, as another node would.</summary>
    protected abstract Task<IMemberStore> ReopenAsync();

    private static ListChange Change(string id, ListChangeKind kind, params ImmutableArray<ListedNode> nodes) =>
        new(id, kind, "a", "it is \"new\"", Noon, nodes);

    private sealed record OpenStores(ImmutableArray<IMemberStore> Stores) : IAsyncDisposable
    {
        public async ValueTask DisposeAsync()
        {
            foreach (var store in Stores)
                await store.DisposeAsync();
        }
    }
}

public sealed class EtcdMemberStoreSpec(EtcdExecutionStoreSpec.EtcdFixture shared)
    : MemberStoreSpec,
        IClassFixture<EtcdExecutionStoreSpec.EtcdFixture>
{
    private static int prefixCount;

    private int prefix;

    protected override Task<IMemberStore> OpenAsync()
    {
        prefix = Interlocked.Increment(ref prefixCount);
        return ReopenAsync();
    }

    protected override Task<IMemberStore> ReopenAsync()
    {
        var settings = EtcdStoreOptions.ReadSettings(
            ConfigurationFactory.ParseString(
                $"{shared.Server.EndpointsSetting}\nakka.persistence.etcd.key-prefix = \"members{prefix}/\""
            )
        );
        return Task.FromResult<IMemberStore>(new EtcdMemberStore(settings, TimeProvider.System));
    }
}

public sealed class PostgreSqlMemberStoreSpec(SharedPostgres postgres) : MemberStoreSpec
{
    private string database = "";

    [Fact]
    public async Task Migrates_a_heartbeat_table_that_lacks_the_counter_column()
    {
        var own = new StoreHeartbeat(new ListedNode(new Incarnation(1), "a", "a:4053"), 1, IsInCluster: true);
        var cancel = TestContext.Current.CancellationToken;
        await using var store = await OpenAsync();
        await store.HeartbeatAndReadAsync(own, cancel);
        await using var source = Npgsql.NpgsqlDataSource.Create(database);
        await using var command = source.CreateCommand("ALTER TABLE dcron_beats DROP COLUMN taken");
        await command.ExecuteNonQueryAsync(cancel);

        Assert.Equal([own], (await store.HeartbeatAndReadAsync(own, cancel)).Heartbeats);
    }

    protected override async Task<IMemberStore> OpenAsync()
    {
        database = await postgres.CreateDatabaseAsync();
        return await ReopenAsync();
    }

    protected override Task<IMemberStore> ReopenAsync() =>
        Task.FromResult<IMemberStore>(new PostgreSqlMemberStore(database));
}
