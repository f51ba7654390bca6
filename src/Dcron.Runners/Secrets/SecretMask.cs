namespace Dcron.Runners.Secrets;

/// <summary>Masks secrets in a chunked byte stream. A possible start of a secret is held back until more data arrives.
/// Not thread-safe.</summary>
/// <remarks>Quoting characters are ignored in both the secret and the text. That finds a secret in the quoting of any
/// shell, however deeply it is nested.</remarks>
internal sealed class SecretMask
{
    // The minimum length of a secret after its quoting characters are removed. A shorter remainder would match ordinary
    // text.
    private const int MinUnquotedLength = 4;

    // Limits the bytes held back when the start of a secret is followed by endless quotes.
    private const int MaxQuoteCharsPerSecretByte = 64;

    private static readonly byte[] MaskBytes = Encoding.UTF8.GetBytes(SecretNames.Mask);

    // Quoting characters of POSIX shells, PowerShell and cmd.exe.
    private static readonly SearchValues<byte> QuoteChars = SearchValues.Create("\\'\"$`^"u8);

    private readonly byte[][] exactForms,
        unquotedForms;

    private byte[] pendingBytes = [];
    private bool[] pendingMaskFlags = [];
    private bool isInMaskedRange;

    public SecretMask(byte[][] forms)
    {
        var stripped = forms
            .Select(form => (Form: form, Unquoted: Array.FindAll(form, b => !QuoteChars.Contains(b))))
            .ToList();
        exactForms = [.. stripped.Where(one => one.Unquoted.Length < one.Form.Length).Select(one => one.Form)];
        var unquoted = stripped.Select(one => one.Unquoted).Where(form => form.Length >= MinUnquotedLength);
        unquotedForms = [.. unquoted.DistinctBy(form => Encoding.Latin1.GetString(form))];
    }

    private SecretMask(SecretMask other)
    {
        exactForms = other.exactForms;
        unquotedForms = other.unquotedForms;
    }

    public static string MaskText(byte[][] forms, string text)
    {
        var mask = new SecretMask(forms);
        return Encoding.UTF8.GetString([.. mask.MaskChunk(Encoding.UTF8.GetBytes(text)), .. mask.Flush()]);
    }

    public SecretMask CreateForNewStream() => new(this);

    /// <summary>Processes a chunk and returns the masked bytes that are safe to emit.</summary>
    public ReadOnlySpan<byte> MaskChunk(ReadOnlySpan<byte> piece)
    {
        byte[] bytes = [.. pendingBytes, .. piece];
        // Mark first and replace later. Secrets may overlap, and replacing one would expose the rest of the other.
        var hidden = new bool[bytes.Length];
        pendingMaskFlags.CopyTo(hidden, 0);
        var sure = Math.Min(MarkMatches(exactForms, bytes, positions: [], hidden), MarkUnquotedMatches(bytes, hidden));
        pendingBytes = bytes[sure..];
        pendingMaskFlags = hidden[sure..];
        return ApplyMask(bytes.AsSpan(0, sure), hidden.AsSpan(0, sure));
    }

    /// <summary>Returns the held-back bytes. A truncated secret is still masked.</summary>
    public ReadOnlySpan<byte> Flush()
    {
        if (pendingBytes.Length >= SecretForms.MinMaskableLength)
            Array.Fill(pendingMaskFlags, true);
        return ApplyMask(pendingBytes, pendingMaskFlags);
    }

    private int MarkUnquotedMatches(byte[] bytes, bool[] hidden)
    {
        if (!bytes.AsSpan().ContainsAny(QuoteChars))
            return MarkMatches(unquotedForms, bytes, positions: [], hidden);
        var text = new byte[bytes.Length];
        var positions = ArrayPool<int>.Shared.Rent(bytes.Length);
        var count = 0;
        for (var i = 0; i < bytes.Length; i++)
        {
            if (QuoteChars.Contains(bytes[i]))
                continue;
            text[count] = bytes[i];
            positions[count] = i;
            count++;
        }

        var sure = MarkMatches(unquotedForms, text.AsSpan(0, count), positions, hidden);
        ArrayPool<int>.Shared.Return(positions);
        return sure;
    }

    /// <param name="positions">Each text byte's index in <paramref name="hidden"/>, or empty if the indexes are the
    /// same.</param>
    /// <returns>The position from which the bytes may be the start of a form.</returns>
    private static int MarkMatches(byte[][] forms, ReadOnlySpan<byte> text, int[] positions, bool[] hidden)
    {
        var sure = hidden.Length;
        foreach (var form in forms)
        {
            for (var from = 0; text[from..].IndexOf(form) is var at and >= 0; from += at + 1)
                hidden.AsSpan(At(from + at)..(At(from + at + form.Length - 1) + 1)).Fill(true);
            for (var from = Math.Max(0, text.Length - form.Length + 1); from < text.Length && At(from) < sure; from++)
                if (
                    form.AsSpan().StartsWith(text[from..])
                    && hidden.Length - At(from) <= MaxQuoteCharsPerSecretByte * (text.Length - from)
                )
                    sure = At(from);
        }

        return sure;

        int At(int index) => positions.Length == 0 ? index : positions[index];
    }

    private ReadOnlySpan<byte> ApplyMask(ReadOnlySpan<byte> bytes, ReadOnlySpan<bool> hidden)
    {
        var shown = new ArrayBufferWriter<byte>();
        while (!bytes.IsEmpty)
        {
            var alike = hidden.IndexOf(!hidden[0]) is var other and >= 0 ? other : bytes.Length;
            if (!hidden[0])
                shown.Write(bytes[..alike]);
            else if (!isInMaskedRange)
                shown.Write(MaskBytes);
            isInMaskedRange = hidden[0];
            bytes = bytes[alike..];
            hidden = hidden[alike..];
        }

        return shown.WrittenSpan;
    }
}
