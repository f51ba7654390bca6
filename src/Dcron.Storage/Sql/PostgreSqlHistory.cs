using System.Net.Sockets;
using Npgsql;
using NpgsqlTypes;

namespace Dcron.Storage.Sql;

/// <summary>The history in PostgreSQL, shared by all nodes. A batch is sent as one array per column and upserted in one
/// statement.</summary>
internal sealed class PostgreSqlHistory : HistoryDatabase
{
    // An arbitrary advisory lock key, which must be unique within the database.
    private const long SchemaAdvisoryLockKey = 0x6463726f6e; // "dcron"

    private static readonly string UpsertAttemptsSql = $"""
        INSERT INTO dcron_attempts ({AttemptColumns})
        SELECT * FROM unnest(@job::text[], @due::bigint[], @suffix::text[], @node::text[], @number::int[], @evidence::int[], @trigger::int[],
          @revision::bigint[], @outcome::int[], @exit_code::int[], @reason::text[], @started::bigint[], @finished::bigint[], @output_cut::bigint[], @output::text[],
          @planned::bigint[], @request::text[], @to_start::bigint[], @cpu::bigint[], @peak_memory::bigint[])
        {AttemptConflictClause}
        """;

    private static readonly string UpsertSkipsSql = $"""
        INSERT INTO dcron_skips ({SkipColumns})
        SELECT * FROM unnest(@job::text[], @through::bigint[], @after::bigint[], @suffix::text[], @reason::text[], @schedule::text[], @timezone::text[], @at::bigint[])
        {SkipConflictClause}
        """;

    private readonly PostgreSqlPool dataSource;
    private readonly NpgsqlConnectionStringBuilder settings;
    private volatile bool hasOwnSessions;

    /// <exception cref="StoreUnavailableException">The connection string is invalid. The message does not quote it,
    /// because any part may be the password.</exception>
    public PostgreSqlHistory(string connectionString)
    {
        try
        {
            settings = new NpgsqlConnectionStringBuilder(connectionString);
            if (string.IsNullOrEmpty(settings.Host))
                throw new ArgumentException("no host", nameof(connectionString));
            dataSource = new PostgreSqlPool(settings);
        }
        catch (Exception e) when (e is ArgumentException or FormatException or InvalidOperationException)
        {
            throw new StoreUnavailableException(
                "dcron.postgresql.connection-string is not a valid PostgreSQL connection string. "
                    + "Example: Host=db.example.org;Username=dcron;Password=...;Database=dcron."
            );
        }
    }

    public override string Location => PostgreSqlAddress.Describe(settings);

    public override string OrdinalTextSqlType => "text COLLATE \"C\"";

    public override bool StoresOutputInline => false;

    public override bool SupportsFormat4 => false;

    public override string JsonArrayTableSql(string parameter) =>
        $"json_array_elements_text(CAST({parameter} AS json))";

    public override string ReplaceOutputSql(string condition) =>
        $"UPDATE dcron_attempts SET output_cut = output_cut + octet_length(output), output = @output WHERE {condition}";

    private string DatabaseName => settings.Database ?? settings.Username ?? "";

    public override async Task<DbConnection> OpenAsync(CancellationToken cancel) =>
        await dataSource.OpenConnectionAsync(cancel);

    public override async Task<T> WriteAsync<T>(Func<DbTransaction, Task<T>> write, CancellationToken cancel)
    {
        try
        {
            return await base.WriteAsync(write, cancel);
        }
        catch (StoreUnavailableException e)
        {
            dataSource.ReportFailure(e.InnerException);
            throw;
        }
    }

    // This also runs after a failed write, so a pooler that was added since the start is noticed.
    public override async Task InitializeAsync(DbTransaction transaction, CancellationToken cancel)
    {
        // A pooler gives its clients an invented process ID.
        var processId = await transaction.ScalarAsync("SELECT pg_backend_pid()", cancel);
        hasOwnSessions = Equals(processId, ((NpgsqlConnection)transaction.Connection!).ProcessID);
        await transaction.ExecuteAsync("SELECT pg_advisory_xact_lock(@key)", cancel, ("key", SchemaAdvisoryLockKey));
        await HistorySchema.UpgradeAsync(transaction, this, cancel);
    }

    // Prepared statements belong to a session, which a pooler such as PgBouncer swaps between transactions.
    public override Task PrepareAsync(DbCommand command, CancellationToken cancel) =>
        hasOwnSessions ? command.PrepareAsync(cancel) : Task.CompletedTask;

