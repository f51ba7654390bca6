using System.Text.Json;

namespace Dcron.Actors.Backups;

/// <summary>
/// Parses a backup file incrementally, keeping the decoded pages and the rest of the JSON object. It rejects other
/// input after a bounded number of bytes.
/// </summary>
/// <param name="maxTotalPageBytes">The memory that all pages together may take.</param>
internal sealed class BackupFileReader(long maxTotalPageBytes)
{
    /// <summary>The limit on all text except complete pages: other members, white space, and a partly received
    /// page.</summary>
    private const int MaxNonPageBytes = 32 << 20;

    private const int InitialBufferBytes = 64 << 10;

    /// <summary>This overhead is counted for every page, so that the memory limit also bounds the number of empty
    /// pages.</summary>
    private const int PageOverheadBytes = 64;

    private readonly ArrayBufferWriter<byte> jsonWithoutPages = new();
    private readonly List<ReadOnlyMemory<byte>> pages = [];
    private byte[] unparsedBuffer = new byte[InitialBufferBytes];
    private int unparsedLength;
    private JsonReaderState jsonReaderState;
    private long receivedBytes,
        encodedPageBytes,
        pageMemoryBytes;
    private bool hasStartedParsing,
        isInPagesProperty,
        isComplete;

    /// <exception cref="InvalidDataException">The bytes so far cannot be the beginning of a backup.</exception>
    public void Append(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            if (unparsedLength == unparsedBuffer.Length)
                ParseBufferedBytes();
            // Doubling keeps the cost linear, although an incomplete token is rescanned each time.
            if (unparsedLength == unparsedBuffer.Length)
                Array.Resize(ref unparsedBuffer, 2 * unparsedBuffer.Length);
            var count = Math.Min(bytes.Length, unparsedBuffer.Length - unparsedLength);
            bytes[..count].CopyTo(unparsedBuffer.AsSpan(unparsedLength));
            bytes = bytes[count..];
            unparsedLength += count;
            receivedBytes += count;
        }
    }

    /// <exception cref="InvalidDataException">The input is not a backup, or is truncated, damaged or from a newer
    /// release.</exception>
    public BackupFile Finish()
    {
        ParseBufferedBytes();
        if (receivedBytes == 0)
            throw new InvalidDataException("The backup is empty. Use another copy.");
        if (!isComplete)
            throw ChooseReadException(
                new InvalidDataException($"The backup is truncated after {receivedBytes} bytes. Use another copy.")
            );
        return HasBackupMarker
            ? BackupFile.Parse(jsonWithoutPages.WrittenSpan, pages)
            : throw BackupFile.CreateNotABackupException();
    }

    private bool HasBackupMarker =>
        jsonWithoutPages.WrittenSpan.IndexOf(BackupMarker) >= 0
        || unparsedBuffer.AsSpan(0, unparsedLength).IndexOf(BackupMarker) >= 0;

    private static ReadOnlySpan<byte> BackupMarker => "\"dcronBackup\""u8;

    private InvalidDataException ChooseReadException(InvalidDataException problem) =>
        HasBackupMarker ? problem : BackupFile.CreateNotABackupException();

    private InvalidDataException Damaged(string how) =>
        ChooseReadException(BackupFile.CreateCorruptBackupException(how));

    private void ParseBufferedBytes()
    {
        var bytes = unparsedBuffer.AsSpan(0, unparsedLength);
        if (!hasStartedParsing && bytes.StartsWith(Encoding.UTF8.Preamble))
        {
            bytes = bytes[Encoding.UTF8.Preamble.Length..];
            receivedBytes -= Encoding.UTF8.Preamble.Length;
        }

        hasStartedParsing = true;
        var reader = new Utf8JsonReader(bytes, isFinalBlock: false, jsonReaderState);
        try
        {
            for (var from = 0; reader.Read(); from = (int)reader.BytesConsumed)
                HandleToken(ref reader, bytes[from..(int)reader.BytesConsumed]);
        }
        catch (JsonException e)
        {
            throw Damaged($"it cannot be read at byte {e.BytePositionInLine} of line {e.LineNumber + 1}");
        }

        var rest = bytes[(int)reader.BytesConsumed..];
        rest.CopyTo(unparsedBuffer);
        jsonReaderState = reader.CurrentState;
        unparsedLength = rest.Length;
        if (receivedBytes - encodedPageBytes > MaxNonPageBytes)
            throw Damaged($"more than {MaxNonPageBytes >> 20} MiB of it is not page data");
    }

    /// <param name="text">The token, with the separator before it.</param>
    private void HandleToken(ref Utf8JsonReader reader, ReadOnlySpan<byte> text)
    {
        if (reader is { CurrentDepth: 1, TokenType: JsonTokenType.PropertyName })
            isInPagesProperty = Ascii.EqualsIgnoreCase(reader.ValueSpan, "pages"u8);
        isComplete = reader is { CurrentDepth: 0, TokenType: JsonTokenType.EndObject };
        if (isInPagesProperty && reader.CurrentDepth == 2)
            AddPage(ref reader);
        else
            jsonWithoutPages.Write(text);
    }

    private void AddPage(ref Utf8JsonReader reader)
    {
        var page = DecodeBase64Page(ref reader) ?? throw Damaged($"page {pages.Count + 1} is not Base64 text");
        encodedPageBytes += reader.ValueSpan.Length;
        pageMemoryBytes = pageMemoryBytes + page.Length + PageOverheadBytes;
        if (pageMemoryBytes > maxTotalPageBytes)
            throw new InvalidDataException(
                $"The backup needs more than {maxTotalPageBytes >> 20} MiB of memory. Restore it through a node with more memory."
            );
        pages.Add(page);
    }

    private static byte[]? DecodeBase64Page(ref Utf8JsonReader reader)
    {
        try
        {
            return reader.TryGetBytesFromBase64(out var page) ? page : null;
        }
        catch (InvalidOperationException)
        {
            return null; // Not a string token, or an escape that is not valid Unicode.
        }
    }
}
