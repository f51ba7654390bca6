using Akka.Configuration;
using Akka.Persistence.Etcd.Client;
using Dcron.Actors.History;
using Dcron.Actors.Protocol;
using Dcron.Core.Executions;
using Dcron.Core.Primitives;
using Dcron.Storage.Etcd;
using Dcron.Storage.Options;
using Dcron.SystemTests.EndToEnd;
using Google.Protobuf;
using static Dcron.Fixtures.Records;

namespace Dcron.SystemTests.Storage;

public sealed class EtcdExecutionStoreSpec(EtcdExecutionStoreSpec.EtcdFixture shared)
    : ExecutionStoreSpec,
        IClassFixture<EtcdExecutionStoreSpec.EtcdFixture>
{
    private static readonly CancellationToken Cancel = CancellationToken.None;
    private static int prefixCount;

    protected override Task<IExecutionStore> OpenAsync() => Task.FromResult<IExecutionStore>(CreateStore());

    [Fact]
    public async Task Round_trips_output_larger_than_the_etcd_request_limit()
    {
        await using var store = CreateStore();
        var output = string.Concat(Enumerable.Range(0, 150_000).Select(i => $"{i} größer ✓\n"));
        Assert.True(output.Length > 1_500_000);
        var written = Attempt(Noon, output: output);
        await store.WriteAsync([written, Attempt(Noon, node: "n2", output: "small")], [], Cancel);

        var found = await store.FindAsync(written.Id.Execution, Cancel);
        Assert.Equal([output, "small"], found!.Attempts.Select(a => a.Output));

        var shorter = written with
        {
            Output = "shorter",
            Result = written.Result with { FinishedAt = Noon.AddHours(1) },
        };
        await store.WriteAsync([shorter], [], Cancel);
        Assert.Equal("shorter", (await store.FindAsync(written.Id.Execution, Cancel))!.Attempts[0].Output);

        Assert.Equal(2, await store.TrimOlderAsync(Noon.AddHours(2), [], 100, Cancel));
        Assert.Null(await store.FindAsync(written.Id.Execution, Cancel));
    }

    [Fact]
    public async Task Evicts_the_oldest_executions_to_stay_within_the_size_limit()
    {
        await using var store = CreateStore(maxBytes: 20_000);
        for (var i = 0; i < 100; i++)
            await store.WriteAsync([Attempt(Noon.AddMinutes(i), output: new string('x', 500))], [], Cancel);

        var kept = (await store.ListAsync(Backup, null, 200, Cancel)).Items;
        Assert.InRange(kept.Length, 10, 20);
        Assert.Equal(Noon.AddMinutes(99), kept[0].Id.Due);
        Assert.Equal(kept.Length - 1, (int)(kept[0].Id.Due - kept[^1].Id.Due).TotalMinutes);
        Assert.Equal(
            kept[^1].Id.Due.AddMinutes(-1),
            (await store.ReadRangeAsync(Backup, Noon, Noon.AddDays(1), Cancel)).TrimmedThrough
        );
    }

    [Fact]
    public async Task Enforces_the_size_limit_on_a_multi_page_history_whose_due_times_span_a_century()
    {
        await using var store = CreateStore(maxBytes: 200_000);
        var dueTimes = Enumerable.Range(-4_500, 10_500).Select(i => Noon.AddDays(4 * i)).ToList();
        await store.WriteAsync([.. dueTimes.Select(due => Attempt(due))], [], Cancel);

        var kept = (await store.ListAsync(Backup, null, dueTimes.Count, Cancel)).Items;
        Assert.InRange(kept.Length, 100, 1_000);
        Assert.Equal(dueTimes.TakeLast(kept.Length), kept.Select(execution => execution.Id.Due).Order());
    }

    [Fact]
    public async Task The_size_limit_evicts_only_the_old_output_of_the_job_with_the_most_output()
    {
        await using var store = CreateStore(maxBytes: 400_000);
        var monthly = Attempt(Noon.AddDays(-20), JobId.Parse("monthly"), output: new string('m', 5_000));
        await store.WriteAsync([monthly], [], Cancel);
        Assert.Null(store.LastEviction);

        var chatty = Enumerable
            .Range(0, 40)
            .Select(i => Attempt(Noon.AddSeconds(i), output: new string('x', 80_000)))
            .ToList();
        foreach (var attempt in chatty)
            await store.WriteAsync([attempt], [], Cancel);

        Assert.Equal(monthly.Output, (await FindAsync(monthly))?.Output);
        Assert.Equal(chatty.Count, (await store.ListAsync(Backup, null, 100, Cancel)).Items.Length);
        Assert.Equal(chatty[^1].Output, (await FindAsync(chatty[^1]))?.Output);
        const string removed = "[output removed: the history reached dcron.history.etcd.max-size]\n";
        Assert.Equal(chatty[^6] with { Output = removed, TruncatedOutputBytes = 80_000 }, await FindAsync(chatty[^6]));
        Assert.Equal("older output or runs of backup", store.LastEviction?.Description);

        async Task<AttemptRecord?> FindAsync(AttemptRecord written) =>
            (await store.FindAsync(written.Id.Execution, Cancel))?.Attempts[0];
    }

    [Fact]
    public async Task Stays_within_the_size_limit_when_records_are_large_without_output()
    {
        await using var store = CreateStore(maxBytes: 100_000);
        for (var i = 0; i < 30; i++)
            await store.WriteAsync([Attempt(Noon.AddMinutes(i), reason: new string('r', 10_000))], [], Cancel);

        Assert.InRange((await store.ListAsync(Backup, null, 100, Cancel)).Items.Length, 5, 10);
    }

    [Fact]
    public async Task Can_be_read_while_etcd_has_no_space()
    {
        await using var full = await EtcdServers.StartAsync(1, "--quota-backend-bytes=2000000");
        var settings = EtcdStoreOptions.ReadSettings(ConfigurationFactory.ParseString(full.EndpointsSetting));
        await using (var store = new EtcdExecutionStore(settings, 100_000_000, TimeProvider.System))
        {
            await store.InitializeAsync(Cancel);
            await store.WriteAsync([Attempt(Noon, output: "kept")], [], Cancel);
            var refusal = await Assert.ThrowsAsync<StoreUnavailableException>(async () =>
            {
                for (var i = 1; i < 100; i++)
                    await store.WriteAsync([Attempt(Noon.AddMinutes(i), output: new string('x', 400_000))], [], Cancel);
            });
            Assert.Contains("quota", refusal.Message, StringComparison.Ordinal);
        }

        await using var again = new EtcdExecutionStore(settings, 100_000_000, TimeProvider.System);
        await again.InitializeAsync(Cancel);
        Assert.Equal("kept", (await again.FindAsync(Attempt(Noon).Id.Execution, Cancel))!.Attempts[0].Output);
    }

    [Fact]
    public async Task Refuses_a_history_of_a_newer_release()
    {
        var settings = CreateSettings();
        using var connection = new EtcdConnection(settings, TimeProvider.System);
        var put = new Etcdserverpb.PutRequest
        {
            Key = ByteString.CopyFromUtf8(settings.KeyPrefix + "h/version"),
            Value = ByteString.CopyFromUtf8("999"),
        };
        await connection.CallAsync("Put", (e, o) => e.Kv.PutAsync(put, o), Cancel);
        await using var store = new EtcdExecutionStore(settings, 1_000_000, TimeProvider.System);
        var error = await Assert.ThrowsAsync<StoreUnavailableException>(() => store.InitializeAsync(Cancel));
        Assert.Contains("schema version 999, written by a newer dcrond", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Reports_an_unreachable_etcd()
    {
        await using var store = new EtcdExecutionStore(
            CreateSettings("http://127.0.0.1:1", "deadline = 500ms, attempt-timeout = 400ms"),
            1_000_000,
            TimeProvider.System
        );
        var error = await Assert.ThrowsAsync<StoreUnavailableException>(() => store.InitializeAsync(Cancel));
        Assert.Contains("Cannot access the history in etcd: ", error.Message, StringComparison.Ordinal);
        Assert.Contains("http://127.0.0.1:1", error.Message, StringComparison.Ordinal);
        Assert.Contains("akka.persistence.etcd.endpoints", error.Message, StringComparison.Ordinal);
    }

    private EtcdExecutionStore CreateStore(long maxBytes = 100_000_000) =>
        new(CreateSettings(), maxBytes, TimeProvider.System);

    private EtcdSettings CreateSettings(string? endpoint = null, string more = "") =>
        EtcdStoreOptions.ReadSettings(
            ConfigurationFactory.ParseString(
                $$"""akka.persistence.etcd { endpoints = ["{{endpoint ?? shared.Server.Endpoint}}"], key-prefix = "history-{{Interlocked.Increment(ref prefixCount)}}/", {{more}} }"""
            )
        );

    public sealed class EtcdFixture : IAsyncLifetime
    {
        internal EtcdServers Server { get; private set; } = null!;

        public async ValueTask InitializeAsync() => Server = await EtcdServers.StartAsync(1);

        public ValueTask DisposeAsync() => Server is null ? ValueTask.CompletedTask : Server.DisposeAsync();
    }
}
