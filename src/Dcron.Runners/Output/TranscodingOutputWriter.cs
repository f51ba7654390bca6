using Dcron.Runners.Platform;
using Dcron.Runners.Secrets;

namespace Dcron.Runners.Output;

/// <summary>Converts output from a given encoding to UTF-8 and appends it to the buffers. Chunks may end
/// mid-character.</summary>
internal sealed class TranscodingOutputWriter(Encoding encoding, params OutputBuffer[] outputs)
{
    // UTF-8 passes through unchanged. Invalid bytes are replaced when the output is read.
    private readonly Decoder? decoder = encoding is UTF8Encoding ? null : encoding.GetDecoder();

    /// <summary>Receives the same bytes as the buffers, and prefixes each line.</summary>
    public PrefixedLineWriter? PrefixedLineWriter { get; init; }

    /// <summary>If set, it replaces the encoding for decoding the output.</summary>
    public ConsoleOutputDecoder? ConsoleDecoder { get; init; }

    /// <summary>Masks before decoding. A secret echoed as UTF-8 would otherwise be decoded into legible text that the
    /// buffers' mask does not match.</summary>
    public SecretMask? Mask { get; init; }

    private SecretMask? PreDecodeMask => ConsoleDecoder is null && decoder is null ? null : Mask;

    public void Append(ReadOnlySpan<byte> bytes) =>
        ConvertAndWrite(PreDecodeMask is { } mask ? mask.MaskChunk(bytes) : bytes);

    private void ConvertAndWrite(ReadOnlySpan<byte> bytes)
    {
        if (ConsoleDecoder is not null)
            WriteToOutputs(ConsoleDecoder.ConvertToUtf8(bytes, isLast: false));
        else if (decoder is null)
            WriteToOutputs(bytes);
        else
            Decode(bytes, flush: false);
    }

    /// <summary>Flushes at the end of the output. An incomplete last character becomes a replacement
    /// character.</summary>
    public void Complete()
    {
        if (PreDecodeMask is { } mask)
            ConvertAndWrite(mask.Flush());
        if (ConsoleDecoder is not null)
            WriteToOutputs(ConsoleDecoder.ConvertToUtf8([], isLast: true));
        else if (decoder is not null)
            Decode([], flush: true);
        PrefixedLineWriter?.Complete();
    }

    private void Decode(ReadOnlySpan<byte> bytes, bool flush)
    {
        var text = new char[decoder!.GetCharCount(bytes, flush)];
        var count = decoder.GetChars(bytes, text, flush);
        WriteToOutputs(Encoding.UTF8.GetBytes(text, 0, count));
    }

    private void WriteToOutputs(ReadOnlySpan<byte> utf8)
    {
        foreach (var output in outputs)
            output.Append(utf8);
        PrefixedLineWriter?.Append(utf8);
    }
}
