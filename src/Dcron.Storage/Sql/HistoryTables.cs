using Dcron.Core.Work;
using Dcron.Storage.Formats;

namespace Dcron.Storage.Sql;

/// <summary>A row of one of the history's tables.</summary>
internal interface IHistoryRow<TSelf>
    where TSelf : IHistoryRow<TSelf>
{
    /// <summary>Selects the whole table, with the columns that <see cref="Read"/> expects.</summary>
    static abstract string SelectSql { get; }

    static abstract TSelf Read(DbDataReader row);
}

/// <summary>A row of <c>dcron_attempts</c>. Due times are Unix seconds, and other times are Unix
/// milliseconds.</summary>
internal sealed record AttemptRow : IHistoryRow<AttemptRow>
{
    /// <summary>The columns that <see cref="Read"/> expects before the output column.</summary>
    public const string ColumnsBeforeOutput =
        "job, due, suffix, node, number, trigger, revision, outcome, exit_code, reason, started, finished, to_start, planned, cpu, peak_memory, request, "
        + "output_cut";

    public static string SelectSql => $"SELECT {ColumnsBeforeOutput}, output FROM dcron_attempts";

    public required string Job { get; init; }

    public required long Due { get; init; }

    public required string Suffix { get; init; }

    public required string Node { get; init; }

    public required int Number { get; init; }

    public required int Trigger { get; init; }

    public required long Revision { get; init; }

    public required int Outcome { get; init; }

    public required int? ExitCode { get; init; }

    public required string Reason { get; init; }

    public required long? Started { get; init; }

    public required long Finished { get; init; }

    public long? ToStart { get; init; }

    public long? Planned { get; init; }

    public long? Cpu { get; init; }

    public long? PeakMemory { get; init; }

    /// <summary>The request of a manual run, as JSON.</summary>
    public string? Request { get; init; }

    public required long OutputCut { get; init; }

    public required string Output { get; init; }

    /// <summary>Write-only: the upsert uses it to keep the more reliable record. See
    /// <see cref="History.Evidence"/>.</summary>
    public int Evidence { get; init; }

    public static AttemptRow From(AttemptRecord record) =>
        new()
        {
            Job = record.Id.Execution.Job.Value,
            Due = record.Id.Execution.Due.ToUnixTimeSeconds(),
            Suffix = record.Id.Execution.Suffix ?? "",
            Node = StoredText.Sanitize(record.Id.Node),
            Number = record.Id.Number,
            Trigger = (int)record.Trigger,
            Revision = record.JobRevision,
            Outcome = (int)record.Result.Outcome,
            ExitCode = record.Result.ExitCode,
            Reason = StoredText.Sanitize(record.Result.Reason),
            Started = record.Result.StartedAt?.ToUnixTimeMilliseconds(),
            Finished = record.Result.FinishedAt.ToUnixTimeMilliseconds(),
            ToStart = record.ExpectedStartAt?.ToUnixTimeMilliseconds(),
            Planned = record.PlannedAt?.ToUnixTimeMilliseconds(),
            Cpu = (long?)record.Result.Usage?.Cpu.TotalMilliseconds,
            PeakMemory = record.Result.Usage?.PeakMemory,
            Request = record.ManualRunRequest is { } request ? StoredRequest.Serialize(request) : null,
            OutputCut = record.TruncatedOutputBytes,
            Output = StoredText.Sanitize(record.Output),
            Evidence = Dcron.Actors.History.Evidence.ScoreReliability(record),
        };

    public static AttemptRow Read(DbDataReader row) =>
        new()
        {
            Job = row.GetString(0),
            Due = row.GetInt64(1),
            Suffix = row.GetString(2),
            Node = row.GetString(3),
            Number = row.GetInt32(4),
            Trigger = row.GetInt32(5),
            Revision = row.GetInt64(6),
            Outcome = row.GetInt32(7),
            ExitCode = row.IsDBNull(8) ? null : row.GetInt32(8),
            Reason = row.GetString(9),
            Started = row.IsDBNull(10) ? null : row.GetInt64(10),
            Finished = row.GetInt64(11),
            ToStart = row.IsDBNull(12) ? null : row.GetInt64(12),
            Planned = row.IsDBNull(13) ? null : row.GetInt64(13),
            Cpu = row.IsDBNull(14) ? null : row.GetInt64(14),
            PeakMemory = row.IsDBNull(15) ? null : row.GetInt64(15),
            Request = row.IsDBNull(16) ? null : row.GetString(16),
            OutputCut = row.GetInt64(17),
            Output = row.GetString(18),
        };

