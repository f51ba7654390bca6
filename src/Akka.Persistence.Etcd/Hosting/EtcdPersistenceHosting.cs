using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Hosting;

namespace Akka.Persistence.Etcd.Hosting;

/// <summary>Akka.Hosting extensions that store an actor system's journal and snapshots in etcd.</summary>
public static class EtcdPersistenceHosting
{
    private static readonly ConditionalWeakTable<AkkaConfigurationBuilder, EtcdPersistenceSetup> SetupsByBuilder = [];

    /// <summary>Adds the journal, the snapshot store or both, with default options.</summary>
    /// <param name="builder">The actor system's configuration builder.</param>
    /// <param name="endpoints">The client addresses of all etcd members.</param>
    /// <param name="mode">Which plugins to set up.</param>
    /// <param name="keyPrefix">The prefix of all keys, or null to keep the configured one.</param>
    /// <param name="journalBuilder">Event adapters and the journal's health check.</param>
    /// <param name="snapshotBuilder">The snapshot store's health check.</param>
    /// <param name="pluginIdentifier">The last part of the plugin ids.</param>
    /// <param name="isDefaultPlugin">Whether these are the default plugins for persistent actors.</param>
    public static AkkaConfigurationBuilder WithEtcdPersistence(
        this AkkaConfigurationBuilder builder,
        IReadOnlyList<string> endpoints,
        PersistenceMode mode = PersistenceMode.Both,
        string? keyPrefix = null,
        Action<AkkaPersistenceJournalBuilder>? journalBuilder = null,
        Action<AkkaPersistenceSnapshotBuilder>? snapshotBuilder = null,
        string pluginIdentifier = "etcd",
        bool isDefaultPlugin = true
    )
    {
        var connection = new EtcdConnectionOptions { Endpoints = endpoints, KeyPrefix = keyPrefix };
        var journal =
            mode == PersistenceMode.SnapshotStore ? null : new EtcdJournalOptions(isDefaultPlugin, pluginIdentifier);
        var snapshots =
            mode == PersistenceMode.Journal ? null : new EtcdSnapshotOptions(isDefaultPlugin, pluginIdentifier);
        return builder.WithEtcdPersistence(connection, journal, snapshots, journalBuilder, snapshotBuilder);
    }

    /// <summary>Adds the journal, the snapshot store or both, with the given options.</summary>
    /// <param name="builder">The actor system's configuration builder.</param>
    /// <param name="connection">The connection for these plugins. The first call also sets the default for leases, read
    /// journals and health checks.</param>
    /// <param name="journal">The journal options, or null to add no journal.</param>
    /// <param name="snapshots">The snapshot store options, or null to add no snapshot store.</param>
    /// <param name="journalBuilder">Event adapters and the journal's health checks.</param>
    /// <param name="snapshotBuilder">The snapshot store's health checks.</param>
    /// <exception cref="ArgumentException">Both plugins' options are null, or a builder is given without its
    /// options.</exception>
    public static AkkaConfigurationBuilder WithEtcdPersistence(
        this AkkaConfigurationBuilder builder,
        EtcdConnectionOptions connection,
        EtcdJournalOptions? journal,
        EtcdSnapshotOptions? snapshots,
        Action<AkkaPersistenceJournalBuilder>? journalBuilder = null,
        Action<AkkaPersistenceSnapshotBuilder>? snapshotBuilder = null
    )
    {
        if (journal is null && snapshots is null)
            throw new ArgumentException("Specify options for a journal, a snapshot store, or both.", nameof(journal));
        if (journal is null && journalBuilder is not null)
            throw new ArgumentException("A journal builder requires journal options.", nameof(journalBuilder));
        if (snapshots is null && snapshotBuilder is not null)
            throw new ArgumentException("A snapshot builder requires snapshot store options.", nameof(snapshotBuilder));

        string[] plugins = [.. GetJournalConfigPaths(journal), .. GetSnapshotConfigPaths(snapshots)];
        ConfigureConnection(builder, connection, plugins);
        if (journal is not null)
            builder.WithJournal(journal, journalBuilder ?? (_ => { }));
        if (snapshots is not null)
            builder.WithSnapshot(snapshots, snapshotBuilder ?? (_ => { }));
        return builder.AddHocon(EtcdPersistence.DefaultConfiguration, HoconAddMode.Append);
    }

    // The first call sets akka.persistence.etcd, which code or configuration may still override. Later calls configure
    // only their own plugins, so that the other plugins still find their data.
    private static void ConfigureConnection(
        AkkaConfigurationBuilder builder,
        EtcdConnectionOptions connection,
        string[] plugins
    )
    {
        var isFirst = !SetupsByBuilder.TryGetValue(builder, out var setup);
        if (isFirst)
        {
            SetupsByBuilder.Add(builder, setup = new EtcdPersistenceSetup());
            builder.AddSetup(setup);
            builder.AddHocon(connection.ToConfig(EtcdSettings.Section), HoconAddMode.Prepend);
            if (connection.Client is not null)
                setup.With(EtcdSettings.Section, connection.Client);
            return;
        }

        foreach (var path in plugins)
        {
            builder.AddHocon(connection.ToConfig($"{path}.{PluginConnection.SectionName}"), HoconAddMode.Prepend);
            if (connection.Client is not null)
                setup!.With(path, connection.Client);
        }
    }

    private static string[] GetJournalConfigPaths(EtcdJournalOptions? journal) =>
        journal is null ? [] : [$"akka.persistence.journal.{journal.Identifier}"];

    private static string[] GetSnapshotConfigPaths(EtcdSnapshotOptions? snapshots) =>
        snapshots is null ? [] : [$"akka.persistence.snapshot-store.{snapshots.Identifier}"];
}
