using Dcron.Storage.Formats;
using Dcron.Storage.Sql;

namespace Dcron.Storage.Etcd;

/// <summary>Encodes history values for etcd: rows as JSON and output as plain text. Only optional fields may be added
/// to the JSON.</summary>
internal static class EtcdHistoryValues
{
    /// <summary>Well below etcd's request limit of 1.5 MiB.</summary>
    public const int OutputChunkBytes = 512 * 1024;

    // Output up to this size is stored in the row instead of in separate keys.
    private const int MaxInlineOutputBytes = 512;

    /// <summary>Serializes the row with a short output inline. A longer output is returned as chunks for separate
    /// keys.</summary>
    public static (ByteString Value, List<ByteString> Chunks) Serialize(AttemptRow row)
    {
        // A manual run's request may exceed the value size limit, which would block the whole batch.
        if (row.Request is { Length: > OutputChunkBytes / 4 } request)
            row = row with { Request = StoredRequest.ReplaceOverridesWithPlaceholder(request) };
        if (Encoding.UTF8.GetByteCount(row.Output) <= MaxInlineOutputBytes)
            return (ToJson(row), []);
        var chunks = Encoding.UTF8.GetBytes(row.Output).Chunk(OutputChunkBytes);
        return (ToJson(row with { Output = "" }), [.. chunks.Select(chunk => UnsafeByteOperations.UnsafeWrap(chunk))]);
    }

    public static ByteString Serialize(SkipRow row) => ToJson(row);

    public static AttemptRow ParseAttempt(ByteString value) => FromJson<AttemptRow>(value);

    public static SkipRow ParseSkip(ByteString value) => FromJson<SkipRow>(value);

    /// <summary>An attempt's index value: its size and the fields needed for searching and counting.</summary>
    public static ByteString FormatIndexEntry(AttemptRow row, int size) =>
        ByteString.CopyFromUtf8(
            string.Create(
                CultureInfo.InvariantCulture,
                $"{size} {row.Finished} {row.Outcome} {row.Trigger} {row.Started} {row.ToStart}"
            )
        );

    /// <summary>A skip's index value: its size and decision time.</summary>
    public static ByteString FormatIndexEntry(SkipRow row, int size) =>
        ByteString.CopyFromUtf8(string.Create(CultureInfo.InvariantCulture, $"{size} {row.At}"));

    /// <summary>Builds a partial attempt from its path and index value.</summary>
    public static AttemptRow ParseIndexEntry(string path, ByteString entry)
    {
        var names = path.Split('/');
        var fields = entry.ToStringUtf8().Split(' ');
        return new AttemptRow
        {
            Job = names[0],
            Due = EtcdHistoryKeys.ParseJobAndDueTime(isSkip: false, path).Due / 1000,
            Suffix = names[1].Split('.')[1],
            Node = string.Join('/', names[2..^1]),
            Number = (int)ParseNumber(names[^1]),
            Finished = ParseNumber(fields[1]),
            Outcome = (int)ParseNumber(fields[2]),
            Trigger = (int)ParseNumber(fields[3]),
            Started = fields[4].Length == 0 ? null : ParseNumber(fields[4]),
            ToStart = fields is [_, _, _, _, _, { Length: > 0 } toStart] ? ParseNumber(toStart) : null,
            Revision = 0,
            ExitCode = null,
            Reason = "",
            OutputCut = 0,
            Output = "",
        };
    }

    public static string JoinOutput(IEnumerable<ByteString> chunks) =>
        Encoding.UTF8.GetString([.. chunks.SelectMany(c => c)]);

    private static long ParseNumber(string text) =>
        long.Parse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture);

    private static ByteString ToJson<T>(T row) =>
        UnsafeByteOperations.UnsafeWrap(JsonSerializer.SerializeToUtf8Bytes(row));

    private static T FromJson<T>(ByteString value) =>
        JsonSerializer.Deserialize<T>(value.Span) ?? throw new JsonException("A history row is null.");
}
