using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Etcd.Journal;
using Akka.Persistence.Etcd.Query;
using Akka.Persistence.Etcd.Tests.Servers;
using Akka.Persistence.Query;

namespace Akka.Persistence.Etcd.Tests.Query;

public sealed class EtcdEventsByIdSpec(SharedEtcd etcd) : EventsByIdContract
{
    protected override string JournalId => JournalSettings.Section;

    protected override Task<Config> ConfigureAsync() => Task.FromResult(etcd.CreateIsolatedConfig());

    protected override IReadJournal Open(ActorSystem system) =>
        PersistenceQuery.Get(system).ReadJournalFor<EtcdReadJournal>(EtcdReadJournal.Identifier);
}

/// <summary>Runs the contract with small pages, which exercises read-ahead.</summary>
public sealed class EtcdEventsByIdInSmallPiecesSpec(SharedEtcd etcd) : EventsByIdContract
{
    protected override string JournalId => JournalSettings.Section;

    protected override Task<Config> ConfigureAsync() =>
        Task.FromResult(etcd.CreateIsolatedConfig($"{EtcdReadJournal.Identifier}.page-events = 4"));

    protected override IReadJournal Open(ActorSystem system) =>
        PersistenceQuery.Get(system).ReadJournalFor<EtcdReadJournal>(EtcdReadJournal.Identifier);
}

public sealed class EtcdPersistenceIdsSpec(SharedEtcd etcd) : PersistenceIdsContract
{
    protected override string JournalId => JournalSettings.Section;

    protected override Task<Config> ConfigureAsync() => Task.FromResult(etcd.CreateIsolatedConfig());

    protected override IReadJournal Open(ActorSystem system) =>
        PersistenceQuery.Get(system).ReadJournalFor<EtcdReadJournal>(EtcdReadJournal.Identifier);
}

public sealed class EtcdEventsByTagSpec(SharedEtcd etcd) : EventsByTagContract
{
    protected override string JournalId => JournalSettings.Section;

    protected override bool SupportsOffsetFromEnd => true;

    protected override Task<Config> ConfigureAsync() => Task.FromResult(etcd.CreateIsolatedConfig());

    protected override IReadJournal Open(ActorSystem system) =>
        PersistenceQuery.Get(system).ReadJournalFor<EtcdReadJournal>(EtcdReadJournal.Identifier);
}

/// <summary>Runs the contract with tiny buffers, to force several pages and index passes.</summary>
public sealed class EtcdEventsByTagInSmallPiecesSpec(SharedEtcd etcd) : EventsByTagContract
{
    protected override string JournalId => JournalSettings.Section;

    protected override Task<Config> ConfigureAsync() =>
        Task.FromResult(
            etcd.CreateIsolatedConfig(
                $"{EtcdReadJournal.Identifier} {{ tag-buffer = 3, page-events = 2, max-operations = 2 }}"
            )
        );

    protected override IReadJournal Open(ActorSystem system) =>
        PersistenceQuery.Get(system).ReadJournalFor<EtcdReadJournal>(EtcdReadJournal.Identifier);
}
