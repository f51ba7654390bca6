using System.Globalization;
using System.Text;
using System.Text.Json;
using Dcron.Storage.Formats;
using Dcron.Storage.Sql;
using Google.Protobuf;

namespace Dcron.Storage.Etcd;

/// <summary>The values of the history in etcd: rows as JSON, to which fields are only ever added and none that is required, and output as it is.</summary>
internal static class EtcdHistoryValues
{
    /// <summary>Stays clear of what etcd takes in one request (1.5 MiB).</summary>
    public const int ChunkSize = 512 * 1024;

    // A short output is not worth keys of its own.
    private const int Inline = 512;

    /// <summary>The row, with a short output within it, and the pieces of a longer one, which have keys of their own.</summary>
    public static (ByteString Value, List<ByteString> Chunks) Of(AttemptRow row)
    {
        // What a person gave for one run may be longer than a value may be, and would keep all others from being written.
        if (row.Request is { Length: > ChunkSize / 4 } request) row = row with { Request = StoredRequest.Shorten(request) };
        if (Encoding.UTF8.GetByteCount(row.Output) <= Inline) return (Json(row), []);
        return (Json(row with { Output = "" }), [.. Encoding.UTF8.GetBytes(row.Output).Chunk(ChunkSize).Select(c => UnsafeByteOperations.UnsafeWrap(c))]);
    }

    public static ByteString Of(SkipRow row) => Json(row);

    public static AttemptRow Attempt(ByteString value) => Row<AttemptRow>(value);

    public static SkipRow Skip(ByteString value) => Row<SkipRow>(value);

    /// <summary>What an entry of <see cref="EtcdHistoryKeys.Newest"/> says of an attempt: what it takes to find and to count it, and its size.</summary>
    public static ByteString Entry(AttemptRow row, int size) =>
        ByteString.CopyFromUtf8(string.Create(CultureInfo.InvariantCulture, $"{size} {row.Finished} {row.Outcome} {row.Trigger} {row.Started} {row.ToStart}"));

    /// <summary>The same of a skip: only its size and when it was decided.</summary>
    public static ByteString Entry(SkipRow row, int size) => ByteString.CopyFromUtf8(string.Create(CultureInfo.InvariantCulture, $"{size} {row.At}"));

    /// <summary>Bytes of what an entry stands for, and when that ended, in Unix milliseconds.</summary>
    public static (long Size, long Ended) SizeOf(ByteString entry)
    {
        var parts = entry.ToStringUtf8().Split(' ');
        return (Number(parts[0]), Number(parts[1]));
    }

    /// <summary>The attempt at that path, as far as its entry tells.</summary>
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