    public AttemptRecord ToRecord(ExecutionId execution)
    {
        var id = new AttemptId(execution, Node, Number);
        var finished = DateTimeOffset.FromUnixTimeMilliseconds(Finished);
        var result = new AttemptResult((Outcome)Outcome, ExitCode, Reason, ToInstant(Started), finished)
        {
            Usage = Cpu is { } cpu ? new ResourceUsage(TimeSpan.FromMilliseconds(cpu), PeakMemory) : null,
        };
        return new AttemptRecord(id, (Trigger)Trigger, Revision, result, Output, OutputCut, HistoryPolicy.Default)
        {
            ExpectedStartAt = ToInstant(ToStart),
            PlannedAt = ToInstant(Planned),
            ManualRunRequest = Request is { } request ? StoredRequest.Deserialize(request) : null,
        };

        static DateTimeOffset? ToInstant(long? milliseconds) =>
            milliseconds is { } value ? DateTimeOffset.FromUnixTimeMilliseconds(value) : null;
    }

    public ExecutionId ToExecutionId() => new(JobId.Parse(Job), DateTimeOffset.FromUnixTimeSeconds(Due), Suffix);

    public bool IsSameExecution(AttemptRow other) => Due == other.Due && Job == other.Job && Suffix == other.Suffix;

    public static List<RecordedExecution> SortAndGroupByExecution(List<AttemptRow> rows)
    {
        rows.Sort(CompareKeys);
        var executions = new List<RecordedExecution>();
        for (int from = 0, to = 0; from < rows.Count; from = to)
        {
            var first = rows[from];
            while (to < rows.Count && rows[to].IsSameExecution(first))
                to++;
            var id = first.ToExecutionId();
            var attempts = ImmutableArray.CreateBuilder<AttemptRecord>(to - from);
            for (var i = from; i < to; i++)
                attempts.Add(rows[i].ToRecord(id));
            executions.Add(new RecordedExecution(id, attempts.MoveToImmutable()));
        }

        return executions;
    }

    /// <summary>Primary key order, so that adjacent index entries are written together and concurrent writers lock rows
    /// in the same order.</summary>
    public static int CompareKeys(AttemptRow a, AttemptRow b)
    {
        var order = string.CompareOrdinal(a.Job, b.Job);
        if (order == 0)
            order = a.Due.CompareTo(b.Due);
        if (order == 0)
            order = string.CompareOrdinal(a.Suffix, b.Suffix);
        if (order == 0)
            order = string.CompareOrdinal(a.Node, b.Node);
        return order != 0 ? order : a.Number.CompareTo(b.Number);
    }
}

/// <summary>A row of <c>dcron_skips</c>; instants in Unix milliseconds.</summary>
internal sealed record SkipRow : IHistoryRow<SkipRow>
{
    public static string SelectSql =>
        "SELECT job, through, after, suffix, reason, schedule, timezone, at FROM dcron_skips";

    public required string Job { get; init; }

    public required long Through { get; init; }

    public required long After { get; init; }

    public string Suffix { get; init; } = "";

    public required string Reason { get; init; }

    public required string Schedule { get; init; }

    public required string? TimeZone { get; init; }

    public required long At { get; init; }

    public static SkipRow From(SkipRecord skip) =>
        new()
        {
            Job = skip.Job.Value,
            Through = skip.Through.ToUnixTimeMilliseconds(),
            After = skip.After.ToUnixTimeMilliseconds(),
            Suffix = skip.Suffix,
            Reason = StoredText.Sanitize(skip.Reason),
            Schedule = StoredText.Sanitize(skip.Schedule),
            TimeZone = skip.TimeZone is { } zone ? StoredText.Sanitize(zone) : null,
            At = skip.At.ToUnixTimeMilliseconds(),
        };

    public static SkipRow Read(DbDataReader row) =>
        new()
        {
            Job = row.GetString(0),
            Through = row.GetInt64(1),
            After = row.GetInt64(2),
            Suffix = row.GetString(3),
            Reason = row.GetString(4),
            Schedule = row.GetString(5),
            TimeZone = row.IsDBNull(6) ? null : row.GetString(6),
            At = row.GetInt64(7),
        };

    public SkipRecord ToRecord(JobId job)
    {
        var after = DateTimeOffset.FromUnixTimeMilliseconds(After);
        var through = DateTimeOffset.FromUnixTimeMilliseconds(Through);
        var at = DateTimeOffset.FromUnixTimeMilliseconds(At);
        return new(job, after, through, Reason, Schedule, TimeZone, at) { Suffix = Suffix };
    }

    public static int CompareKeys(SkipRow a, SkipRow b)
    {
        var order = string.CompareOrdinal(a.Job, b.Job);
        if (order == 0)
            order = a.Through.CompareTo(b.Through);
        if (order == 0)
            order = a.After.CompareTo(b.After);
        return order != 0 ? order : string.CompareOrdinal(a.Suffix, b.Suffix);
    }
}

/// <summary>A row of <c>dcron_trimmed</c>: the due time, in Unix milliseconds, up to which a job's records were
/// deleted.</summary>
internal sealed record TrimPointRow(string Job, long Through) : IHistoryRow<TrimPointRow>
{
    public static string SelectSql => "SELECT job, through FROM dcron_trimmed";

    public static TrimPointRow Read(DbDataReader row) => new(row.GetString(0), row.GetInt64(1));
}
