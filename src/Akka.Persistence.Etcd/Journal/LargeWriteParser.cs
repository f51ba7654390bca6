using System.Numerics;

namespace Akka.Persistence.Etcd.Journal;

/// <summary>Parses the events of a large write from its chunks, which must arrive in order.</summary>
internal sealed class LargeWriteParser
{
    private byte[] buffer = [];
    private int readPosition;
    private int writePosition;

    public IEnumerable<(long SequenceNr, Proto.Entry Entry)> ParseChunk(ByteString chunk)
    {
        Append(chunk.Span);
        while (TryReadHeader(out var sequenceNr, out var length, out var at) && writePosition - at >= length)
        {
            var entry = Proto.Entry.Parser.ParseFrom(buffer, at, length);
            readPosition = at + length;
            yield return (sequenceNr, entry);
        }
    }

    private void Append(ReadOnlySpan<byte> bytes)
    {
        var rest = buffer.AsSpan(readPosition, writePosition - readPosition);
        if (rest.Length + bytes.Length > buffer.Length)
        {
            var larger = new byte[(int)BitOperations.RoundUpToPowerOf2((uint)(rest.Length + bytes.Length))];
            rest.CopyTo(larger);
            buffer = larger;
        }
        else
        {
            rest.CopyTo(buffer);
        }
        readPosition = 0;
        writePosition = rest.Length;
        bytes.CopyTo(buffer.AsSpan(writePosition));
        writePosition += bytes.Length;
    }

    private bool TryReadHeader(out long sequenceNr, out int length, out int at)
    {
        at = readPosition;
        length = 0;
        if (!TryReadVarint(ref at, out sequenceNr) || !TryReadVarint(ref at, out var number))
            return false;

        length = checked((int)number);
        return true;
    }

    private bool TryReadVarint(ref int at, out long number)
    {
        number = 0;
        for (var shift = 0; at < writePosition; shift += 7)
        {
            var b = buffer[at++];
            number |= (long)(b & 0x7f) << shift;
            if (b < 0x80)
                return true;
        }
        return false;
    }
}
