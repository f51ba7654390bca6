using Npgsql;

namespace Dcron.Storage.Sql;

/// <summary>Names a PostgreSQL database in logs and errors, without credentials.</summary>
internal static class PostgreSqlAddress
{
    public static string Describe(NpgsqlConnectionStringBuilder settings) =>
        $"PostgreSQL at {string.Join(',', GetEndpoints(settings))}, database {settings.Database ?? settings.Username}";

    /// <summary>Each host with its port.</summary>
    public static string[] GetEndpoints(NpgsqlConnectionStringBuilder settings) =>
        [
            .. (settings.Host ?? "")
                .Split(',', StringSplitOptions.TrimEntries)
                .Select(host => HasPort(host) ? host : $"{host}:{settings.Port}"),
        ];

    // An IPv6 address contains colons, so it has a port only after a closing bracket.
    private static bool HasPort(string host) =>
        host.Contains("]:", StringComparison.Ordinal) || host.Count(c => c == ':') == 1;
}
