using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Akka.Persistence.Etcd.Chunks;
using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Journal;
using Akka.Persistence.Etcd.Keys;
using Akka.Persistence.Etcd.Tests.Client;
using Akka.Persistence.Etcd.Tests.Servers;
using Google.Protobuf;

namespace Akka.Persistence.Etcd.Tests.Journal;

/// <summary>Transactions that are sent twice, as happens when the first response is lost.</summary>
public sealed class TransactionRunnerSpec : IDisposable
{
    private readonly EtcdConnection connection;
    private readonly EtcdKeys keys;
    private readonly JournalSettings settings;
    private readonly TransactionRunner commit;

    public TransactionRunnerSpec(SharedEtcd etcd)
    {
        connection = new EtcdConnection(Settings.For([etcd.Endpoint]), TimeProvider.System);
        keys = new EtcdKeys(etcd.NewPrefix());
        settings = JournalSettings.From(EtcdPersistence.DefaultConfiguration.GetConfig(JournalSettings.Section));
        var marks = new TagMarkerCache();
        commit = new TransactionRunner(
            connection,
            keys,
            new LargeWriteCommitter(connection, keys, new ChunkStore(connection, 2), marks, settings.ChunkSize),
            marks,
            TimeProvider.System
        );
    }

    [Fact]
    public async Task Resending_a_committed_transaction_succeeds_without_a_conflict()
    {
        var transaction = CreateTransaction(NewWrite("a", 1, 3, "x"), NewWrite("b", 1, 2, "x"));

        Assert.All(await commit.RunAsync(transaction), Assert.Null);
        Assert.All(await commit.RunAsync(transaction), Assert.Null);
    }

    [Fact]
    public async Task Reports_a_conflict_for_the_events_of_another_writer()
    {
        await commit.RunAsync(CreateTransaction(NewWrite("a", 1, 3, "x")));

        var outcomes = await commit.RunAsync(CreateTransaction(NewWrite("a", 1, 3, "y"), NewWrite("b", 1, 2, "y")));

        Assert.Equal(EtcdFault.Conflict, Assert.IsType<EtcdException>(outcomes[0]).Fault);
        Assert.Null(outcomes[1]);
    }

    [Theory]
    [InlineData(4, true, true)]
    [InlineData(5, true, false)]
    [InlineData(5, false, true)]
    public async Task A_write_after_a_gap_fails_if_gaps_are_forbidden(int number, bool forbidsGaps, bool succeeds)
    {
        await commit.RunAsync(CreateTransaction(NewWrite("a", 1, 3, "x")));
        var next = new Write("a", "x", [.. NewWrite("a", number, number, "x").Records], number)
        {
            ForbidsGaps = forbidsGaps,
        };

        Assert.Equal(succeeds, Assert.Single(await commit.RunAsync(CreateTransaction(next))) is null);
    }

    [Fact]
    public async Task Records_duration_size_and_conflict_metrics()
    {
        var seen = new ConcurrentBag<(string Name, double Value)>();
        using var listener = Listen(seen);

        // The count 97 identifies this test's metrics: no parallel spec commits that many events.
        await commit.RunAsync(CreateTransaction(NewWrite("a", 1, 97, "x")));
        await commit.RunAsync(CreateTransaction(NewWrite("a", 1, 97, "y")));

        Assert.Equal(2, seen.Count(m => m == ("akka.persistence.etcd.commit.events", 97)));
        Assert.Contains(seen, m => m.Name == "akka.persistence.etcd.commit.duration" && m.Value > 0);
        Assert.Contains(seen, m => m.Name == "akka.persistence.etcd.commit.size" && m.Value > 97);
        Assert.Contains(("akka.persistence.etcd.conflicts", 1), seen);
    }

    public void Dispose() => connection.Dispose();

    private static MeterListener Listen(ConcurrentBag<(string, double)> seen)
    {
        var listener = new MeterListener
        {
            InstrumentPublished = (instrument, self) =>
            {
                if (instrument.Meter.Name == "Akka.Persistence.Etcd")
                    self.EnableMeasurementEvents(instrument);
            },
        };
        listener.SetMeasurementEventCallback<double>((instrument, value, _, _) => seen.Add((instrument.Name, value)));
        listener.SetMeasurementEventCallback<long>((instrument, value, _, _) => seen.Add((instrument.Name, value)));
        listener.SetMeasurementEventCallback<int>((instrument, value, _, _) => seen.Add((instrument.Name, value)));
        listener.Start();
        return listener;
    }

    private Write NewWrite(string id, int from, int to, string value) =>
        new(
            id,
            value,
            [
                .. Enumerable
                    .Range(from, to - from + 1)
                    .Select(n => new EventRecord(
                        n,
                        keys.EventKey(id, n),
                        ByteString.CopyFromUtf8(value),
                        [],
                        EndsAtomicWrite: true
                    )),
            ],
            from
        );

    private Transaction CreateTransaction(params Write[] writes)
    {
        var transaction = new Transaction(settings);
        Assert.All(writes, w => Assert.True(transaction.TryAdd(w)));
        return transaction;
    }
}
