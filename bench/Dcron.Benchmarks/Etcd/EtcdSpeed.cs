using System.Diagnostics.Metrics;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Etcd;

namespace Dcron.Benchmarks;

/// <summary>Compares the etcd plugin's speed with raw transactions on the same server.</summary>
internal sealed class EtcdSpeed(int eventCount) : Scenario
{
    private const int PersistenceIdCount = 1_000;
    private const int SequentialWriteCount = 2_000;
    private const int SnapshotBytes = 50 * 1024 * 1024;
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromMinutes(5);

    public override string Title => $"etcd: {eventCount:#,0} events of 100 bytes";

    protected override async Task RunAsync(NodeUnderTest node, Report report)
    {
        await using var etcd = await EtcdProcess.StartAsync();
        using var raw = new BareEtcd(etcd.Endpoint);
        using var system = ActorSystem.Create(
            "bench",
            ConfigurationFactory
                .ParseString(
                    $$"""
                    akka.loglevel = WARNING
                    akka.persistence.journal.plugin = "akka.persistence.journal.etcd"
                    akka.persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.etcd"
                    akka.persistence.etcd.endpoints = ["{{etcd.Endpoint}}"]
                    """
                )
                .WithFallback(EtcdPersistence.DefaultConfiguration)
        );

        await raw.PutManyAsync(eventCount / 10, "warm/");
        await PersistOnAllWritersAsync(await StartWritersAsync(system, "warm"), eventCount / 10);
        await MeasureThroughputAsync(system, raw, report);
        await MeasureLatencyAsync(system, raw, report);
        await MeasureReplayAsync(system, report);
        await MeasureSnapshotAsync(system, report);
        await system.Terminate().WaitAsync(ReplyTimeout, TimeProvider.System);
    }

    private async Task MeasureThroughputAsync(ActorSystem system, BareEtcd raw, Report report)
    {
        var bare = eventCount / await MeasureSecondsAsync(() => raw.PutManyAsync(eventCount, "bare/"));
        report.AddFigure("bare: puts in transactions of 100", bare, "/s");

        var writers = await StartWritersAsync(system, "many");
        var cost = new EventCostMeter();
        var many = eventCount / await MeasureSecondsAsync(() => PersistOnAllWritersAsync(writers, eventCount));
        report.AddFigure($"{PersistenceIdCount} ids, one event after the other each", many, "/s", atLeast: 0.6 * bare);
        report.AddFigure("  of the bare puts", 100 * many / bare, "%", atLeast: 60);
        cost.AddToReport(report, eventCount);

        cost = new EventCostMeter();
        var together =
            eventCount
            / await MeasureSecondsAsync(() =>
                Task.WhenAll(
                    writers.Select(w =>
                        w.Ask<int>(new EtcdWriter.PersistPipelined(eventCount / PersistenceIdCount), ReplyTimeout)
                    )
                )
            );
        report.AddFigure($"{PersistenceIdCount} ids, PersistAsync", together, "/s", atLeast: 0.6 * bare);
        report.AddFigure("  of the bare puts", 100 * together / bare, "%", atLeast: 60);
        cost.AddToReport(report, eventCount);

        var writer = system.ActorOf(Props.Create(() => new EtcdWriter("one")));
        await writer.Ask<int>(new EtcdWriter.PersistPipelined(0), ReplyTimeout);
        cost = new EventCostMeter();
        var one =
            eventCount
            / await MeasureSecondsAsync(() =>
                writer.Ask<int>(new EtcdWriter.PersistPipelined(eventCount), ReplyTimeout)
            );
        report.AddFigure("one id, PersistAsync", one, "/s", atLeast: 20_000);
        cost.AddToReport(report, eventCount);
    }

    private static async Task MeasureLatencyAsync(ActorSystem system, BareEtcd raw, Report report)
    {
        var put = await raw.MeasurePutLatenciesAsync(SequentialWriteCount);
        var writer = system.ActorOf(Props.Create(() => new EtcdWriter("sequential")));
        var persist = await writer.Ask<double[]>(
            new EtcdWriter.PersistSequentially(SequentialWriteCount),
            ReplyTimeout
        );
        Array.Sort(persist);
        report.AddFigure("bare put, median", ProcessStats.Percentile(put, 0.5), "ms");
        report.AddFigure(
            "persist, median",
            ProcessStats.Percentile(persist, 0.5),
            "ms",
            below: ProcessStats.Percentile(put, 0.5) + 1
        );
        report.AddFigure("persist, 99 of 100", ProcessStats.Percentile(persist, 0.99), "ms");
    }

