using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Query;
using Akka.Persistence.Sql;
using Akka.Persistence.Sql.Query;

namespace Akka.Persistence.Etcd.Tests.Query;

/// <summary>Validates the contracts against Akka.Persistence.Sql's read journal on SQLite.</summary>
internal sealed class SqlJournal : IDisposable
{
    public const string Id = "akka.persistence.journal.sql";

    private readonly string directory = Directory.CreateTempSubdirectory("sql-journal-").FullName;

    public Config Config =>
        ConfigurationFactory
            .ParseString(
                $$"""
                akka.persistence.journal.sql { provider-name = "SQLite.MS", connection-string = "Data Source={{directory}}/journal.db", auto-initialize = on }
                akka.persistence.query.journal.sql { provider-name = "SQLite.MS", connection-string = "Data Source={{directory}}/journal.db", refresh-interval = 100ms, journal-sequence-retrieval.query-delay = 50ms }
                """
            )
            .WithFallback(SqlPersistence.DefaultConfiguration);

    public static IReadJournal Open(ActorSystem system)
    {
        for (var tries = 1; ; tries++)
        {
            try
            {
                return PersistenceQuery.Get(system).ReadJournalFor<SqlReadJournal>(SqlReadJournal.Identifier);
            }
            catch (AggregateException e) when (e.InnerException is AskTimeoutException && tries < 12)
            {
                // Retry: the plugin allows only 5 s to create its tables, and a busy machine may need longer.
            }
        }
    }

    public void Dispose()
    {
        Microsoft.Data.Sqlite.SqliteConnection.ClearAllPools();
        try
        {
            Directory.Delete(directory, recursive: true);
        }
        catch (IOException)
        {
            // The plugin may still be creating tables after its actor system stops. Leave those files in the temp
            // directory.
        }
    }
}

public sealed class SqlEventsByIdSpec : EventsByIdContract
{
    private readonly SqlJournal journal = new();

    // As of 1.5.73, the plugin emits the stored event once per adapted event.
    protected override bool AdaptsEvents => false;

    protected override string JournalId => SqlJournal.Id;

    protected override Task<Config> ConfigureAsync() => Task.FromResult(journal.Config);

    protected override IReadJournal Open(ActorSystem system) => SqlJournal.Open(system);

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        journal.Dispose();
    }
}

public sealed class SqlPersistenceIdsSpec : PersistenceIdsContract
{
    private readonly SqlJournal journal = new();

    protected override string JournalId => SqlJournal.Id;

    protected override Task<Config> ConfigureAsync() => Task.FromResult(journal.Config);

    protected override IReadJournal Open(ActorSystem system) => SqlJournal.Open(system);

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        journal.Dispose();
    }
}

public sealed class SqlEventsByTagSpec : EventsByTagContract
{
    private readonly SqlJournal journal = new();

    protected override string JournalId => SqlJournal.Id;

    protected override Task<Config> ConfigureAsync() => Task.FromResult(journal.Config);

    protected override IReadJournal Open(ActorSystem system) => SqlJournal.Open(system);

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        journal.Dispose();
    }
}
