namespace Dcron.Runners.Output;

/// <summary>Trims partial characters from the edges of truncated UTF-8.</summary>
public static class Utf8Edges
{
    /// <summary>Drops an incomplete last character. Invalid bytes are kept.</summary>
    public static ReadOnlySpan<byte> TrimPartialLastCharacter(ReadOnlySpan<byte> bytes)
    {
        for (var back = 1; back <= Math.Min(3, bytes.Length); back++)
        {
            if (IsContinuation(bytes[^back]))
                continue;
            return Rune.DecodeFromUtf8(bytes[^back..], out _, out _) == OperationStatus.NeedMoreData
                ? bytes[..^back]
                : bytes;
        }

        return bytes;
    }

    /// <summary>Drops the bytes of a first character whose start is missing.</summary>
    public static ReadOnlySpan<byte> TrimPartialFirstCharacter(ReadOnlySpan<byte> bytes)
    {
        var skip = 0;
        while (skip < Math.Min(3, bytes.Length) && IsContinuation(bytes[skip]))
            skip++;
        return bytes[skip..];
    }

    private static bool IsContinuation(byte b) => (b & 0xC0) == 0x80;
}
