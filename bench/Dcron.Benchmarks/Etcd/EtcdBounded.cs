using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Etcd;

namespace Dcron.Benchmarks;

/// <summary>Checks that etcd's database stays bounded. As on a node, several persistence ids save periodic snapshots
/// and delete the events and snapshots before them, while old revisions are compacted.</summary>
internal sealed class EtcdBounded(long eventCount) : Scenario
{
    private const int PersistenceIdCount = 8;
    private const int SampleCount = 20;

    // Revisions that etcd compacts per 100 ms. Its default of 1,000 is below this write rate, which alone would make
    // the database grow.
    private const int CompactionBatchLimit = 20_000;

    private static readonly TimeSpan ShutdownTimeout = TimeSpan.FromMinutes(2);

    public override string Title =>
        $"etcd-bounded: {eventCount:#,0} events of 100 bytes under {PersistenceIdCount} ids, with snapshots, deletes and compaction";

    protected override async Task RunAsync(NodeUnderTest node, Report report)
    {
        await using var etcd = await EtcdProcess.StartAsync(
            "--experimental-compaction-batch-limit",
            $"{CompactionBatchLimit}"
        );
        using var system = ActorSystem.Create(
            "bench",
            ConfigurationFactory
                .ParseString(
                    $$"""
                    akka.loglevel = WARNING
                    akka.persistence.journal.plugin = "akka.persistence.journal.etcd"
                    akka.persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.etcd"
                    akka.persistence.etcd { endpoints = ["{{etcd.Endpoint}}"], compaction.interval = 10s }
                    """
                )
                .WithFallback(EtcdPersistence.DefaultConfiguration)
        );
        var writers = Enumerable
            .Range(0, PersistenceIdCount)
            .Select(i => system.ActorOf(Props.Create(() => new Writer($"bounded-{i}"))))
            .ToList();

        var since = TimeProvider.System.GetTimestamp();
        var sizes = new List<(double Size, double InUse)>();
        Console.WriteLine("       events  seconds  database MiB  in use MiB");
        for (var line = 1; line <= SampleCount; line++)
        {
            await Task.WhenAll(
                writers.Select(w =>
                    w.Ask<long>(new Write(eventCount / SampleCount / PersistenceIdCount), Timeout.InfiniteTimeSpan)
                )
            );
            sizes.Add(await etcd.GetDatabaseSizeAsync());
            Console.WriteLine(
                $"{eventCount * line / SampleCount, 13:#,0}{TimeProvider.System.GetElapsedTime(since).TotalSeconds, 9:0}{sizes[^1].Size, 14:0.0}{sizes[^1].InUse, 12:0.0}"
            );
        }

        var seconds = TimeProvider.System.GetElapsedTime(since).TotalSeconds;
        report.AddFigure("events", eventCount);
        report.AddFigure("events per second", eventCount / seconds);
        report.AddFigure("database after a quarter", sizes[(SampleCount / 4) - 1].Size, "MiB");
        report.AddFigure("database at the end", sizes[^1].Size, "MiB");
        report.AddFigure("database, most in use", sizes.Max(s => s.InUse), "MiB");
        report.AddFigure("RSS of etcd, peak", ProcessStats.ReadPeakResidentMiB(etcd.ProcessId), "MiB");
        await system.Terminate().WaitAsync(ShutdownTimeout, TimeProvider.System);
    }

    private sealed record Write(long EventCount);

    /// <summary>Persists the requested number of events in batches, and replies when all are persisted.</summary>
    private sealed class Writer(string persistenceId) : UntypedPersistentActor
    {
        private const int BatchSize = 1_000;
        private const int EventsPerSnapshot = 20_000;

        private static readonly byte[] EventPayload = new byte[100];
        private static readonly byte[] SnapshotPayload = new byte[200_000];

        private IActorRef replyTo = ActorRefs.Nobody;
        private long remainingEvents;
        private long snapshotSequenceNr;

        public override string PersistenceId => persistenceId;

        protected override void OnCommand(object message)
        {
            switch (message)
            {
                case Write write:
                    replyTo = Sender;
                    remainingEvents = write.EventCount;
                    PersistNextBatch();
                    break;
                case SaveSnapshotSuccess success:
                    DeleteMessages(success.Metadata.SequenceNr);
                    DeleteSnapshots(new SnapshotSelectionCriteria(success.Metadata.SequenceNr - 1));
                    break;
                case SaveSnapshotFailure failure:
                    throw failure.Cause;
                case DeleteMessagesFailure failure:
                    throw failure.Cause;
            }
        }

        protected override void OnRecover(object message)
        {
            // Nothing to recover: every run starts with an empty etcd.
        }

        private void PersistNextBatch()
        {
            var round = (int)Math.Min(BatchSize, remainingEvents);
            if (round == 0)
            {
                replyTo.Tell(LastSequenceNr);
                return;
            }

            for (var i = 0; i < round; i++)
                PersistAsync(EventPayload, _ => { });
            DeferAsync(round, ended =>
            {
                remainingEvents -= ended;
                if (LastSequenceNr - snapshotSequenceNr >= EventsPerSnapshot)
                {
                    snapshotSequenceNr = LastSequenceNr;
                    SaveSnapshot(SnapshotPayload);
                }

                PersistNextBatch();
            });
        }
    }
}
