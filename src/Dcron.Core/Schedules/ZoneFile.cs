using System.Buffers.Binary;

namespace Dcron.Core.Schedules;

/// <summary>A compiled tzdata file (TZif). <see cref="TimeZoneInfo"/> cannot replace it: it reads no file by path, and
/// misplaces transitions whose hour is not from 0 to 23, as in Jerusalem and Santiago.</summary>
internal sealed class ZoneFile
{
    private const int HeaderLength = 44;
    private const int TypeLength = 6;

    private readonly byte[] content;
    private readonly long[] transitions;

    // The offset before each transition, and after the last one.
    private readonly int[] offsets;
    private readonly PosixZoneRule? futureRule;

    private ZoneFile(byte[] bytes)
    {
        content = bytes;
        // Since version 2, a block with 64-bit times follows the one with 32-bit times.
        var timeLength = bytes[4] == 0 ? 4 : 8;
        var block = bytes.AsSpan(timeLength == 4 ? 0 : GetBlockLength(bytes, 4));
        var footer = block[GetBlockLength(block, timeLength)..];
        transitions = new long[ReadCount(block, 3)];
        var times = block[HeaderLength..];
        var typeIndexes = times[(transitions.Length * timeLength)..];
        var types = typeIndexes.Slice(transitions.Length, ReadCount(block, 4) * TypeLength);
        offsets = new int[transitions.Length + 1];
        offsets[0] = BinaryPrimitives.ReadInt32BigEndian(types);
        for (var i = 0; i < transitions.Length; i++)
        {
            var time = times[(i * timeLength)..];
            transitions[i] =
                timeLength == 4 ? BinaryPrimitives.ReadInt32BigEndian(time) : BinaryPrimitives.ReadInt64BigEndian(time);
            offsets[i + 1] = BinaryPrimitives.ReadInt32BigEndian(types[(typeIndexes[i] * TypeLength)..]);
        }

        if (timeLength == 4)
            return;
        if (Encoding.ASCII.GetString(footer).Split('\n') is not ["", var rule, _, ..])
            throw new FormatException("The file is truncated.");
        futureRule = rule.Length == 0 ? null : new PosixZoneRule(rule);
    }

    /// <summary>Returns null if the file is missing, unreadable or damaged.</summary>
    public static ZoneFile? Read(string? path)
    {
        try
        {
            var bytes = File.Exists(path) ? File.ReadAllBytes(path) : [];
            return bytes.Length >= HeaderLength && bytes.AsSpan().StartsWith("TZif"u8) ? new ZoneFile(bytes) : null;
        }
        catch (Exception e)
            when (e
                    is IOException
                        or UnauthorizedAccessException
                        or FormatException
                        or ArgumentException
                        or OverflowException
            )
        {
            return null;
        }
    }

    public bool HasSameContentAs(ZoneFile? other) => other is not null && content.AsSpan().SequenceEqual(other.content);

    public long GetOffsetTicks(long utcTicks)
    {
        var found = Array.BinarySearch(transitions, new DateTimeOffset(utcTicks, TimeSpan.Zero).ToUnixTimeSeconds());
        var passed = found < 0 ? ~found : found + 1;
        return passed == transitions.Length && futureRule is not null
            ? futureRule.GetOffsetTicks(utcTicks)
            : offsets[passed] * TimeSpan.TicksPerSecond;
    }

    private static int GetBlockLength(ReadOnlySpan<byte> block, int timeLength)
    {
        // UT flags, standard flags, leap seconds, transitions, types and abbreviation characters.
        ReadOnlySpan<int> itemLengths = [1, 1, timeLength + 4, timeLength + 1, TypeLength, 1];
        var length = HeaderLength;
        for (var i = 0; i < itemLengths.Length; i++)
            length += ReadCount(block, i) * itemLengths[i];
        return length;
    }

    private static int ReadCount(ReadOnlySpan<byte> block, int index) =>
        checked((ushort)BinaryPrimitives.ReadUInt32BigEndian(block[(20 + (4 * index))..]));
}
