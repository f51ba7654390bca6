namespace Dcron.Core.Executions;

/// <summary>Reads recorded output by byte offsets in the attempt's original output.</summary>
public static class RecordedOutput
{
    /// <summary>The marker line that replaces the omitted bytes between head and tail.</summary>
    public static string FormatTruncationMarker(long bytes) =>
        string.Create(CultureInfo.InvariantCulture, $"\n{OutputNotes.TruncatedPrefix}{bytes} bytes cut ...]\n");

    /// <summary>The recorded output from an offset on: nothing, one part, or head and tail.</summary>
    /// <param name="cut">The number of bytes omitted from the recorded text.</param>
    public static IEnumerable<OutputPart> Read(string text, long cut, long offset)
    {
        var line = FormatTruncationMarker(cut);
        var at = cut > 0 ? text.IndexOf(line, StringComparison.Ordinal) : -1;
        var head = at < 0 ? text : text[..at];
        var headEnd = CountOriginalBytes(head);
        if (offset < headEnd)
            yield return SliceFromOffset(head, 0, offset, skipped: 0);
        if (at < 0)
            yield break;
        var tail = text[(at + line.Length)..];
        var tailStart = headEnd + cut;
        var wanted = Math.Max(offset, tailStart);
        if (wanted < tailStart + CountOriginalBytes(tail))
            yield return SliceFromOffset(tail, tailStart, wanted, wanted - Math.Max(offset, headEnd));
    }

    private static OutputPart SliceFromOffset(string text, long start, long offset, long skipped)
    {
        var index = 0;
        var place = start;
        foreach (var rune in text.EnumerateRunes())
        {
            if (place >= offset)
                break;
            place += CountOriginalBytes(rune);
            index += rune.Utf16SequenceLength;
        }

        return new OutputPart(place, text[index..], start + CountOriginalBytes(text), skipped);
    }

    private static long CountOriginalBytes(string text)
    {
        var length = 0L;
        foreach (var rune in text.EnumerateRunes())
            length += CountOriginalBytes(rune);
        return length;
    }

    // A control symbol (U+2400 to U+2421) stands for one control byte of the original output.
    private static int CountOriginalBytes(Rune rune) =>
        rune.Value is (>= 0x2400 and < 0x2420) or 0x2421 ? 1 : rune.Utf8SequenceLength;
}