    public override async Task UpsertAsync(
        DbTransaction transaction,
        IReadOnlyList<AttemptRow> attempts,
        CancellationToken cancel
    )
    {
        await using var command = CreateCommand(transaction, UpsertAttemptsSql);
        AddArrayParameter(command, "job", NpgsqlDbType.Text, attempts, r => r.Job);
        AddArrayParameter(command, "due", NpgsqlDbType.Bigint, attempts, r => r.Due);
        AddArrayParameter(command, "suffix", NpgsqlDbType.Text, attempts, r => r.Suffix);
        AddArrayParameter(command, "node", NpgsqlDbType.Text, attempts, r => r.Node);
        AddArrayParameter(command, "number", NpgsqlDbType.Integer, attempts, r => r.Number);
        AddArrayParameter(command, "evidence", NpgsqlDbType.Integer, attempts, r => r.Evidence);
        AddArrayParameter(command, "trigger", NpgsqlDbType.Integer, attempts, r => r.Trigger);
        AddArrayParameter(command, "revision", NpgsqlDbType.Bigint, attempts, r => r.Revision);
        AddArrayParameter(command, "outcome", NpgsqlDbType.Integer, attempts, r => r.Outcome);
        AddArrayParameter(command, "exit_code", NpgsqlDbType.Integer, attempts, r => r.ExitCode);
        AddArrayParameter(command, "reason", NpgsqlDbType.Text, attempts, r => r.Reason);
        AddArrayParameter(command, "started", NpgsqlDbType.Bigint, attempts, r => r.Started);
        AddArrayParameter(command, "finished", NpgsqlDbType.Bigint, attempts, r => r.Finished);
        AddArrayParameter(command, "output_cut", NpgsqlDbType.Bigint, attempts, r => r.OutputCut);
        AddArrayParameter(command, "output", NpgsqlDbType.Text, attempts, r => r.Output);
        AddArrayParameter(command, "planned", NpgsqlDbType.Bigint, attempts, r => r.Planned);
        AddArrayParameter(command, "request", NpgsqlDbType.Text, attempts, r => r.Request);
        AddArrayParameter(command, "to_start", NpgsqlDbType.Bigint, attempts, r => r.ToStart);
        AddArrayParameter(command, "cpu", NpgsqlDbType.Bigint, attempts, r => r.Cpu);
        AddArrayParameter(command, "peak_memory", NpgsqlDbType.Bigint, attempts, r => r.PeakMemory);
        await PrepareAsync(command, cancel);
        await command.ExecuteNonQueryAsync(cancel);
    }

    public override async Task UpsertAsync(
        DbTransaction transaction,
        IReadOnlyList<SkipRow> skips,
        CancellationToken cancel
    )
    {
        await using var command = CreateCommand(transaction, UpsertSkipsSql);
        AddArrayParameter(command, "job", NpgsqlDbType.Text, skips, r => r.Job);
        AddArrayParameter(command, "through", NpgsqlDbType.Bigint, skips, r => r.Through);
        AddArrayParameter(command, "after", NpgsqlDbType.Bigint, skips, r => r.After);
        AddArrayParameter(command, "suffix", NpgsqlDbType.Text, skips, r => r.Suffix);
        AddArrayParameter(command, "reason", NpgsqlDbType.Text, skips, r => r.Reason);
        AddArrayParameter(command, "schedule", NpgsqlDbType.Text, skips, r => r.Schedule);
        AddArrayParameter(command, "timezone", NpgsqlDbType.Text, skips, r => r.TimeZone);
        AddArrayParameter(command, "at", NpgsqlDbType.Bigint, skips, r => r.At);
        await PrepareAsync(command, cancel);
        await command.ExecuteNonQueryAsync(cancel);
    }

    public override ValueTask DisposeAsync() => dataSource.DisposeAsync();

    // Classes of SQLSTATE: data exception, integrity constraint violation, program limit exceeded.
    protected override bool IsRejectedValue(Exception fault) =>
        fault is PostgresException { SqlState: ['2', '2' or '3', ..] or ['5', '4', ..] };

    protected override string? DescribeDatabaseError(Exception fault) =>
        fault switch
        {
            PostgresException e => $"The history in {Location} {DescribeError(e)}",
            NpgsqlException { InnerException: SocketException e } =>
                $"The history in {Location} cannot be reached: {e.Message}. Start the server, or correct dcron.postgresql.connection-string.",
            NpgsqlException { InnerException: TimeoutException } or TimeoutException =>
                $"The history in {Location} timed out. Check the server's load and the network connection.",
            NpgsqlException e => $"The history in {Location} failed: {e.Message}",
            SocketException e =>
                $"The history in {Location} cannot be reached: {e.Message}. Start the server, or correct dcron.postgresql.connection-string.",
            _ => null,
        };

    private string DescribeError(PostgresException fault) =>
        fault.SqlState switch
        {
            PostgresErrorCodes.InvalidPassword or PostgresErrorCodes.InvalidAuthorizationSpecification =>
                $"rejected user '{settings.Username}': {fault.MessageText}. Correct the user name or password in dcron.postgresql.connection-string.",
            PostgresErrorCodes.InvalidCatalogName =>
                $"cannot be opened: the database does not exist. Create it (createdb {DatabaseName}), or correct dcron.postgresql.connection-string.",
            PostgresErrorCodes.InsufficientPrivilege =>
                $"denied access: {fault.MessageText}. Grant user '{settings.Username}' permission to create and use tables in that database.",
            PostgresErrorCodes.DiskFull =>
                "cannot be written: the server's disk is full. Free up space; writes resume automatically.",
            PostgresErrorCodes.TooManyConnections =>
                "has run out of connections. Raise the server's max_connections, or lower 'Maximum Pool Size' in dcron.postgresql.connection-string.",
            _ => $"failed: {fault.MessageText} (SQLSTATE {fault.SqlState}).",
        };

    private static NpgsqlCommand CreateCommand(DbTransaction transaction, string sql) =>
        new(sql, (NpgsqlConnection)transaction.Connection!, (NpgsqlTransaction)transaction);

    private static void AddArrayParameter<TRow, TValue>(
        NpgsqlCommand command,
        string name,
        NpgsqlDbType type,
        IReadOnlyList<TRow> rows,
        Func<TRow, TValue> value
    )
    {
        var values = new TValue[rows.Count];
        for (var i = 0; i < values.Length; i++)
            values[i] = value(rows[i]);
        command.Parameters.Add(new NpgsqlParameter(name, NpgsqlDbType.Array | type) { Value = values });
    }
}
