using Dcron.Actors.History;
using Dcron.Actors.Protocol;
using Dcron.Storage.Sql;
using Dcron.SystemTests.EndToEnd;

namespace Dcron.SystemTests.Storage;

public sealed class PostgreSqlExecutionStoreSpec(SharedPostgres postgres) : ExecutionStoreSpec
{
    protected override async Task<IExecutionStore> OpenAsync() =>
        SqlExecutionStore.CreateForPostgreSql(await postgres.CreateDatabaseAsync());

    [Fact]
    public async Task Nodes_that_start_at_once_create_the_tables_once()
    {
        var database = await postgres.CreateDatabaseAsync();
        var stores = Enumerable.Range(0, 5).Select(_ => SqlExecutionStore.CreateForPostgreSql(database)).ToList();
        await Task.WhenAll(stores.Select(s => s.InitializeAsync(CancellationToken.None)));
        foreach (var store in stores)
            await store.DisposeAsync();
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public async Task Prepares_statements_only_on_a_direct_connection(bool isPooled, long expected)
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var database = new PostgreSqlHistory(await postgres.CreateDatabaseAsync());
        await database.WriteAsync(
            async transaction =>
            {
                // Behind a pooler, the server's process ID differs from the one that the client was given.
                const string imitatePooler = """
                    CREATE FUNCTION pg_backend_pid() RETURNS integer LANGUAGE sql AS 'SELECT 0';
                    SET LOCAL search_path = public, pg_catalog
                    """;
                if (isPooled)
                    await transaction.ExecuteAsync(imitatePooler, cancel);
                await database.InitializeAsync(transaction, cancel);
                return true;
            },
            cancel
        );

        var prepared = await database.WriteWithReusedCommandsAsync(
            sql => sql.QueryAsync("SELECT count(*) FROM pg_prepared_statements", row => row.GetInt64(0), cancel),
            cancel
        );

        Assert.Equal([expected], prepared);
    }

    [Fact]
    public async Task Reports_a_wrong_password_without_revealing_it()
    {
        var server = await postgres.GetServerAsync();
        var error = await AssertInitializeFailsAsync(server.ConnectionString(password: "hunter2"));
        Assert.Contains(
            $"PostgreSQL at 127.0.0.1:{server.Port}, database postgres rejected user 'dcron'",
            error.Message,
            StringComparison.Ordinal
        );
        Assert.Contains("dcron.postgresql.connection-string", error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", error.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Reports_a_missing_database()
    {
        var error = await AssertInitializeFailsAsync((await postgres.GetServerAsync()).ConnectionString("nowhere"));
        Assert.Contains(
            "database nowhere cannot be opened: the database does not exist. Create it (createdb nowhere)",
            error.Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Reports_an_unreachable_server()
    {
        var error = await AssertInitializeFailsAsync(
            "Host=127.0.0.1;Port=1;Username=dcron;Password=hunter2;Database=dcron"
        );
        Assert.Contains(
            "PostgreSQL at 127.0.0.1:1, database dcron cannot be reached",
            error.Message,
            StringComparison.Ordinal
        );
        Assert.DoesNotContain("hunter2", error.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("Host=db;Password=hunter2;hunter3=x")]
    [InlineData("Host=db;Port=hunter2")]
    [InlineData("hunter2")]
    [InlineData("postgres://dcron:hunter2@db/dcron")]
    public void Reports_an_invalid_connection_string_without_revealing_it(string text)
    {
        var error = Assert.Throws<StoreUnavailableException>(() => SqlExecutionStore.CreateForPostgreSql(text));
        Assert.Contains(
            "dcron.postgresql.connection-string is not a valid PostgreSQL connection string",
            error.Message,
            StringComparison.Ordinal
        );
        Assert.DoesNotContain("hunter", error.ToString(), StringComparison.Ordinal);
    }

    private static async Task<StoreUnavailableException> AssertInitializeFailsAsync(string connectionString)
    {
        await using var store = SqlExecutionStore.CreateForPostgreSql(connectionString);
        return await Assert.ThrowsAsync<StoreUnavailableException>(() => store.InitializeAsync(CancellationToken.None));
    }
}
