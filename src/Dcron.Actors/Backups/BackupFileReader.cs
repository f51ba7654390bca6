using System.Buffers;
using System.Text;
using System.Text.Json;

namespace Dcron.Actors.Backups;

/// <summary>
/// Parses a backup file incrementally, keeping the decoded pages and the rest of the JSON object. It rejects other
/// input after a bounded number of bytes.
/// </summary>
/// <param name="maxPagesBytes">The memory that all pages together may take.</param>
internal sealed class BackupFileReader(long maxPagesBytes)
{
    /// <summary>
    /// The limit on all text except complete pages: other members, white space, and a partly received page.
    /// </summary>
    private const int MaxOtherBytes = 32 << 20;

    private const int ChunkBytes = 64 << 10;

    /// <summary>Counted for every page, so that the number of empty pages is limited too.</summary>
    private const int PageOverhead = 64;

    private readonly ArrayBufferWriter<byte> head = new();
    private readonly List<ReadOnlyMemory<byte>> pages = [];
    private byte[] pending = new byte[ChunkBytes];
    private int pendingLength;
    private JsonReaderState state;
    private long received,
        pagesText,
        pagesBytes;
    private bool hasBegun,
        isPagesMember,
        isComplete;

    /// <exception cref="InvalidDataException">The bytes so far cannot be the beginning of a backup.</exception>
    public void Append(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            if (pendingLength == pending.Length)
                Parse();
            // Doubling keeps the cost linear, although an incomplete token is rescanned each time.
            if (pendingLength == pending.Length)
                Array.Resize(ref pending, 2 * pending.Length);
            var count = Math.Min(bytes.Length, pending.Length - pendingLength);
            bytes[..count].CopyTo(pending.AsSpan(pendingLength));
            bytes = bytes[count..];
            pendingLength = pendingLength + count;
            received = received + count;
        }
    }

    /// <exception cref="InvalidDataException">The input is not a backup, or is truncated, damaged or from a newer
    /// release.</exception>
    public BackupFile Finish()
    {
        Parse();
        if (received == 0)
            throw new InvalidDataException("The backup is empty. Use another copy.");
        if (!isComplete)
            throw ChooseError(
                new InvalidDataException($"The backup is truncated after {received} bytes. Use another copy.")
            );
        return HasMarker ? BackupFile.Parse(head.WrittenSpan, pages) : throw BackupFile.NotABackupError();
    }

    private bool HasMarker =>
        head.WrittenSpan.IndexOf(Marker) >= 0 || pending.AsSpan(0, pendingLength).IndexOf(Marker) >= 0;

    private static ReadOnlySpan<byte> Marker => "\"dcronBackup\""u8;

    private InvalidDataException ChooseError(InvalidDataException problem) =>
        HasMarker ? problem : BackupFile.NotABackupError();

    private void Parse()
    {
        var bytes = pending.AsSpan(0, pendingLength);
        if (!hasBegun && bytes.StartsWith(Encoding.UTF8.Preamble))
        {
            bytes = bytes[Encoding.UTF8.Preamble.Length..];
            received -= Encoding.UTF8.Preamble.Length;
        }

        hasBegun = true;
        var reader = new Utf8JsonReader(bytes, isFinalBlock: false, state);
        try
        {
            for (var from = 0; reader.Read(); from = (int)reader.BytesConsumed)
                HandleToken(ref reader, bytes[from..(int)reader.BytesConsumed]);
        }
        catch (JsonException e)
        {
            throw ChooseError(
                BackupFile.DamagedError($"it cannot be read at byte {e.BytePositionInLine} of line {e.LineNumber + 1}")
            );
        }

        var rest = bytes[(int)reader.BytesConsumed..];
        rest.CopyTo(pending);
        state = reader.CurrentState;
        pendingLength = rest.Length;
        if (received - pagesText > MaxOtherBytes)
            throw ChooseError(BackupFile.DamagedError($"more than {MaxOtherBytes >> 20} MiB of it is not page data"));
    }

    /// <param name="text">The token, with the separator before it.</param>
    private void HandleToken(ref Utf8JsonReader reader, ReadOnlySpan<byte> text)
    {
        if (reader is { CurrentDepth: 1, TokenType: JsonTokenType.PropertyName })
            isPagesMember = Ascii.EqualsIgnoreCase(reader.ValueSpan, "pages"u8);
        isComplete = reader is { CurrentDepth: 0, TokenType: JsonTokenType.EndObject };
        if (isPagesMember && reader.CurrentDepth == 2)
            AddPage(ref reader);
        else
            head.Write(text);
    }

    private void AddPage(ref Utf8JsonReader reader)
    {
        var page = Decode(ref reader)
            ?? throw ChooseError(BackupFile.DamagedError($"page {pages.Count + 1} is not Base64 text"));
        pagesText = pagesText + reader.ValueSpan.Length;
        pagesBytes = pagesBytes + page.Length + PageOverhead;
        if (pagesBytes > maxPagesBytes)
            throw new InvalidDataException(
                $"The backup needs more than {maxPagesBytes >> 20} MiB of memory. Restore it through a node with more memory."
            );
        pages.Add(page);
    }

    private static byte[]? Decode(ref Utf8JsonReader reader)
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
