using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Akka.Persistence.Etcd.Housekeeping;

namespace Akka.Persistence.Etcd;

/// <summary>The instruments of the meter "Akka.Persistence.Etcd".</summary>
internal static class EtcdMetrics
{
    private static readonly Meter Meter = new("Akka.Persistence.Etcd");

    public static readonly Histogram<double> CommitDuration = Meter.CreateHistogram<double>(
        "akka.persistence.etcd.commit.duration",
        "s",
        "Duration of journal transactions, including retries."
    );

    public static readonly Histogram<int> EventsPerCommit = Meter.CreateHistogram<int>(
        "akka.persistence.etcd.commit.events",
        "{event}",
        "Events per transaction."
    );

    public static readonly UpDownCounter<int> TransactionsInFlight = Meter.CreateUpDownCounter<int>(
        "akka.persistence.etcd.commit.in_flight",
        "{transaction}",
        "Journal transactions in flight."
    );

    public static readonly Counter<long> CommittedBytes = Meter.CreateCounter<long>(
        "akka.persistence.etcd.commit.size",
        "By",
        "Bytes of keys and values sent in journal transactions."
    );

    public static readonly Counter<long> WriteConflicts = Meter.CreateCounter<long>(
        "akka.persistence.etcd.conflicts",
        "{write}",
        "Writes that failed because another writer had used the sequence number."
    );

    public static readonly Counter<long> WriteFailures = Meter.CreateCounter<long>(
        "akka.persistence.etcd.failures",
        "{write}",
        "Writes that failed for any reason, including conflicts."
    );

    public static readonly Counter<long> ReplayedEvents = Meter.CreateCounter<long>(
        "akka.persistence.etcd.replay.events",
        "{event}",
        "Events read by replays."
    );

    public static readonly Histogram<double> SnapshotDuration = Meter.CreateHistogram<double>(
        "akka.persistence.etcd.snapshot.duration",
        "s",
        "Duration of snapshot saves and loads, by 'operation'."
    );

    public static readonly Counter<long> SnapshotBytes = Meter.CreateCounter<long>(
        "akka.persistence.etcd.snapshot.size",
        "By",
        "Bytes of snapshots saved or loaded, by 'operation'."
    );

    public static readonly Counter<long> WatchInterruptions = Meter.CreateCounter<long>(
        "akka.persistence.etcd.watch.breaks",
        "{break}",
        "Live query watches that were interrupted or failed to open."
    );

    public static readonly Counter<long> LostLeases = Meter.CreateCounter<long>(
        "akka.persistence.etcd.leases.lost",
        "{lease}",
        "Leases lost by their owner."
    );

    public static readonly Counter<long> Compactions = Meter.CreateCounter<long>(
        "akka.persistence.etcd.compactions",
        "{compaction}",
        "Compactions performed by this process."
    );

    private static readonly ConcurrentDictionary<string, EtcdMember> MembersByEndpoint = new();

    static EtcdMetrics()
    {
        Meter.CreateObservableGauge(
            "akka.persistence.etcd.database.size",
            () => MeasureEachMember(m => m.DatabaseSize),
            "By",
            "Size of a member's database file, by 'endpoint'."
        );
        Meter.CreateObservableGauge(
            "akka.persistence.etcd.database.in_use",
            () => MeasureEachMember(m => m.DatabaseSizeInUse),
            "By",
            "Bytes in use in a member's database file, by 'endpoint'."
        );
    }

    /// <summary>Records a member's latest database size.</summary>
    public static void RecordDatabaseSize(EtcdMember member) =>
        MembersByEndpoint[member.Endpoint.GetLeftPart(UriPartial.Authority)] = member;

    private static IEnumerable<Measurement<long>> MeasureEachMember(Func<EtcdMember, long> size) =>
        MembersByEndpoint.Select(m => new Measurement<long>(size(m.Value), EndpointTag(m.Key)));

    private static KeyValuePair<string, object?> EndpointTag(string endpoint) => new("endpoint", endpoint);
}
