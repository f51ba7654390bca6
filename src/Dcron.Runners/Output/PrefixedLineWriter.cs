using Dcron.Runners.Secrets;

namespace Dcron.Runners.Output;

/// <summary>
/// Appends one of two streams to a buffer in whole lines, so that the streams never interleave within a line. Not
/// thread-safe.
/// </summary>
/// <param name="linePrefix">The prefix of each line.</param>
internal sealed class PrefixedLineWriter(OutputBuffer output, string linePrefix)
{
    // Bounds memory use for output without line breaks.
    private const int MaxLineBytes = 64 * 1024;

    private readonly byte[] linePrefixBytes = Encoding.UTF8.GetBytes(linePrefix);
    private readonly ArrayBufferWriter<byte> currentLine = new();

    // Mask here, because the buffer's mask would miss a secret that is split by prefixes or by lines of the other
    // stream.
    private readonly SecretMask? mask = output.CreateMask();

    public void Append(ReadOnlySpan<byte> utf8) => AppendLines(mask is null ? utf8 : mask.MaskChunk(utf8));

    public void Complete()
    {
        if (mask is not null)
            AppendLines(mask.Flush());
        if (currentLine.WrittenCount > 0)
            AppendLines("\n"u8);
    }

    private void AppendLines(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            if (currentLine.WrittenCount >= MaxLineBytes && bytes[0] != '\n')
            {
                var ofLastCharacter = bytes.Length - Utf8Edges.TrimPartialFirstCharacter(bytes).Length;
                currentLine.Write(bytes[..ofLastCharacter]);
                bytes = bytes[ofLastCharacter..];
                AppendLines("\n"u8);
                continue;
            }

            var end = bytes.IndexOf((byte)'\n') + 1;
            if (currentLine.WrittenCount == 0)
                currentLine.Write(linePrefixBytes);
            currentLine.Write(end == 0 ? bytes : bytes[..end]);
            if (end == 0)
                return;
            output.Append(currentLine.WrittenSpan);
            currentLine.ResetWrittenCount();
            bytes = bytes[end..];
        }
    }
}
