using Dcron.Runners.Secrets;

namespace Dcron.Runners.Output;

/// <summary>The output of one attempt. Above the capacity, only the head and tail are kept. Safe for concurrent
/// writers. Memory is allocated on the first write and never exceeds the capacity.</summary>
public sealed class OutputBuffer
{
    public const int DefaultCapacity = 256 * 1024;

    private static readonly SearchValues<char> UnprintableChars = SearchValues.Create([
        .. Enumerable.Range(0, 0xA0).Select(c => (char)c).Where(c => MakePrintable(c) != c),
    ]);

    private HeadAndTailStorage? storage;
    private volatile SecretMask? mask;

    /// <param name="capacity">Bytes kept, half of them for the head; 0 keeps nothing.</param>
    public OutputBuffer(int capacity = DefaultCapacity)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(capacity);
        Capacity = capacity;
    }

    public int Capacity { get; }

    /// <summary>Bytes written so far, kept or not.</summary>
    public long BytesWritten => storage?.BytesWritten ?? 0;

    /// <summary>Bytes omitted between the head and the tail.</summary>
    public long OmittedBytes => storage?.OmittedBytes ?? 0;

    /// <summary>Files that receive the complete masked output, or null if this process writes none.</summary>
    public OutputFiles? Files { get; private set; }

    /// <summary>Receives the same bytes as <see cref="Files"/> while it is set.</summary>
    internal OutputSpool? Spool { get; set; }

    /// <summary>Call this before the first write. Writers must then await <see cref="OutputFiles.WaitForSpaceAsync"/>
    /// between chunks.</summary>
    internal void StartStreamingToFiles(IReadOnlyList<OutputFile> files, TimeProvider clock)
    {
        if (files.Count > 0)
            Files = new OutputFiles(files, clock);
    }

    public void Append(ReadOnlySpan<byte> bytes)
    {
        if (mask is not { } masking)
            Store(bytes);
        else
            lock (masking)
                Store(masking.MaskChunk(bytes));
    }

    /// <summary>Masks later writes before they are stored, so that neither reading nor truncation can expose part of a
    /// secret.</summary>
    internal void BeginMasking(SecretMask secrets) => mask = secrets;

    /// <summary>A separate mask for a writer that transforms its output, or null if nothing is masked.</summary>
    internal SecretMask? CreateMask() => mask?.CreateForNewStream();

    /// <summary>Flushes the mask after the last write.</summary>
    internal void EndMasking()
    {
        if (mask is not { } masking)
            return;
        lock (masking)
            Store(masking.Flush());
        mask = null;
    }

    private void Store(ReadOnlySpan<byte> bytes)
    {
        if (bytes.IsEmpty)
            return;
        GetOrCreateStorage().Append(bytes);
        Files?.Append(bytes);
        Spool?.Append(bytes);
    }

    private HeadAndTailStorage GetOrCreateStorage()
    {
        if (Volatile.Read(ref storage) is { } existing)
            return existing;
        var fresh = new HeadAndTailStorage(Capacity);
        return Interlocked.CompareExchange(ref storage, fresh, null) ?? fresh;
    }

    /// <summary>Returns the head and tail chunks that a replica lacks if it has everything before this
    /// offset.</summary>
    internal IReadOnlyList<(long Offset, byte[] Bytes)> GetChunksSince(long offset) =>
        Volatile.Read(ref storage)?.GetChunksSince(offset) ?? [];

    /// <summary>Appends an already masked chunk from <see cref="GetChunksSince"/> of a buffer with the same
    /// capacity.</summary>
    internal void AppendReplicatedChunk(long offset, ReadOnlySpan<byte> bytes) =>
        GetOrCreateStorage().AppendAt(offset, bytes);

    public void Append(string text) => Append(Encoding.UTF8.GetBytes(text));

    /// <summary>The output as text that any store accepts. Invalid UTF-8 is replaced, and control characters other than
    /// tab and line ends become Unicode control pictures (NUL as &#x2400;). A marker line shows the truncation, which
    /// never splits a character.</summary>
    public string ToText() => MakePrintable(ToRawText());

    /// <summary>Like <see cref="ToText"/>, but keeps control characters.</summary>
    public string ToRawText() => storage?.ToText() ?? "";

    /// <summary>Returns the retained output from this offset, or null if there is none yet.</summary>
    /// <param name="maxBytes">Maximum number of bytes. Must be at least 4.</param>
    /// <param name="ended">Whether the output is complete, so that an incomplete last character is included.</param>
    public OutputPart? Read(long offset, int maxBytes, bool ended) =>
        Volatile.Read(ref storage)?.Read(offset, maxBytes, ended);

    /// <summary>One array that holds the head, followed by a ring buffer for the tail. It is contiguous until the ring
    /// wraps.</summary>
    private sealed class HeadAndTailStorage(int capacity)
    {
        private readonly Lock gate = new();
        private readonly int headCapacity = capacity / 2;
        private byte[] bytes = [];
        private long bytesWritten;

        private int RingSize => capacity - headCapacity;

        public long BytesWritten
        {
            get
            {
                lock (gate)
                    return bytesWritten;
            }
        }

        public long OmittedBytes
        {
            get
            {
                lock (gate)
                    return bytesWritten <= capacity ? 0 : bytesWritten - GetHeadBytes().Length - GetTailBytes().Length;
            }
        }

        public void Append(ReadOnlySpan<byte> bytes)
        {
            lock (gate)
            {
                Grow(bytes.Length);
                if (bytesWritten < headCapacity)
                    CopyIn(ref bytes, (int)Math.Min(headCapacity - bytesWritten, bytes.Length), (int)bytesWritten);
                if (bytes.Length > RingSize)
                {
                    bytesWritten += bytes.Length - RingSize;
                    bytes = bytes[^RingSize..];
                }

                while (!bytes.IsEmpty)
                {
                    var at = (int)((bytesWritten - headCapacity) % RingSize);
                    CopyIn(ref bytes, Math.Min(RingSize - at, bytes.Length), headCapacity + at);
                }
            }
        }

        // If the offset skips ahead, the chunk always fills the whole ring buffer, so no stale bytes remain.
        public void AppendAt(long offset, ReadOnlySpan<byte> bytes)
        {
            lock (gate)
            {
                bytesWritten = offset;
                Append(bytes);
            }
        }

        public IReadOnlyList<(long Offset, byte[] Bytes)> GetChunksSince(long offset)
        {
            lock (gate)
            {
                if (offset >= bytesWritten)
                    return [];
                var from = Math.Max(offset, bytesWritten - RingSize);
                if (from <= Math.Max(offset, headCapacity))
                    return [(offset, GetBytesAt(offset, (int)(bytesWritten - offset)).ToArray())];
                var tail = (from, GetBytesAt(from, RingSize).ToArray());
                return offset < headCapacity
                    ? [(offset, GetBytesAt(offset, (int)(headCapacity - offset)).ToArray()), tail]
                    : [tail];
            }
        }

        public string ToText()
        {
            lock (gate)
            {
                if (bytesWritten <= capacity)
                    return Encoding.UTF8.GetString(bytes.AsSpan(0, (int)bytesWritten));
                var head = GetHeadBytes();
                var tail = GetTailBytes();
                var cut = bytesWritten - head.Length - tail.Length;
                return $"{Encoding.UTF8.GetString(head)}{RecordedOutput.FormatTruncationMarker(cut)}{Encoding.UTF8.GetString(tail)}";
            }
        }

        public OutputPart? Read(long offset, int maxBytes, bool ended)
        {
            lock (gate)
            {
                var isCut = bytesWritten > capacity;
                var headEnd = isCut ? GetHeadBytes().Length : bytesWritten;
                var inHead = offset < headEnd;
                var from = inHead ? offset : Math.Max(offset, isCut ? GetTailStartOffset() : bytesWritten);
                var bytes = GetBytesAt(from, (int)Math.Min(maxBytes, (inHead ? headEnd : bytesWritten) - from));
                var whole =
                    ended && from + bytes.Length == bytesWritten ? bytes : Utf8Edges.TrimPartialLastCharacter(bytes);
                if (whole.IsEmpty)
                    return null;
                var text = MakePrintable(Encoding.UTF8.GetString(whole));
                return new OutputPart(from, text, from + whole.Length, from - offset);
            }
        }

        private long GetTailStartOffset()
        {
            var edge = GetBytesAt(bytesWritten - RingSize, Math.Min(3, RingSize));
            return bytesWritten - RingSize + edge.Length - Utf8Edges.TrimPartialFirstCharacter(edge).Length;
        }

        private ReadOnlySpan<byte> GetBytesAt(long from, int count)
        {
            if (count <= 0)
                return [];
            if (from + count <= headCapacity || bytesWritten <= capacity)
                return bytes.AsSpan((int)from, count);
            var copy = new byte[count];
            for (var i = 0; i < count; i++)
                copy[i] = bytes[
                    from + i < headCapacity ? from + i : headCapacity + (from + i - headCapacity) % RingSize
                ];
            return copy;
        }

        private void CopyIn(ref ReadOnlySpan<byte> bytes, int count, int to)
        {
            bytes[..count].CopyTo(this.bytes.AsSpan(to));
            bytes = bytes[count..];
            bytesWritten += count;
        }

        private void Grow(int more)
        {
            var needed = (int)Math.Min(bytesWritten + more, capacity);
            if (needed <= bytes.Length)
                return;
            Array.Resize(ref bytes, (int)Math.Min(capacity, Math.Max(needed, Math.Max(256, 2L * bytes.Length))));
        }

        private ReadOnlySpan<byte> GetHeadBytes() => Utf8Edges.TrimPartialLastCharacter(bytes.AsSpan(0, headCapacity));

        private ReadOnlySpan<byte> GetTailBytes()
        {
            if (RingSize == 0)
                return [];
            var oldest = (int)((bytesWritten - headCapacity) % RingSize);
            var ring = bytes.AsSpan(headCapacity);
            var tail = new byte[RingSize];
            ring[oldest..].CopyTo(tail);
            ring[..oldest].CopyTo(tail.AsSpan(RingSize - oldest));
            return Utf8Edges.TrimPartialFirstCharacter(tail);
        }
    }

    // PostgreSQL cannot store U+0000, and terminals must not execute escape sequences from job output.
    /// <summary>Replaces control characters with Unicode control pictures, as <see cref="ToText"/> does.</summary>
    public static string MakePrintable(string text) =>
        !text.AsSpan().ContainsAny(UnprintableChars) ? text : string.Create(text.Length, text, static (to, from) =>
            {
                for (var i = 0; i < to.Length; i++)
                    to[i] = MakePrintable(from[i]);
            });

    internal static char MakePrintable(char c) =>
        c switch
        {
            '\t' or '\n' or '\r' => c,
            < ' ' => (char)('\u2400' + c),
            '\u007f' => '\u2421',
            > '\u007f' and < '\u00a0' => '\ufffd',
            _ => c,
        };
}
