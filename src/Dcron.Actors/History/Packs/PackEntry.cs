namespace Dcron.Actors.History.Packs;

/// <summary>The storage format of one result in a pack. Entries are self-contained, so they move between packs without
/// decoding. Redundancy is left to compression.</summary>
/// <remarks>Layout: the lengths of the entry, job name and node name (two bytes each); flags with trigger, second
/// within the slice, and bucket (one byte each); both names; then zigzag varints. These are the revision, the exit
/// code, four millisecond offsets (planned and intended start from the due time, actual from intended start, finish
/// from actual start), and optionally CPU milliseconds and memory bytes.</remarks>
internal readonly ref struct PackEntry(ReadOnlySpan<byte> bytes, long sliceStart)
{
    public const int MaxLength = 2_048;

    private const int HeaderLength = 9;
    private const int MaxNodeNameLength = 255;
    private const int TriggerMask = 0x0F,
        HasExitCodeFlag = 0x10,
        HasPlannedTimeFlag = 0x20,
        HasIntendedStartFlag = 0x40,
        TombstoneFlag = 0x80;

    public ReadOnlySpan<byte> Bytes { get; } = bytes[..BinaryPrimitives.ReadUInt16LittleEndian(bytes)];

    /// <summary>A tombstone invalidates earlier entries, because a later record of the attempt is stored in a
    /// row.</summary>
    public bool IsTombstone => (Bytes[6] & TombstoneFlag) != 0;

    public long DueUnixSeconds => sliceStart + Bytes[7];

    public int Bucket => Bytes[8];

    public ReadOnlySpan<byte> JobNameUtf8 =>
        Bytes.Slice(HeaderLength, BinaryPrimitives.ReadUInt16LittleEndian(Bytes[2..]));

    public ReadOnlySpan<byte> NodeNameUtf8 =>
        Bytes.Slice(HeaderLength + JobNameUtf8.Length, BinaryPrimitives.ReadUInt16LittleEndian(Bytes[4..]));

    /// <summary>Whether the record may have the same id and <see cref="Evidence"/> score as a packed result. If so, it
    /// needs an entry in the packs, so that readers can tell which of the two was written later.</summary>
    public static bool MaySupersedePackedResult(AttemptRecord record) =>
        record
            is {
                Id: { Number: 1, Execution.Suffix: "" or null },
                Result: { Outcome: not Outcome.Lost, StartedAt: not null },
                Output: ""
            }
        && record.Id.Node.Length <= MaxNodeNameLength
        && !record.Id.Node.AsSpan().ContainsAnyExceptInRange(' ', '\uD7FF');

    /// <summary>False if the record can be packed, which costs the store almost nothing.</summary>
    public static bool NeedsRow(AttemptRecord record) => !(MaySupersedePackedResult(record) && IsPackable(record));

    /// <summary>Whether an entry can represent the whole record, given that <see cref="MaySupersedePackedResult"/> is
    /// true.</summary>
    public static bool IsPackable(AttemptRecord record) =>
        record
            is {
                Trigger: Trigger.Schedule or Trigger.CatchUp or Trigger.After,
                Result: { Outcome: Outcome.Succeeded, Reason: "" },
                TruncatedOutputBytes: 0,
                ManualRunRequest: null,
            };

    /// <summary>Whether the bytes begin with an entry whose lengths are consistent.</summary>
    public static bool IsWellFormed(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < HeaderLength)
            return false;
        var length = BinaryPrimitives.ReadUInt16LittleEndian(bytes);
        var names =
            BinaryPrimitives.ReadUInt16LittleEndian(bytes[2..]) + BinaryPrimitives.ReadUInt16LittleEndian(bytes[4..]);
        return length <= Math.Min(bytes.Length, MaxLength) && HeaderLength + names < length;
    }

    public static InvalidDataException CreateCorruptionException() =>
        new("An entry in a pack of the history is damaged. Restore the history from a backup.");

    /// <summary>Writes the result, or a tombstone if it is not packable.</summary>
    /// <returns>The number of bytes written.</returns>
    public static int Write(AttemptRecord record, Span<byte> to)
    {
        var execution = record.Id.Execution;
        var result = record.Result;
        var due = execution.Due.ToUnixTimeSeconds();
        var toStart = record.ExpectedStartAt?.ToUnixTimeMilliseconds() ?? due * 1000;
        var started = result.StartedAt!.Value.ToUnixTimeMilliseconds();
        var job = Encoding.UTF8.GetBytes(execution.Job.Value, to[HeaderLength..]);
        var node = Encoding.UTF8.GetBytes(record.Id.Node, to[(HeaderLength + job)..]);
        var at = HeaderLength + job + node;
        WriteVarint(record.JobRevision, to, ref at);
        WriteVarint(result.ExitCode ?? 0, to, ref at);
        WriteVarint(record.PlannedAt?.ToUnixTimeMilliseconds() - (due * 1000) ?? 0, to, ref at);
        WriteVarint(toStart - (due * 1000), to, ref at);
        WriteVarint(started - toStart, to, ref at);
        WriteVarint(result.FinishedAt.ToUnixTimeMilliseconds() - started, to, ref at);
        if (result.Usage is { } usage)
            WriteVarint((long)usage.Cpu.TotalMilliseconds, to, ref at);
        if (result.Usage?.PeakMemory is { } peak)
            WriteVarint(peak, to, ref at);

        BinaryPrimitives.WriteUInt16LittleEndian(to, (ushort)at);
        BinaryPrimitives.WriteUInt16LittleEndian(to[2..], (ushort)job);
        BinaryPrimitives.WriteUInt16LittleEndian(to[4..], (ushort)node);
        to[6] = (byte)(
            (IsPackable(record) ? (int)record.Trigger : TombstoneFlag)
            | (result.ExitCode is null ? 0 : HasExitCodeFlag)
            | (record.PlannedAt is null ? 0 : HasPlannedTimeFlag)
            | (record.ExpectedStartAt is null ? 0 : HasIntendedStartFlag)
        );
        to[7] = (byte)(due - Pack.SliceStart(due));
        to[8] = (byte)PackBuckets.BucketOf(execution.Job);
        return at;
    }

    public PackedResult Read(JobId job, string node, long order)
    {
        var flags = Bytes[6];
        var at = HeaderLength + JobNameUtf8.Length + NodeNameUtf8.Length;
        var revision = ReadVarint(ref at);
        var exitCode = (int)ReadVarint(ref at);
        var planned = (DueUnixSeconds * 1000) + ReadVarint(ref at);
        var toStart = (DueUnixSeconds * 1000) + ReadVarint(ref at);
        var started = toStart + ReadVarint(ref at);
        return new PackedResult
        {
            Job = job,
            DueUnixSeconds = DueUnixSeconds,
            Node = node,
            WriteOrder = order,
            IsTombstone = IsTombstone,
            Trigger = (Trigger)(flags & TriggerMask),
            Revision = revision,
            ExitCode = (flags & HasExitCodeFlag) == 0 ? null : exitCode,
            PlannedAtUnixMs = (flags & HasPlannedTimeFlag) == 0 ? null : ValidateInstant(planned),
            IntendedStartUnixMs = (flags & HasIntendedStartFlag) == 0 ? null : ValidateInstant(toStart),
            StartedAtUnixMs = ValidateInstant(started),
            FinishedAtUnixMs = ValidateInstant(started + ReadVarint(ref at)),
            Usage =
                at < Bytes.Length
                    ? new ResourceUsage(ToDuration(ReadVarint(ref at)), at < Bytes.Length ? ReadVarint(ref at) : null)
                    : null,
        };
    }

    private static long ValidateInstant(long millis) =>
        millis is >= Pack.MinDueTime * 1000 and < (Pack.MaxDueTime + 1) * 1000
            ? millis
            : throw CreateCorruptionException();

    private static TimeSpan ToDuration(long millis) =>
        millis is > -Pack.MaxDueTime * 1000 and < Pack.MaxDueTime * 1000
            ? TimeSpan.FromMilliseconds(millis)
            : throw CreateCorruptionException();

    private static void WriteVarint(long number, Span<byte> to, ref int at)
    {
        var rest = (ulong)((number << 1) ^ (number >> 63));
        for (; rest >= 0x80; rest >>= 7)
            to[at++] = (byte)(rest | 0x80);
        to[at++] = (byte)rest;
    }

    private long ReadVarint(ref int at)
    {
        var number = 0UL;
        for (var shift = 0; ; shift += 7)
        {
            if (at == Bytes.Length)
                throw CreateCorruptionException();
            number |= (Bytes[at] & 0x7FUL) << shift;
            if (Bytes[at++] < 0x80)
                return (long)(number >> 1) ^ -(long)(number & 1);
        }
    }
}
