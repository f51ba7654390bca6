using System.Buffers;
using System.Text;
using Dcron.Runners.Secrets;

namespace Dcron.Runners.Output;

/// <summary>
/// Appends one of two streams to a buffer in whole lines, so that the streams never interleave within a line. Not
/// thread-safe.
/// </summary>
/// <param name="mark">The prefix of each line.</param>
internal sealed class MarkedLines(OutputBuffer output, string mark)
{
    // Bounds memory use for output without line breaks.
    private const int MaxLineBytes = 64 * 1024;

    private readonly byte[] prefix = Encoding.UTF8.GetBytes(mark);
    private readonly ArrayBufferWriter<byte> line = new();

    // Mask here, because the buffer's mask would miss a secret that is split by prefixes or by lines of the other
    // stream.
    private readonly SecretMask? mask = output.NewMask();

    public void Append(ReadOnlySpan<byte> utf8) => Split(mask is null ? utf8 : mask.Process(utf8));

    public void End()
    {
        if (mask is not null)
            Split(mask.Flush());
        if (line.WrittenCount > 0)
            Split("\n"u8);
    }

    private void Split(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            if (line.WrittenCount >= MaxLineBytes && bytes[0] != '\n')
            {
                var ofLastCharacter = bytes.Length - Utf8Edges.TrimStart(bytes).Length;
                line.Write(bytes[..ofLastCharacter]);
                bytes = bytes[ofLastCharacter..];
                Split("\n"u8);
                continue;
            }

            var end = bytes.IndexOf((byte)'\n') + 1;
            if (line.WrittenCount == 0)
                line.Write(prefix);
            line.Write(end == 0 ? bytes : bytes[..end]);
            if (end == 0)
                return;
            output.Append(line.WrittenSpan);
            line.ResetWrittenCount();
            bytes = bytes[end..];
        }
    }
}
