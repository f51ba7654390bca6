using System.Buffers;
using System.Text;
using Dcron.Core.Documents;

namespace Dcron.Actors.Executor.Secrets;

/// <summary>Takes secrets out of bytes that come in pieces. What may be the beginning of one is held back until that is known. For one thread.</summary>
internal sealed class SecretMask(byte[][] forms)
{
    private static readonly byte[] Stars = Encoding.UTF8.GetBytes(SecretNames.Mask);

    private byte[] held = [];
    private bool[] heldHidden = [];
    private bool hiding;

    public static string Hide(byte[][] forms, string text)
    {
        var mask = new SecretMask(forms);
        return Encoding.UTF8.GetString([.. mask.Pass(Encoding.UTF8.GetBytes(text)), .. mask.End()]);
    }

    /// <summary>Of the same secrets, for another stream.</summary>
    public SecretMask Anew() => new(forms);

    /// <summary>What can be shown by now.</summary>
    public ReadOnlySpan<byte> Pass(ReadOnlySpan<byte> piece)
    {
        byte[] bytes = [.. held, .. piece];
        // Marked, not replaced: secrets may overlap, and to replace one would leave the rest of the other.
        var hidden = new bool[bytes.Length];
        heldHidden.CopyTo(hidden, 0);
        var sure = bytes.Length;
        foreach (var form in forms)
        {
            for (var from = 0; bytes.AsSpan(from).IndexOf(form) is var at and >= 0; from += at + 1) hidden.AsSpan(from + at, form.Length).Fill(true);
            for (var from = Math.Max(0, bytes.Length - form.Length + 1); from < sure; from++)
                if (form.AsSpan().StartsWith(bytes.AsSpan(from))) sure = from;
        }

        (held, heldHidden) = (bytes[sure..], hidden[sure..]);
        return Shown(bytes.AsSpan(0, sure), hidden.AsSpan(0, sure));
    }

    /// <summary>The rest. A secret that was cut off is one still.</summary>
    public ReadOnlySpan<byte> End()
    {
        if (held.Length >= SecretForms.Shortest) Array.Fill(heldHidden, true);
        return Shown(held, heldHidden);
    }

    private ReadOnlySpan<byte> Shown(ReadOnlySpan<byte> bytes, ReadOnlySpan<bool> hidden)
    {
        var shown = new ArrayBufferWriter<byte>();
        while (!bytes.IsEmpty)
        {
            var alike = hidden.IndexOf(!hidden[0]) is var other and >= 0 ? other : bytes.Length;
            if (!hidden[0]) shown.Write(bytes[..alike]);
            else if (!hiding) shown.Write(Stars);
            hiding = hidden[0];
            bytes = bytes[alike..];
            hidden = hidden[alike..];
        }

        return shown.WrittenSpan;
    }
}
