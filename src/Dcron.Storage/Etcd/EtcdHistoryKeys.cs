using Dcron.Storage.Sql;

namespace Dcron.Storage.Etcd;

/// <summary>The keys of the history in etcd. An attempt is at <c>a/PATH</c> and its output at <c>o/PATH/N</c>, where
/// PATH is <c>job/due.suffix/node/number</c>. A skip is at <c>s/job/through/after</c>, optionally followed by
/// <c>/suffix</c>. <c>n/TIME/...</c> indexes both, newest first. <c>t/job</c> holds the due time up to which the job's
/// history is deleted. A pack (a compressed batch of results) is at <c>d/BUCKET/TIME/id</c> and its header at
/// <c>p/...</c>, newest first. Numbers are zero-padded so that keys sort
/// numerically.</summary>
internal sealed class EtcdHistoryKeys(string prefix)
{
    // Offset that makes all timestamps non-negative.
    private const long UnixEpochOffsetSeconds = 62_135_596_800;
    private const long MaxEncodedDueSeconds = 999_999_999_999;

    public ByteString SchemaVersionKey => BuildKey("version");

    public ByteString PackedDueTimeUpperBoundKey => BuildKey("horizon");

    public ByteString GetPackHeaderKey(Pack pack) =>
        BuildKey($"p/{pack.Bucket:D3}/{EncodeDescending(pack.LastDueTime)}/{pack.Id:x}");

    public ByteString GetPackDataKey(Pack pack) =>
        BuildKey($"d/{pack.Bucket:D3}/{EncodeDescending(pack.LastDueTime)}/{pack.Id:x}");

    /// <summary>The key at which to start scanning a bucket for the headers of packs whose
    /// last due time is at or before <paramref name="due"/>.</summary>
    public ByteString GetPackHeaderRangeStart(int bucketNumber, long due) =>
        BuildKey($"p/{bucketNumber:D3}/{EncodeDescending(Math.Max(due, Pack.MinDueTime))}");

    public string GetPathFromAttemptKey(ByteString key) => key.ToStringUtf8()[(prefix.Length + "a/".Length)..];

    public static ExecutionId ParseExecutionId(string path)
    {
        var (job, due) = ParseJobAndDueTime(isSkip: false, path);
        var suffix = path.Split('/')[1].Split('.')[1];
        return new ExecutionId(JobId.Parse(job), DateTimeOffset.FromUnixTimeMilliseconds(due), suffix);
    }

