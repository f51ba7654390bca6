using Dcron.Storage.Etcd;
using Dcron.Storage.Options;
using Dcron.Storage.Sql;
using Etcdserverpb;

namespace Dcron.Storage.Copy;

/// <summary>The destination server of a store copy. From before the first write until verification ends, it carries a
/// marker that names the source. The marker keeps nodes from starting on it, and shows that its data belongs to that
/// copy.</summary>
internal abstract class CopyTarget
{
    /// <summary>The server's location for messages, without a password.</summary>
    public abstract string Location { get; }

    public abstract string RemedyIfNotEmpty { get; }

    /// <summary>Returns the journal's server, followed by the history's if it is different.</summary>
    public static IReadOnlyList<CopyTarget> ForStorage(StorageOptions config, bool withHistory)
    {
        SqlStoreOptions?[] stores = withHistory ? [config.SqlJournal, config.SqlHistory] : [config.SqlJournal];
        var servers = stores.Where(s => s is not { IsSqlite: true }).Select(s => s?.ConnectionString).Distinct();
        CopyTarget Create(string? sql) =>
            sql is null ? new EtcdTarget(config.Etcd!.Settings) : new PostgreSqlTarget(sql);
        return [.. servers.Select(Create)];
    }

    /// <summary>Returns null if there is no marker.</summary>
    public abstract Task<string?> ReadCopyMarkerAsync(CancellationToken cancel);

    public abstract Task<bool> IsEmptyAsync(CancellationToken cancel);

    /// <summary>Writes the marker unless one exists.</summary>
    public abstract Task WriteCopyMarkerAsync(string source, CancellationToken cancel);

    /// <summary>Deletes all Dcron data except the marker.</summary>
    public abstract Task ClearAsync(CancellationToken cancel);

    public abstract Task DeleteCopyMarkerAsync(CancellationToken cancel);

    private sealed class EtcdTarget(EtcdSettings settings) : CopyTarget
    {
        private readonly ByteString keyPrefix = ByteString.CopyFromUtf8(settings.KeyPrefix);
        private readonly ByteString markerKey = ByteString.CopyFromUtf8(settings.KeyPrefix + "copy");

        public override string Location => settings.ToString();

        public override string RemedyIfNotEmpty => $"Use a different {EtcdStoreOptions.Section}.key-prefix";

        public override async Task<string?> ReadCopyMarkerAsync(CancellationToken cancel) =>
            (await RunTransactionAsync(r => r.AddRead(new RangeRequest { Key = markerKey }), cancel))
                .Responses[0]
                .ResponseRange.Kvs.SingleOrDefault()
                ?.Value.ToStringUtf8();

        public override async Task<bool> IsEmptyAsync(CancellationToken cancel)
        {
            var count = new RangeRequest
            {
                Key = keyPrefix,
                RangeEnd = EtcdHistoryKeys.GetPrefixRangeEnd(keyPrefix),
                CountOnly = true,
            };
            return (await RunTransactionAsync(r => r.AddRead(count), cancel)).Responses[0].ResponseRange.Count == 0;
        }

        public override Task WriteCopyMarkerAsync(string source, CancellationToken cancel) =>
            RunTransactionAsync(
                request =>
                {
                    request.RequireRevision(markerKey, 0);
                    request.AddPut(markerKey, ByteString.CopyFromUtf8(source));
                },
                cancel
            );

        public override Task ClearAsync(CancellationToken cancel) =>
            RunTransactionAsync(
                request =>
                {
                    request.AddDelete(keyPrefix, markerKey);
                    request.AddDelete(
                        EtcdHistoryKeys.GetNextKey(markerKey),
                        EtcdHistoryKeys.GetPrefixRangeEnd(keyPrefix)
                    );
                },
                cancel
            );

        public override Task DeleteCopyMarkerAsync(CancellationToken cancel) =>
            RunTransactionAsync(request => request.AddDelete(markerKey), cancel);

        private async Task<TxnResponse> RunTransactionAsync(Action<TxnRequest> fill, CancellationToken cancel)
        {
            var request = new TxnRequest();
            fill(request);
            using var connection = new EtcdConnection(settings, TimeProvider.System);
            return await connection.TxnAsync("Inspecting the store", request, cancel);
        }
    }

    private sealed class PostgreSqlTarget(string connectionString) : CopyTarget
    {
        private const string ListDcronTablesSql = """
            SELECT quote_ident(tablename) FROM pg_tables WHERE schemaname = current_schema() AND tablename <> 'dcron_copy'
            AND (tablename IN ('journal', 'journal_metadata', 'snapshot') OR starts_with(tablename, 'dcron_'))
            """;

        public override string Location => $"PostgreSQL ({ConnectionStrings.Redact(connectionString)})";

        public override string RemedyIfNotEmpty => "Use a new database ('createdb -E UTF8 -T template0 NAME')";

        public override async Task<string?> ReadCopyMarkerAsync(CancellationToken cancel) =>
            await QueryAsync("SELECT 'there' WHERE to_regclass('dcron_copy') IS NOT NULL", cancel) is []
                ? null
                : (await QueryAsync("SELECT source FROM dcron_copy", cancel)).FirstOrDefault();

        public override async Task<bool> IsEmptyAsync(CancellationToken cancel) =>
            await QueryAsync(ListDcronTablesSql, cancel) is [];

        public override Task WriteCopyMarkerAsync(string source, CancellationToken cancel) =>
            QueryAsync(
                "CREATE TABLE IF NOT EXISTS dcron_copy AS SELECT @source::text AS source",
                cancel,
                ("source", source)
            );

        public override async Task ClearAsync(CancellationToken cancel)
        {
            if (await QueryAsync(ListDcronTablesSql, cancel) is { Count: > 0 } tables)
                await QueryAsync($"DROP TABLE {string.Join(", ", tables)}", cancel);
        }

        public override Task DeleteCopyMarkerAsync(CancellationToken cancel) =>
            QueryAsync("DROP TABLE IF EXISTS dcron_copy", cancel);

        private async Task<List<string>> QueryAsync(
            string sql,
            CancellationToken cancel,
            params (string Name, object Value)[] parameters
        )
        {
            await using var database = new PostgreSqlHistory(connectionString);
            return await database.WriteAsync(
                transaction => transaction.QueryAsync(sql, row => row.GetString(0), cancel, parameters),
                cancel
            );
        }
    }
}
