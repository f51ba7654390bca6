using System.Collections;
using System.Text.Json;
using Dcron.Actors.Protocol;
using Dcron.Actors.Wire;
using Dcron.Cli.Primitives;
using Dcron.Core.Alerts;
using Dcron.Core.Changes;
using Dcron.Core.Channels;
using Dcron.Core.Jobs;
using Dcron.Core.Links;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Node.Configuration;
using Dcron.Storage.Copy;
using Dcron.Storage.Factories;
using Dcron.SystemTests.EndToEnd;

namespace Dcron.SystemTests.StoredData;

/// <summary>Checks that the archived stores from format 2 on contain the data that <see cref="StoredDataSpec"/> claims
/// to read.</summary>
public sealed class StoredContentsSpec(SharedPostgres postgres)
{
    private static readonly string[] Partitions =
    [
        .. Enumerable.Range(0, StoredFeatures.Partitions).Select(index => $"partition-{index}"),
    ];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(StoreFormat.V2, "sqlite")]
    [InlineData(StoreFormat.V2, "postgresql")]
    [InlineData(StoreFormat.V2, "etcd")]
    [InlineData(StoreFormat.V3, "sqlite")]
    [InlineData(StoreFormat.V3, "postgresql")]
    [InlineData(StoreFormat.V3, "etcd")]
    [InlineData(StoreFormat.V4, "sqlite")]
    [InlineData(StoreFormat.V4, "postgresql")]
    [InlineData(StoreFormat.V4, "etcd")]
    public async Task Each_archive_contains_every_kind_of_stored_data(StoreFormat format, string kind)
    {
        await using var store = await ArchivedStore.StartAsync(kind, postgres);
        await store.UnpackAsync(StoredDataMaker.PathOf($"{format:D}", kind + ".zip"));
        var config = NodeConfig.Load(
            ["single.conf", .. store.Configs],
            [$"dcron.data-dir={store.DataDir}", .. store.Settings],
            new Hashtable()
        );
        var answers = JsonElement.Parse(await File.ReadAllTextAsync(store.ResponsesFile, Cancel));

        foreach (var path in (string[])["/api/jobs:deleted", "/api/jobs/revised/audit", "/api/alerts?job=fails"])
            Assert.NotEqual(0, answers.GetProperty(path).GetProperty("items").GetArrayLength());

        // The plugins are configured by HOCON. The connection string is needed only for writing to PostgreSQL.
        await using (var journal = new TargetJournal(config.Storage with { SqlJournal = null }))
        {
            await AssertJournalAsync(journal);
            if (format >= StoreFormat.V3)
            {
                AssertFormat3Answers(answers);
                await AssertFormat3JournalAsync(journal);
                await AssertChannelsAsync(journal, store);
                AssertNodeFiles(store);
            }
        }

        if (format >= StoreFormat.V4)
            await StoredFormat4.AssertArchivedAsync(answers, store, kind);

        await using var history = HistoryStore.Create(config.Storage);
        var packed = JobId.Parse(StoredFeatures.PackedJob);
        var all = await history.ListAsync(packed, null, 100, Cancel);
        var inRows = await history.RowStore.ListAsync(packed, null, 100, Cancel);
        var marked = format == StoreFormat.V4 && kind != "sqlite" ? StoreFormat.V3 : format;
        Assert.Equal(marked, await history.RowStore.ReadFormatAsync(Cancel));
        var onlyInPacks = all.Items.Select(e => e.Id).Except(inRows.Items.Select(e => e.Id));
        Assert.Contains(onlyInPacks, id => answers.TryGetProperty($"/api/executions/{id}", out _));
    }

    private static async Task AssertJournalAsync(TargetJournal journal)
    {
        Assert.Contains(await ReplayAsync(journal, "access"), entry => entry.Manifest == "ate");
        Assert.Contains(await ReadDecodedAsync<AlertEntry>(journal, "alerts"), entry => !entry.Alerts.IsEmpty);

        var changes = await ReadDecodedAsync<RegistryChange>(journal, "links");
        Assert.Equal([StoredJobs.OtherNode], changes.SelectMany(change => change.Added).Select(node => node.Name));
        Assert.Empty(changes.SelectMany(change => change.Gone));

        foreach (var partition in Partitions)
        {
            var entries = await ReplayAsync(journal, partition);
            Assert.Contains(entries, entry => entry.Manifest == "ps");
            Assert.Contains(entries, entry => entry is { Manifest: "pe", Bytes: [0, ..] });
        }
    }

    // StoredDataSpec compares these responses with those of the current node.
    private static void AssertFormat3Answers(JsonElement answers)
    {
        foreach (var (name, document) in StoredFormat3.Definitions)
        {
            var answer = answers.GetProperty($"/api/jobs/{name}");
            Assert.All(JsonElement.Parse(document).EnumerateObject(), field =>
                Assert.Equal(Compact(field.Value), Compact(answer.GetProperty(field.Name)))
            );
        }

        var all = answers.EnumerateObject().Select(answer => answer.Value).ToList();
        Assert.Equal(2, answers.GetProperty("/api/silences").GetProperty("items").GetArrayLength());
        Assert.Equal(
            ["ok", "ok"],
            all.Where(answer => answer.TryGetProperty("credentials", out _))
                .Select(channel => $"{channel.GetProperty("status")}")
        );
        Assert.Contains(all, answer => answer.TryGetProperty("marked", out var marked) && marked.GetBoolean());

        static string Compact(JsonElement value) => JsonSerializer.Serialize(value);
    }

    private static async Task AssertFormat3JournalAsync(TargetJournal journal)
    {
        var alerts = await ReadDecodedAsync<AlertEntry>(journal, "alerts");
        Assert.Equal(2, alerts.SelectMany(entry => entry.Silences).DistinctBy(silence => silence.Id).Count());
        Assert.Contains(alerts.SelectMany(entry => entry.Watches).SelectMany(watch => watch.Open), alert =>
            alert.Acknowledged is not null
        );
        var changes = (await ReadDecodedAsync<ChangeEntry>(journal, "changes")).SelectMany(entry => entry.Updates);
        Assert.Contains(changes, change => change.Header.By == StoredFormat3.Editor && !change.Steps.IsEmpty);

        var snapshots = await ReadDecodedAsync<PartitionSnapshot>(journal, Partitions);
        var jobs = snapshots.SelectMany(snapshot => snapshot.Jobs).ToList();
        Assert.Empty(StoredFormat3.Names.Except(jobs.Select(job => job.Name.Value)));
        Assert.Contains(jobs, job => job.Definition.Crontab is { IsLocal: true } && job.Pause is not null);
        Assert.Contains(jobs, job => job.Definition.Crontab is { IsLocal: false });
        Assert.Contains(snapshots.SelectMany(snapshot => snapshot.ReturnGraces), process =>
            process.Node == StoredJobs.Node
        );
        var events = (await ReadDecodedAsync<PartitionEvents>(journal, Partitions)).SelectMany(entry => entry.Events);
        Assert.Equal(StoredFormat3.MarkedJob, Assert.Single(events.OfType<JobEvent.MarkedSucceeded>()).Job.Value);
    }

    // The stored key decrypts the credentials, both in the journal and in the node's cache.
    private static async Task AssertChannelsAsync(TargetJournal journal, ArchivedStore store)
    {
        var key = new ChannelKey(
            (
                await File.ReadAllTextAsync(
                    Assert.Single(Directory.GetFiles(Path.Combine(store.DataDir, ArchivedStore.KeyFolder)))
                )
            ).Trim()
        );
        var cache = (ChannelEntry)Decode(
            new RawPayload("che", await File.ReadAllBytesAsync(Path.Combine(store.DataDir, "channels.cache")))
        );
        foreach (
            var entries in (List<ChannelEntry>[])[await ReadDecodedAsync<ChannelEntry>(journal, "channels"), [cache]]
        )
        {
            var credentials = entries
                .SelectMany(entry => entry.Saved)
                .ToDictionary(channel => channel.Name, channel => ChannelKey.DecryptCredentials(channel, [key]));
            Assert.Equal(
                (StoredFormat3.ChannelSecret, StoredFormat3.SmtpPassword),
                (credentials["hook"]?["secret"], credentials["mail"]?["smtp.password"])
            );
        }
    }

    private static void AssertNodeFiles(ArchivedStore store)
    {
        var folder = Path.Combine(store.DataDir, StoredCrontabs.Folder);
        Assert.Contains("not now", File.ReadAllText(Path.Combine(folder, "state")), StringComparison.Ordinal);
        Assert.NotEmpty(
            JsonElement
                .Parse(File.ReadAllText(Path.Combine(folder, "files.json")))
                .GetProperty("files")
                .EnumerateObject()
        );
        Assert.Contains(StoredCrontabs.ReadOutbox(store), entry =>
            entry.Contains("offline result", StringComparison.Ordinal)
        );

        // Each of the two executors has a command in its start ledger, and the socket of the shim that ran it.
        Assert.Contains(
            "\nP\thangs-",
            File.ReadAllText(Path.Combine(folder, "local.starts")),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "\nP\tlost.",
            File.ReadAllText(Path.Combine(store.DataDir, "golden.starts")),
            StringComparison.Ordinal
        );
        var shims = store.ShimSockets.Select(socket => Path.GetFileName(Path.GetDirectoryName(socket)));
        Assert.Equal(["golden.shims", "local.shims"], shims.Distinct().Order(StringComparer.Ordinal));
    }

    private static object Decode(RawPayload entry) =>
        new DcronSerializer(null!).FromBinary(entry.Bytes, entry.Manifest) switch
        {
            ClusterStateSnapshot snapshot => snapshot.State,
            var other => other,
        };

    private static async Task<List<T>> ReadDecodedAsync<T>(TargetJournal journal, params string[] streams)
    {
        var entries = new List<T>();
        foreach (var stream in streams)
            entries.AddRange((await ReplayAsync(journal, stream)).Select(Decode).OfType<T>());
        return entries;
    }

    // Reads the latest snapshot and the events after it, as recovery does.
    private static async Task<List<RawPayload>> ReplayAsync(TargetJournal journal, string stream)
    {
        var snapshot = await journal.LoadSnapshotAsync(stream, long.MaxValue, Cancel);
        var (events, _) = await journal.ReadEventsAsync(
            stream,
            (snapshot?.Metadata.SequenceNr ?? 0) + 1,
            long.MaxValue,
            Cancel
        );
        return [.. events.Select(e => e.Payload).Prepend(snapshot?.Snapshot).OfType<RawPayload>()];
    }
}
