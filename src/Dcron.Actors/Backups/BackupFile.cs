using System.IO.Compression;
using System.Text.Json;
using Dcron.Actors.Wire;

namespace Dcron.Actors.Backups;

/// <summary>
/// The backup file format: one JSON object, independent of the store. Pages stay compressed until they are needed.
/// </summary>
/// <param name="Release">The release of the node that created the backup.</param>
/// <param name="Contents">Informational only. A restore recounts the contents.</param>
/// <param name="Sha256">The checksum of the release, time and pages.</param>
public sealed record BackupFile(
    int DcronBackup,
    Version Release,
    DateTimeOffset CreatedAt,
    BackupContents Contents,
    string Sha256,
    IReadOnlyList<ReadOnlyMemory<byte>> Pages
)
{
    public static readonly JsonSerializerOptions JsonOptions = new(JsonSerializerDefaults.Web)
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    private const int CurrentFormatVersion = 1;
    private const int MaxPageBytes = 16 * 1024 * 1024;

    internal static Version CurrentRelease { get; } =
        Version.Parse(typeof(BackupFile).Assembly.GetName().Version!.ToString(fieldCount: 3));

    // The pages may take half of the available memory, which leaves room for the running node and the restored jobs.
    private static long MaxTotalPageBytes => GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 2;

    private static WireType PageWireType => WireTable.ByType[typeof(BackupPage)];

    public static BackupFile Create(
        DateTimeOffset at,
        BackupContents contents,
        IReadOnlyList<ReadOnlyMemory<byte>> pages,
        Version? release = null
    )
    {
        var file = new BackupFile(CurrentFormatVersion, release ?? CurrentRelease, at, contents, "", pages);
        return file with { Sha256 = file.ComputeChecksum() };
    }

    /// <exception cref="InvalidDataException">The input is not a backup, or is truncated, damaged or from a newer
    /// release.</exception>
    public static BackupFile Read(ReadOnlySpan<byte> bytes)
    {
        var reader = new BackupFileReader(MaxTotalPageBytes);
        reader.Append(bytes);
        return reader.Finish();
    }

    /// <summary>Stops reading as soon as the stream is known not to be a backup.</summary>
    /// <inheritdoc cref="Read"/>
    public static async Task<BackupFile> ReadAsync(Stream stream, CancellationToken cancel)
    {
        var reader = new BackupFileReader(MaxTotalPageBytes);
        var buffer = new byte[64 * 1024];
        while (await stream.ReadAsync(buffer, cancel) is > 0 and var count)
            reader.Append(buffer.AsSpan(0, count));
        return reader.Finish();
    }

    /// <param name="bytes">The JSON object, without the items of its pages.</param>
    internal static BackupFile Parse(ReadOnlySpan<byte> bytes, IReadOnlyList<ReadOnlyMemory<byte>> pages)
    {
        try
        {
            // Reject a newer release even in the same format, because unknown job fields would be dropped silently.
            var head = JsonSerializer.Deserialize<Header>(bytes, JsonOptions);
            if (head is not null && (head.DcronBackup > CurrentFormatVersion || head.Release > CurrentRelease))
                throw new InvalidDataException(
                    $"The backup was created by a newer Dcron ({head.Release}); this node runs {CurrentRelease}. Upgrade the cluster first."
                );
            var file = JsonSerializer.Deserialize<BackupFile>(bytes, JsonOptions)! with { Pages = pages };
            return file.Sha256 == file.ComputeChecksum()
                ? file
                : throw CreateCorruptBackupException("its checksum does not match");
        }
        catch (JsonException e)
        {
            throw CreateCorruptBackupException($"a field is missing or invalid at {e.Path}");
        }
    }

    internal static byte[] Compress(BackupPage page)
    {
        var bytes = new MemoryStream();
        using (var zip = new ZLibStream(bytes, CompressionLevel.Optimal))
            zip.Write(PageWireType.Serialize(page));
        return bytes.ToArray();
    }

    /// <exception cref="InvalidDataException">A page contains data that this node cannot read.</exception>
    internal IEnumerable<BackupPage> ReadPages()
    {
        var plain = GC.AllocateUninitializedArray<byte>(MaxPageBytes);
        return Pages.Select(ReadPage);

        BackupPage ReadPage(ReadOnlyMemory<byte> page, int i)
        {
            try
            {
                using var zip = new ZLibStream(new MemoryStream(page.ToArray()), CompressionMode.Decompress);
                var length = zip.ReadAtLeast(plain, plain.Length, throwOnEndOfStream: false);
                return length < plain.Length
                    ? (BackupPage)PageWireType.Deserialize(plain[..length])
                    : throw new InvalidDataException("It is too large.");
            }
            catch (Exception e)
            {
                var reason = $"Page {i + 1} of the backup cannot be read on this node: {e.Message}";
                throw new InvalidDataException(reason, e);
            }
        }
    }

    internal static InvalidDataException CreateNotABackupException() =>
        new(
            "This is not a Dcron backup. Create one with 'dcron backup create'. To load a file from 'dcron export', use 'dcron import'."
        );

    internal static InvalidDataException CreateCorruptBackupException(string how) =>
        new($"The backup is damaged: {how}. Use another copy.");

    private string ComputeChecksum()
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(Encoding.UTF8.GetBytes($"{DcronBackup} {Release} {CreatedAt.ToUnixTimeMilliseconds()}"));
        foreach (var page in Pages)
            hash.AppendData(SHA256.HashData(page.Span));
        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }

    /// <summary>The fields that every future format must keep.</summary>
    private sealed record Header(int DcronBackup, Version Release);
}
