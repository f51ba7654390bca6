namespace Dcron.Storage.Sql;

/// <summary>Returns free pages to the file system. SQLite would otherwise keep them for reuse.</summary>
internal static class SqliteSpaceReclaimer
{
    // Smaller amounts are not worth reclaiming, because SQLite soon reuses them.
    private const long MinReclaimableBytes = 8L << 20;

    // These sizes are limited because a vacuum blocks writes, and the pages that it moves go through the WAL.
    private const long MaxBytesPerStep = 16L << 20,
        MaxFullVacuumBytes = 256L << 20;

    private const long IncrementalVacuumMode = 2;

    /// <summary>Runs one vacuum step outside any transaction. Returns whether another step is needed.</summary>
    /// <param name="isFirst">Only the first step checks the minimum free space, so that later steps reclaim all of
    /// it.</param>
    public static async Task<bool> ReclaimAsync(DbConnection connection, bool isFirst, CancellationToken cancel)
    {
        var pageSize = await RunAsync("PRAGMA page_size");
        var size = await RunAsync("PRAGMA page_count") * pageSize;
        var free = await RunAsync("PRAGMA freelist_count") * pageSize;
        if (isFirst && free < Math.Max(MinReclaimableBytes, size / 10))
            return false;

        var isIncremental = await RunAsync("PRAGMA auto_vacuum") == IncrementalVacuumMode;

        // A file from an earlier release needs a full VACUUM to enable incremental mode. Skip it if the file holds too
        // much data.
        if (!isIncremental && size - free > MaxFullVacuumBytes)
            return false;

        const string fullVacuum = "PRAGMA auto_vacuum = INCREMENTAL; VACUUM";
        await RunAsync(isIncremental ? $"PRAGMA incremental_vacuum({MaxBytesPerStep / pageSize})" : fullVacuum);

        // Truncate the WAL, or it would keep the space just freed. This does not wait for readers.
        await RunAsync("PRAGMA wal_checkpoint(TRUNCATE)");
        return isIncremental && free > MaxBytesPerStep;

        // Read all rows, because an incremental vacuum frees one page per row read.
        async Task<long> RunAsync(string sql)
        {
            await using var command = connection.BuildCommand(sql, []);
            await using var rows = await command.ExecuteReaderAsync(cancel);
            long value = 0;
            while (await rows.ReadAsync(cancel))
                value = rows.FieldCount > 0 ? rows.GetInt64(0) : 0;
            return value;
        }
    }

    /// <summary>Empty if the disk has enough free space.</summary>
    public static string GetLowSpaceWarning(string file, long free, long total) =>
        free < Math.Min(total / 10, 1L << 30)
            ? $"The disk of {file} has only {free >> 20} MiB free. Free up space, or lower history.keep or the output of jobs"
            : "";
}
