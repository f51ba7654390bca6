using System.Text;
using Dcron.Runners.Platform;
using Dcron.Runners.Secrets;

namespace Dcron.Runners.Output;

/// <summary>Takes what somebody writes in an encoding of theirs, in pieces that may end within a character, and adds it to outputs, which hold UTF-8.</summary>
internal sealed class EncodedOutput(Encoding encoding, params OutputBuffer[] outputs)
{
    // UTF-8 goes in as it is: what is wrong with it is shown where it is read.
    private readonly Decoder? decoder = encoding is UTF8Encoding ? null : encoding.GetDecoder();

    /// <summary>Gets the same as the outputs.</summary>
    public MarkedLines? Lines { get; init; }

    /// <summary>Reads in place of the encoding.</summary>
    public ConsoleText? Console { get; init; }

    /// <summary>Masks before decoding: a secret that is echoed as UTF-8 would be decoded into legible text that the outputs do not recognize.</summary>
    public SecretMask? Mask { get; init; }

    private SecretMask? MaskIfDecoding => Console is null && decoder is null ? null : Mask;

    public void Append(ReadOnlySpan<byte> bytes) => Convert(MaskIfDecoding is { } mask ? mask.Pass(bytes) : bytes);

    private void Convert(ReadOnlySpan<byte> bytes)
    {
        if (Console is not null) Add(Console.Read(bytes, isLast: false));
        else if (decoder is null) Add(bytes);
        else Decode(bytes, flush: false);
    }

    /// <summary>Nothing more comes: a character without its end is shown as one that cannot be read.</summary>
    public void End()
    {
        if (MaskIfDecoding is { } mask) Convert(mask.End());
        if (Console is not null) Add(Console.Read([], isLast: true));
        else if (decoder is not null) Decode([], flush: true);
        Lines?.End();
    }

    private void Decode(ReadOnlySpan<byte> bytes, bool flush)
    {
        var text = new char[decoder!.GetCharCount(bytes, flush)];
        var count = decoder.GetChars(bytes, text, flush);
        Add(Encoding.UTF8.GetBytes(text, 0, count));
    }

    private void Add(ReadOnlySpan<byte> utf8)
    {
        foreach (var output in outputs) output.Append(utf8);
        Lines?.Append(utf8);
    }
}