    public static string GetRecordPath(AttemptRow row) =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"{GetExecutionPathPrefix(row.Job, row.Due, row.Suffix)}{row.Node}/{row.Number:D6}"
        );

    /// <summary>The common path prefix of an execution's attempts.</summary>
    public static string GetExecutionPathPrefix(string job, long due, string suffix) =>
        string.Create(CultureInfo.InvariantCulture, $"{job}/{EncodeSeconds(due)}.{suffix}/");

    public static string GetRecordPath(SkipRow skip) =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"{skip.Job}/{EncodeMillis(skip.Through)}/{EncodeMillis(skip.After)}{(skip.Suffix.Length > 0 ? "/" : "")}{skip.Suffix}"
        );

    public ByteString GetAttemptKey(string path) => BuildKey("a/" + path);

    /// <summary>The job's first attempt key at or after this due time.</summary>
    public ByteString GetAttemptRangeStart(string job, long due) => BuildKey($"a/{job}/{EncodeSeconds(due)}");

    public ByteString GetJobAttemptsPrefix(string job) => BuildKey($"a/{job}/");

    public ByteString GetOutputChunkKey(string path, int chunk) =>
        BuildKey(string.Create(CultureInfo.InvariantCulture, $"o/{path}/{chunk:D3}"));

    public ByteString GetOutputPrefix(string path) => BuildKey($"o/{path}");

    /// <summary>Summaries are at <c>x/job/due.suffix/</c>, so they sort like attempts.</summary>
    public ByteString GetSummaryKey(string executionPath) => BuildKey("x/" + executionPath);

    public static string GetExecutionPathPrefix(ExecutionId id) =>
        GetExecutionPathPrefix(id.Job.Value, id.Due.ToUnixTimeSeconds(), id.Suffix ?? "");

    public ByteString GetSkipKey(string path) => BuildKey("s/" + path);

    public ByteString AllSkipsPrefix => BuildKey("s/");

    public ByteString GetJobSkipsPrefix(string job) => BuildKey($"s/{job}/");

    public ByteString GetSkipRangeStart(string job, long throughMillis) =>
        BuildKey($"s/{job}/{EncodeMillis(throughMillis)}");

    public ByteString GetTrimPointKey(string job) => BuildKey("t/" + job);

    /// <summary>The prefix of the index of all attempts and skips. The index sorts newest first, because etcd loads a
    /// whole range to read it backwards.</summary>
    public ByteString IndexPrefix => field ??= BuildKey("n/");

    /// <summary>The first index key at or before this due time.</summary>
    public ByteString GetIndexRangeStart(long due) => BuildKey($"n/{EncodeDescending(due)}");

    /// <summary>The index key of an attempt or a skip. A skip is indexed by its end time.</summary>
    public ByteString GetIndexKey(bool isSkip, string path) =>
        BuildKey($"n/{EncodeDescending(ParseJobAndDueTime(isSkip, path).Due / 1000)}/{(isSkip ? 's' : 'a')}/{path}");

    /// <summary>Returns the attempt or skip that an index key refers to.</summary>
    public (bool IsSkip, string Path) ParseIndexKey(ByteString key)
    {
        var rest = key.ToStringUtf8()[(prefix.Length + "n/".Length)..].Split('/', 3);
        return (rest[1] == "s", rest[2]);
    }

    /// <summary>Parses the due time in Unix seconds from an index key without its prefix.</summary>
    public static long ParseIndexDueTime(ReadOnlySpan<byte> rest) =>
        MaxEncodedDueSeconds
        - long.Parse(rest[..12], NumberStyles.None, CultureInfo.InvariantCulture)
        - UnixEpochOffsetSeconds;

    public string GetPathFromOutputKey(ByteString key)
    {
        var text = key.ToStringUtf8()[(prefix.Length + "o/".Length)..];
        return text[..text.LastIndexOf('/')];
    }

    /// <summary>Parses the job and the due time in Unix milliseconds from an attempt's or a skip's path.</summary>
    public static (string Job, long Due) ParseJobAndDueTime(bool isSkip, string path)
    {
        var parts = path.Split('/');
        var digits = isSkip ? parts[1] : parts[1].Split('.')[0];
        var number = long.Parse(digits, NumberStyles.None, CultureInfo.InvariantCulture);
        return (parts[0], isSkip ? number - (UnixEpochOffsetSeconds * 1000) : (number - UnixEpochOffsetSeconds) * 1000);
    }

    /// <summary>Returns an <see cref="GetAttemptKey"/> key without its node and attempt number.</summary>
    public static string GetExecutionKey(ByteString key)
    {
        var text = key.ToStringUtf8();
        return text[..text.LastIndexOf('/', text.LastIndexOf('/') - 1)];
    }

    /// <summary>The exclusive end of the range of keys with this prefix.</summary>
    public static ByteString GetPrefixRangeEnd(ByteString start)
    {
        var end = start.ToByteArray();
        end[^1]++;
        return ByteString.CopyFrom(end);
    }

    /// <summary>The smallest key after this one.</summary>
    public static ByteString GetNextKey(ByteString key) => ByteString.CopyFrom([.. key.Span, 0]);

    private static string EncodeSeconds(long seconds) =>
        (seconds + UnixEpochOffsetSeconds).ToString("D12", CultureInfo.InvariantCulture);

    private static string EncodeDescending(long seconds) =>
        (MaxEncodedDueSeconds - seconds - UnixEpochOffsetSeconds).ToString("D12", CultureInfo.InvariantCulture);

    private static string EncodeMillis(long millis) =>
        (millis + (UnixEpochOffsetSeconds * 1000)).ToString("D15", CultureInfo.InvariantCulture);

    private ByteString BuildKey(string rest) => ByteString.CopyFrom(prefix + rest, Encoding.UTF8);
}
