using System.Globalization;
using System.Text;
using System.Text.Json;
using Dcron.Storage.Formats;
using Dcron.Storage.Sql;
using Google.Protobuf;

namespace Dcron.Storage.Etcd;

/// <summary>Encodes history values for etcd: rows as JSON and output as plain text. Only optional fields may be added to the JSON.</summary>
internal static class EtcdHistoryValues
{
    /// <summary>Well below etcd's request limit of 1.5 MiB.</summary>
    public const int ChunkSize = 512 * 1024;

    // Output up to this size is stored in the row instead of in separate keys.
    private const int Inline = 512;

    /// <summary>Serializes the row with a short output inline. A longer output is returned as chunks for separate keys.</summary>
    public static (ByteString Value, List<ByteString> Chunks) Of(AttemptRow row)
    {
        // A manual run's request may exceed the value size limit, which would block the whole batch.
        if (row.Request is { Length: > ChunkSize / 4 } request) row = row with { Request = StoredRequest.Shorten(request) };
        if (Encoding.UTF8.GetByteCount(row.Output) <= Inline) return (Json(row), []);
        return (Json(row with { Output = "" }), [.. Encoding.UTF8.GetBytes(row.Output).Chunk(ChunkSize).Select(c => UnsafeByteOperations.UnsafeWrap(c))]);
    }

    public static ByteString Of(SkipRow row) => Json(row);

    public static AttemptRow Attempt(ByteString value) => Row<AttemptRow>(value);

    public static SkipRow Skip(ByteString value) => Row<SkipRow>(value);

    /// <summary>An attempt's index value: its size and the fields needed for searching and counting.</summary>
    public static ByteString Entry(AttemptRow row, int size) =>
        ByteString.CopyFromUtf8(string.Create(CultureInfo.InvariantCulture, $"{size} {row.Finished} {row.Outcome} {row.Trigger} {row.Started} {row.ToStart}"));

    /// <summary>A skip's index value: its size and decision time.</summary>
    public static ByteString Entry(SkipRow row, int size) => ByteString.CopyFromUtf8(string.Create(CultureInfo.InvariantCulture, $"{size} {row.At}"));

    /// <summary>Returns an indexed record's size in bytes and its end time in Unix milliseconds.</summary>
    public static (long Size, long Ended) SizeOf(ByteString entry)
    {
        var parts = entry.ToStringUtf8().Split(' ');
        return (Number(parts[0]), Number(parts[1]));
    }

    /// <summary>Builds a partial attempt from its path and index value.</summary>
    public static AttemptRow Found(string path, ByteString entry)
    {
        var (names, told) = (path.Split('/'), entry.ToStringUtf8().Split(' '));
        return new AttemptRow
        {
            Job = names[0],
            Due = EtcdHistoryKeys.DueOf(isSkip: false, path).Due / 1000,
            Suffix = names[1].Split('.')[1],
            Node = string.Join('/', names[2..^1]),
            Number = (int)Number(names[^1]),
            Finished = Number(told[1]),
            Outcome = (int)Number(told[2]),
            Trigger = (int)Number(told[3]),
            Started = told[4].Length == 0 ? null : Number(told[4]),
            ToStart = told is [_, _, _, _, _, { Length: > 0 } toStart] ? Number(toStart) : null,
            Revision = 0,
            ExitCode = null,
            Reason = "",
            OutputCut = 0,
            Output = "",
        };
    }

    public static string Output(IEnumerable<ByteString> chunks) => Encoding.UTF8.GetString([.. chunks.SelectMany(c => c)]);

    private static long Number(string text) => long.Parse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture);

    private static ByteString Json<T>(T row) => UnsafeByteOperations.UnsafeWrap(JsonSerializer.SerializeToUtf8Bytes(row));

    private static T Row<T>(ByteString value) => JsonSerializer.Deserialize<T>(value.Span) ?? throw new JsonException("A history row is null.");
}
