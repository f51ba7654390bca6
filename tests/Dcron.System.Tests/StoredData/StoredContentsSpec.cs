using System.Collections;
using System.Text.Json;
using Dcron.Actors.Wire;
using Dcron.Cli.Primitives;
using Dcron.Core.Alerts;
using Dcron.Core.Links;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Node.Configuration;
using Dcron.Storage.Copy;
using Dcron.Storage.Factories;
using Dcron.SystemTests.EndToEnd;

namespace Dcron.SystemTests.StoredData;

/// <summary>The kept stores of format 2 contain what <see cref="StoredDataSpec"/> claims to read.</summary>
public sealed class StoredContentsSpec(SharedPostgres postgres)
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("sqlite")]
    [InlineData("postgresql")]
    [InlineData("etcd")]
    public async Task Format_2_holds_something_of_every_kind(string kind)
    {
        await using var store = await KeptStore.StartAsync(kind, postgres);
        await store.UnpackAsync(StoredDataMaker.PathOf("2", kind + ".zip"));
        var config = NodeConfig.Load(["single.conf", .. store.Configs], [$"dcron.data-dir={store.Data}", .. store.Settings], new Hashtable());
        var answers = JsonElement.Parse(await File.ReadAllTextAsync(store.Answers, Cancel));

        foreach (var path in (string[])["/api/jobs:deleted", "/api/jobs/revised/audit", "/api/alerts?job=fails"])
            Assert.NotEqual(0, answers.GetProperty(path).GetProperty("items").GetArrayLength());
        await AssertJournalAsync(config);

        await using var history = HistoryStore.Of(config.Storage);
        var packed = JobId.Of(StoredFeatures.Packed);
        var (all, inRows) = (await history.ListAsync(packed, null, 100, Cancel), await history.Rows.ListAsync(packed, null, 100, Cancel));
        Assert.Equal(StoreFormat.V2, await history.Rows.ReadFormatAsync(Cancel));
        var onlyInPacks = all.Items.Select(e => e.Id).Except(inRows.Items.Select(e => e.Id));
        Assert.Contains(onlyInPacks, id => answers.TryGetProperty($"/api/executions/{id}", out _));
    }

    private static async Task AssertJournalAsync(NodeConfig config)
    {
        // The plugins go by the HOCON; the connection string is only for writing to PostgreSQL.
        await using var journal = new TargetJournal(config.Storage with { Journal = null });
        Assert.Contains(await ReplayedAsync("access"), entry => entry.Manifest == "ate");
        Assert.Contains((await ReplayedAsync("alerts")).Select(Read), entry => entry is AlertEntry { Alerts.IsEmpty: false });

        var changes = (await ReplayedAsync("links")).Select(Read).OfType<RegistryChange>().ToList();
        Assert.Equal([StoredJobs.OtherNode], changes.SelectMany(change => change.Added).Select(node => node.Name));
        Assert.Empty(changes.SelectMany(change => change.Gone));

        for (var partition = 0; partition < StoredFeatures.Partitions; partition++)
        {
            var entries = await ReplayedAsync($"partition-{partition}");
            Assert.Contains(entries, entry => entry.Manifest == "ps");
            Assert.Contains(entries, entry => entry is { Manifest: "pe", Bytes: [0, ..] });
        }

        static object Read(Stored entry) => new DcronSerializer(null!).FromBinary(entry.Bytes, entry.Manifest);

        // What recovery reads: the latest snapshot and the events after it.
        async Task<List<Stored>> ReplayedAsync(string stream)
        {
            var snapshot = await journal.LoadAsync(stream, long.MaxValue, Cancel);
            var (events, _) = await journal.ReadAsync(stream, (snapshot?.Metadata.SequenceNr ?? 0) + 1, long.MaxValue, Cancel);
            return [.. events.Select(e => e.Payload).Prepend(snapshot?.Snapshot).OfType<Stored>()];
        }
    }
}
