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
    private static readonly ListedNode A = new(new Incarnation(-1), "a", "10.0.0.1:4053"), B = new(new Incarnation(2), "zoë", "[::1]:4053");
    private static readonly MemberList Founded = MemberList.First("c1", "payroll", Change("1", ListChangeKind.Founded, A) with { Free = true });
    private static readonly MemberList WithB = Founded.With(Change("2", ListChangeKind.Joined, B));

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Returns_the_last_written_table()
    {
        await using var store = await OpenAsync();
        Assert.Equal((null, true, 0), await store.LookAsync(null, Cancel) is var first ? (first.List, first.IsNew, first.Beats.Length) : default);

        Assert.True(await store.TryReplaceAsync(Founded, [], Cancel));
        await store.LookAsync(null, Cancel);
        Assert.True(await store.TryReplaceAsync(WithB, [], Cancel));

        var read = (await store.LookAsync(null, Cancel)).List!;
        Assert.Equal(StoredList.Write(WithB), StoredList.Write(read));
        Assert.Equal([A, B], read.Members);
        Assert.True(read.Changes[0].Free);
    }

    [Fact]
    public async Task Accepts_only_one_of_several_concurrent_updates()
    {
        await using var store = await OpenAsync();
        await store.LookAsync(null, Cancel);
        Assert.True(await store.TryReplaceAsync(Founded, [], Cancel));
        await using var others = new Opened([.. await Task.WhenAll(Enumerable.Range(0, 5).Select(_ => AgainAsync()))]);
        foreach (var other in others.Stores) await other.LookAsync(null, Cancel);

        var taken = await Task.WhenAll(others.Stores.Select((s, i) => s.TryReplaceAsync(Founded.With(Change($"by {i}", ListChangeKind.Joined, B)), [], Cancel)));

        Assert.Single(taken, t => t);
        Assert.Equal($"by {Array.IndexOf(taken, true)}", (await store.LookAsync(null, Cancel)).List!.Changes[^1].Id);
        Assert.False(await store.TryReplaceAsync(Founded, [], Cancel));
    }

    [Fact]
    public async Task Keeps_the_latest_heartbeat_of_each_node_until_it_is_removed()
    {
        await using var store = await OpenAsync();
        await store.LookAsync(new ListBeat(A, 1, Belongs: false), Cancel);
        await store.LookAsync(new ListBeat(B, 7, Belongs: true), Cancel);

        var seen = await store.LookAsync(new ListBeat(A, 2, Belongs: true), Cancel);
        Assert.Equal([new ListBeat(A, 2, true), new ListBeat(B, 7, true)], seen.Beats.OrderBy(b => b.Node.Name, StringComparer.Ordinal));
        Assert.Equal(2, seen.OwnBeats);

        Assert.True(await store.TryReplaceAsync(Founded, [B.Name], Cancel));
        Assert.Equal([new ListBeat(A, 2, true)], (await store.LookAsync(null, Cancel)).Beats);
    }

    /// <summary>Opens a new, empty store.</summary>
    protected abstract Task<IMemberStore> OpenAsync();

    /// <summary>Opens the most recent store again, as another node would.</summary>
    protected abstract Task<IMemberStore> AgainAsync();

    private static ListChange Change(string id, ListChangeKind kind, params ImmutableArray<ListedNode> nodes) => new(id, kind, "a", "it is \"new\"", Noon, nodes);

    private sealed record Opened(ImmutableArray<IMemberStore> Stores) : IAsyncDisposable
    {
        public async ValueTask DisposeAsync()
        {
            foreach (var store in Stores) await store.DisposeAsync();
        }
    }
}

public sealed class EtcdMemberStoreSpec(EtcdExecutionStoreSpec.Shared shared) : MemberStoreSpec, IClassFixture<EtcdExecutionStoreSpec.Shared>
{
    private static int prefixes;

    private int prefix;

    protected override Task<IMemberStore> OpenAsync()
    {
        prefix = Interlocked.Increment(ref prefixes);
        return AgainAsync();
    }

    protected override Task<IMemberStore> AgainAsync()
    {
        var settings = EtcdStore.Read(ConfigurationFactory.ParseString($"{shared.Server.EndpointsSetting}\nakka.persistence.etcd.key-prefix = \"members{prefix}/\""));
        return Task.FromResult<IMemberStore>(new EtcdMemberStore(settings, TimeProvider.System));
    }
}

public sealed class PostgreSqlMemberStoreSpec(SharedPostgres postgres) : MemberStoreSpec
{
    private string database = "";

    [Fact]
    public async Task Migrates_a_heartbeat_table_that_lacks_the_counter_column()
    {
        var (own, cancel) = (new ListBeat(new ListedNode(new Incarnation(1), "a", "a:4053"), 1, Belongs: true), TestContext.Current.CancellationToken);
        await using var store = await OpenAsync();
        await store.LookAsync(own, cancel);
        await using var source = Npgsql.NpgsqlDataSource.Create(database);
        await using var command = source.CreateCommand("ALTER TABLE dcron_beats DROP COLUMN taken");
        await command.ExecuteNonQueryAsync(cancel);

        Assert.Equal(2, (await store.LookAsync(own, cancel)).OwnBeats);
    }

    protected override async Task<IMemberStore> OpenAsync()
    {
        database = await postgres.CreateDatabaseAsync();
        return await AgainAsync();
    }

    protected override Task<IMemberStore> AgainAsync() => Task.FromResult<IMemberStore>(new PostgreSqlMemberStore(database));
}
