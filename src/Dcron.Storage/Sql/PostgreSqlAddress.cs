using Npgsql;

namespace Dcron.Storage.Sql;

/// <summary>Names a PostgreSQL database in logs and errors, without credentials.</summary>
internal static class PostgreSqlAddress
{
    public static string Describe(NpgsqlConnectionStringBuilder settings)
    {
        var hosts = (settings.Host ?? "")
            .Split(',', StringSplitOptions.TrimEntries)
            .Select(host => HasPort(host) ? host : $"{host}:{settings.Port}");
        return $"PostgreSQL at {string.Join(',', hosts)}, database {settings.Database ?? settings.Username}";
    }

    // An IPv6 address contains colons, so it has a port only after a closing bracket.
    private static bool HasPort(string host) =>
        host.Contains("]:", StringComparison.Ordinal) || host.Count(c => c == ':') == 1;
}
