using LinqToDB;
using LinqToDB.Data;
using LinqToDB.Interceptors;
using Npgsql;

namespace Dcron.Storage.Sql;

/// <summary>Connects the journal or the snapshot store through a <see cref="PostgreSqlPool"/>.</summary>
internal sealed class PostgreSqlPluginConnections : IExceptionInterceptor, IDisposable
{
    // A command to a dead server blocks all later journal writes for its own timeout, and for two connection timeouts
    // while Npgsql tries to cancel it. The sum is below the journal's call timeout of 10 s. The result of cancelling is
    // not awaited, because a commit that was waiting for its synchronous replica would then report success.
    private const string Defaults = "Timeout=2;Command Timeout=5;Cancellation Timeout=-1;";

    private readonly PostgreSqlPool pool;

    public PostgreSqlPluginConnections(string provider, string connectionString)
    {
        pool = new PostgreSqlPool(new NpgsqlConnectionStringBuilder(Defaults + connectionString));
        Options = new DataOptions()
            .UseProvider(provider)
            .UseConnectionFactory(DataConnection.GetDataProvider(provider, connectionString)!, _ =>
                pool.CreateConnection()
            )
            .UseInterceptor(this);
    }

    public DataOptions Options { get; }

    public void ProcessException(ExceptionEventData eventData, Exception exception) => pool.ReportFailure(exception);

    public void Dispose() => pool.Dispose();
}
