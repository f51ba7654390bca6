using System.Net.Sockets;
using Dcron.Storage.Options;
using Npgsql;

namespace Dcron.Storage.Sql;

/// <summary>Explains a failed connection. For a list of hosts, Npgsql does not say which host failed for which
/// reason.</summary>
internal static class PostgreSqlHostProbe
{
    public static async Task<string> ExplainAsync(string connectionString, Exception fault, CancellationToken cancel)
    {
        var hosts = ConnectionStrings.GetHosts(connectionString);
        if (hosts.Length < 2 || fault is not NpgsqlException)
            return Describe(fault);
        var reasons = hosts.Select(async host => $"{host}: {await ProbeAsync(connectionString, host, cancel)}");
        return $"no host is usable. {string.Join("; ", await Task.WhenAll(reasons))}";
    }

    private static async Task<string> ProbeAsync(string connectionString, string host, CancellationToken cancel)
    {
        var settings = new NpgsqlConnectionStringBuilder(connectionString) { Host = host, Pooling = false };
        settings.Remove("Target Session Attributes");
        try
        {
            await using var connection = new NpgsqlConnection(settings.ConnectionString);
            await connection.OpenAsync(cancel);
            await using var command = new NpgsqlCommand("SHOW transaction_read_only", connection);
            return await command.ExecuteScalarAsync(cancel) is "on" ? "is read-only" : "is a writable primary";
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            return Describe(e);
        }
    }

    private static string Describe(Exception fault) =>
        fault switch
        {
            { InnerException: SocketException cause } => cause.Message,
            { InnerException: not null } => $"{fault.Message.TrimEnd('.')}: {fault.GetBaseException().Message}",
            _ => fault.Message,
        };
}