    private async Task MeasureReplayAsync(ActorSystem system, Report report)
    {
        var seconds = await MeasureSecondsAsync(() =>
            system
                .ActorOf(Props.Create(() => new EtcdWriter("one")))
                .Ask<int>(new EtcdWriter.PersistPipelined(0), ReplyTimeout)
        );
        report.AddFigure("replay", eventCount / seconds, "/s", atLeast: 100_000);
    }

    private static async Task MeasureSnapshotAsync(ActorSystem system, Report report)
    {
        var saver = system.ActorOf(Props.Create(() => new EtcdWriter("snapshots")));
        await saver.Ask<int>(new EtcdWriter.PersistPipelined(1), ReplyTimeout);
        report.AddFigure(
            "snapshot of 50 MB, saved",
            await MeasureSecondsAsync(() => saver.Ask<int>(new EtcdWriter.WriteSnapshot(SnapshotBytes), ReplyTimeout)),
            "s",
            below: 3
        );
        report.AddFigure(
            "snapshot of 50 MB, loaded",
            await MeasureSecondsAsync(() =>
                system
                    .ActorOf(Props.Create(() => new EtcdWriter("snapshots")))
                    .Ask<int>(new EtcdWriter.PersistPipelined(0), ReplyTimeout)
            ),
            "s",
            below: 2
        );
    }

    /// <summary>Starts one writer per persistence id, and waits until all have recovered.</summary>
    private static async Task<IReadOnlyList<IActorRef>> StartWritersAsync(ActorSystem system, string name)
    {
        var writers = Enumerable
            .Range(0, PersistenceIdCount)
            .Select(i => system.ActorOf(Props.Create(() => new EtcdWriter($"{name}-{i}"))))
            .ToList();
        await Task.WhenAll(writers.Select(w => w.Ask<double[]>(new EtcdWriter.PersistSequentially(0), ReplyTimeout)));
        return writers;
    }

    private static Task PersistOnAllWritersAsync(IReadOnlyList<IActorRef> writers, int events) =>
        Task.WhenAll(
            writers.Select(w =>
                w.Ask<double[]>(new EtcdWriter.PersistSequentially(events / PersistenceIdCount), ReplyTimeout)
            )
        );

    private static async Task<double> MeasureSecondsAsync(Func<Task> work)
    {
        var since = TimeProvider.System.GetTimestamp();
        await work();
        return TimeProvider.System.GetElapsedTime(since).TotalSeconds;
    }

    /// <summary>Measures this process's transactions, allocations and CPU per event, including actor
    /// overhead.</summary>
    private sealed class EventCostMeter
    {
        private readonly long allocatedBytesAtStart = GC.GetTotalAllocatedBytes(precise: true);
        private readonly double cpuSecondsAtStart = ProcessStats.ReadCpuSeconds(Environment.ProcessId);
        private readonly MeterListener listener = new();
        private long transactionCount;
        private long committedEventCount;

        public EventCostMeter()
        {
            listener.InstrumentPublished = (instrument, l) =>
            {
                if (instrument.Name == "akka.persistence.etcd.commit.events")
                    l.EnableMeasurementEvents(instrument);
            };
            listener.SetMeasurementEventCallback<int>(
                (_, events, _, _) =>
                {
                    Interlocked.Increment(ref transactionCount);
                    Interlocked.Add(ref committedEventCount, events);
                }
            );
            listener.Start();
        }

        public void AddToReport(Report report, int events)
        {
            listener.Dispose();
            report.AddFigure("  events a transaction", committedEventCount / (double)Math.Max(1, transactionCount));
            report.AddFigure(
                "  allocated an event",
                (GC.GetTotalAllocatedBytes(precise: true) - allocatedBytesAtStart) / (double)events,
                "B"
            );
            report.AddFigure(
                "  CPU an event, without etcd's",
                1e6 * (ProcessStats.ReadCpuSeconds(Environment.ProcessId) - cpuSecondsAtStart) / events,
                "µs"
            );
        }
    }
}
