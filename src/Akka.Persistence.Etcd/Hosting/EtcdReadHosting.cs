using System.Globalization;
using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Housekeeping;
using Akka.Persistence.Etcd.Lease;
using Akka.Persistence.Etcd.Query;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Akka.Persistence.Etcd.Hosting;

/// <summary>Akka.Hosting extensions for the read journal, leases and housekeeping. Each adds the library's defaults as
/// a fallback.</summary>
public static class EtcdReadHosting
{
    /// <summary>Registers <see cref="EtcdReadJournal.Identifier"/>, which uses the journal's connection.</summary>
    /// <param name="builder">The actor system's configuration builder.</param>
    /// <param name="writePlugin">The path of the journal whose event adapters apply. Defaults to
    /// <c>akka.persistence.journal.etcd</c>.</param>
    public static AkkaConfigurationBuilder WithEtcdReadJournal(
        this AkkaConfigurationBuilder builder,
        string? writePlugin = null
    )
    {
        if (writePlugin is not null)
            builder.SetHoconValue($"{EtcdReadJournal.Identifier}.write-plugin", writePlugin);
        return builder.WithDefaults();
    }

    /// <summary>Registers another read journal, in addition to <see cref="EtcdReadJournal.Identifier"/>.</summary>
    /// <param name="builder">The actor system's configuration builder.</param>
    /// <param name="writePlugin">Path of the journal that it reads, such as
    /// <c>akka.persistence.journal.orders</c>.</param>
    /// <param name="identifier">The last part of its own id: <c>orders</c> makes it
    /// <c>akka.persistence.query.journal.orders</c>.</param>
    public static AkkaConfigurationBuilder WithEtcdReadJournal(
        this AkkaConfigurationBuilder builder,
        string writePlugin,
        string identifier
    ) =>
        builder
            .SetHoconValue(
                $"akka.persistence.query.journal.{identifier}.class",
                $"{typeof(EtcdReadJournalProvider).FullName}, {typeof(EtcdReadJournalProvider).Assembly.GetName().Name}"
            )
            .SetHoconValue($"akka.persistence.query.journal.{identifier}.write-plugin", writePlugin)
            .WithDefaults();

    /// <summary>
    /// Registers the lease as <c>akka.coordination.lease.etcd</c>. Use that path for the cluster singleton's
    /// <c>use-lease</c> or the split-brain resolver's <c>lease-implementation</c>. In code, use
    /// <see cref="EtcdLeaseOption.Instance"/>.
    /// </summary>
    /// <param name="builder">The actor system's configuration builder.</param>
    /// <param name="timeToLive">How long a lease outlives a crashed owner, in whole seconds. At least 2 s, and 15 s by
    /// default.</param>
    public static AkkaConfigurationBuilder WithEtcdLease(
        this AkkaConfigurationBuilder builder,
        TimeSpan? timeToLive = null
    )
    {
        if (timeToLive is { } time)
            builder.SetHoconValue($"{EtcdLease.ConfigPath}.heartbeat-timeout", FormatMilliseconds(time));
        return builder.WithDefaults();
    }

    /// <summary>Enables periodic compaction of the whole etcd cluster, including other applications' keys.</summary>
    /// <param name="builder">The actor system's configuration builder.</param>
    /// <param name="interval">The time between compactions. Each one discards the revisions from before the previous
    /// interval.</param>
    public static AkkaConfigurationBuilder WithEtcdCompaction(
        this AkkaConfigurationBuilder builder,
        TimeSpan interval
    ) =>
        builder
            .SetHoconValue($"{EtcdSettings.Section}.compaction.interval", FormatMilliseconds(interval))
            .WithDefaults();

    /// <summary>Adds a check for unreachable, leaderless and full members. See <see cref="EtcdHealth"/>.</summary>
    /// <param name="builder">The actor system's configuration builder.</param>
    /// <param name="name">The name of the check.</param>
    /// <param name="tags">Tags for filtering. Defaults to "etcd" and "persistence".</param>
    public static AkkaConfigurationBuilder WithEtcdHealthCheck(
        this AkkaConfigurationBuilder builder,
        string name = "etcd",
        IEnumerable<string>? tags = null
    ) =>
        builder
            .WithDefaults()
            .WithHealthCheck(name, new EtcdHealthCheck(), HealthStatus.Unhealthy, tags ?? ["etcd", "persistence"]);

    private static AkkaConfigurationBuilder WithDefaults(this AkkaConfigurationBuilder builder) =>
        builder.AddHocon(EtcdPersistence.DefaultConfiguration, HoconAddMode.Append);

    private static AkkaConfigurationBuilder SetHoconValue(
        this AkkaConfigurationBuilder builder,
        string path,
        string value
    ) => builder.AddHocon(ConfigurationFactory.ParseString($"{path} = {value.ToHocon()}"), HoconAddMode.Prepend);

    private static string FormatMilliseconds(TimeSpan time) =>
        string.Create(CultureInfo.InvariantCulture, $"{time.TotalMilliseconds}ms");
}
