using Akka.Configuration;
using Dcron.Actors.History;
using Dcron.Actors.History.Packs;
using Dcron.Actors.Protocol;
using Dcron.Storage.Etcd;
using Dcron.Storage.Options;
using Dcron.SystemTests.EndToEnd;
using Dcron.SystemTests.Storage.Packs;
using static Dcron.Fixtures.Records;

namespace Dcron.SystemTests.Storage;

public sealed class EtcdRunCountsSpec(EtcdExecutionStoreSpec.EtcdFixture etcd)
    : IClassFixture<EtcdExecutionStoreSpec.EtcdFixture>
{
    // The second node neither counts nor knows of the counts, like an earlier release.
    [Theory]
    [InlineData(1, 50)]
    [InlineData(2, 400)]
    public async Task Equal_a_full_scan_after_resends_trimming_and_late_results_of_any_node(int seed, int seconds)
    {
        await using var scanned = Open(etcd.Server.EndpointsSetting, $"scanned{seed}", counts: false);
        await using var counting = Open(etcd.Server.EndpointsSetting, $"counted{seed}", counts: true);
        await using var earlier = Open(etcd.Server.EndpointsSetting, $"counted{seed}", counts: false);
        PackedHistory[] nodes = [new(earlier, TimeProvider.System), new(counting, TimeProvider.System)];
        await new TwinHistories(seed + 10, scanned, nodes[..1]) { SecondsBetweenDueTimes = seconds }.RunAsync(8);
        await StartCountingAsync(counting);

        await new TwinHistories(seed, scanned, nodes) { SecondsBetweenDueTimes = seconds }.RunAsync(40, async () =>
            Assert.Equal(await ReadViewsAsync(scanned), await ReadViewsAsync(counting))
        );

        Assert.True(counting.HasRunCounts);
    }

    [Fact]
    public async Task Give_way_to_a_scan_when_etcd_has_no_space()
    {
        await using var full = await EtcdServers.StartAsync(1, "--quota-backend-bytes=2000000");
        await using var counting = Open(full.EndpointsSetting, "full", counts: true);
        await using var scanned = Open(full.EndpointsSetting, "full", counts: false);
        await StartCountingAsync(counting);

        await Assert.ThrowsAsync<StoreUnavailableException>(async () =>
        {
            for (var i = 0; i < 100; i++)
                await scanned.WriteAsync([Attempt(Noon.AddMinutes(i), output: new string('x', 400_000))], [], default);
        });

        Assert.Equal(await ReadViewsAsync(scanned), await ReadViewsAsync(counting));
        Assert.False(counting.HasRunCounts);
        await counting.RunMaintenanceAsync(default);
        Assert.Contains("space", counting.CountingFailure, StringComparison.Ordinal);
    }

    private static async Task StartCountingAsync(EtcdExecutionStore store)
    {
        await store.RunMaintenanceAsync(default);
        await Until.TrueAsync("the runs are counted", () => Task.FromResult(store.HasRunCounts));
    }

    private static async Task<List<object?>> ReadViewsAsync(IExecutionStore store)
    {
        var (from, to) = (Noon.AddHours(-1), Noon.AddHours(2));
        var chart = await store.ReadChartAsync(new(from, to, TimeSpan.FromMinutes(2), null), default);
        var summaries = await store.SummarizeAsync(from, to, default);
        return
        [
            .. chart.Steps.Select(step => $"{step} {string.Join(' ', step.Outcomes)}"),
            .. summaries.OrderBy(one => one.Job).SelectMany(Summaries.Normalize),
        ];
    }

    private static EtcdExecutionStore Open(string endpoints, string prefix, bool counts) =>
        new(
            EtcdStoreOptions.ReadSettings(
                ConfigurationFactory.ParseString($"{endpoints}\nakka.persistence.etcd.key-prefix = \"{prefix}/\"")
            ),
            100_000_000,
            TimeProvider.System
        )
        {
            MinRunsToCount = counts ? 0 : int.MaxValue,
        };
}
