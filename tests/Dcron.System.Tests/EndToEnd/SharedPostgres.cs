using Dcron.SystemTests.EndToEnd;

[assembly: AssemblyFixture(typeof(SharedPostgres))]

namespace Dcron.SystemTests.EndToEnd;

/// <summary>The PostgreSQL server of a whole test run, started by the first test that needs it.</summary>
public sealed class SharedPostgres : IAsyncDisposable
{
    private readonly SemaphoreSlim starting = new(1);
    private PostgresServer? server;
    private int databases;

    public async Task<string> CreateDatabaseAsync() =>
        await (await GetServerAsync()).CreateDatabaseAsync($"dcron_{Interlocked.Increment(ref databases)}");

    /// <summary>Creates a database, and returns its connection string in URL form.</summary>
    public async Task<string> CreateDatabaseUrlAsync()
    {
        var to = new Npgsql.NpgsqlConnectionStringBuilder(await CreateDatabaseAsync());
        return $"postgresql://{to.Username}:{Uri.EscapeDataString(to.Password!)}@{to.Host}:{to.Port}/{to.Database}?sslmode=disable";
    }

    /// <summary>Returns the shared server, which the caller must not stop.</summary>
    public async Task<PostgresServer> GetServerAsync()
    {
        await starting.WaitAsync();
        try
        {
            return server ??= await PostgresServer.StartAsync();
        }
        finally
        {
            starting.Release();
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (server is not null)
            await server.DisposeAsync();
        starting.Dispose();
    }
}
