using System.Text.Unicode;

namespace Dcron.Runners.Platform;

/// <summary>Decodes Windows output when the job specifies no encoding. cmd.exe and PowerShell write the console's code
/// page, but programs that they start may write UTF-8. A line that is not valid UTF-8 is decoded with the code
/// page.</summary>
internal sealed class ConsoleOutputDecoder(Encoding codePage)
{
    private readonly Decoder decoder = codePage.GetDecoder();
    private byte[] partialCharacter = [];
    private char[] charBuffer = [];
    private bool currentLineUsesCodePage;

    /// <summary>Null if the console uses UTF-8.</summary>
    public static Encoding? CodePage => CodePagesEncodingProvider.Instance.GetEncoding(Kernel32.GetOEMCP());

    /// <summary>Converts the next chunk, which may end mid-character, to UTF-8.</summary>
    public byte[] ConvertToUtf8(ReadOnlySpan<byte> piece, bool isLast)
    {
        ReadOnlySpan<byte> rest = [.. partialCharacter, .. piece];
        var utf8 = new List<byte>(rest.Length);
        if (codePage.GetMaxCharCount(rest.Length) is var most && most > charBuffer.Length)
            charBuffer = new char[most];
        for (partialCharacter = []; !rest.IsEmpty; )
        {
            var line = rest.IndexOf((byte)'\n') is >= 0 and var end ? rest[..(end + 1)] : rest;
            rest = rest[line.Length..];
            currentLineUsesCodePage |=
                Utf8.ToUtf16(line, charBuffer, out var whole, out _, replaceInvalidSequences: false, isLast)
                == OperationStatus.InvalidData;
            utf8.AddRange(
                currentLineUsesCodePage
                    ? Encoding.UTF8.GetBytes(charBuffer, 0, decoder.GetChars(line, charBuffer, isLast))
                    : line[..whole]
            );
            if (!currentLineUsesCodePage)
                partialCharacter = line[whole..].ToArray();
            if (line[^1] == '\n')
                currentLineUsesCodePage = false;
        }

        return [.. utf8];
    }
}
