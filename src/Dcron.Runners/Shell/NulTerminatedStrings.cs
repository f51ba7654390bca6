namespace Dcron.Runners.Shell;

/// <summary>Encodes arguments or variables as a Unix process receives them: NUL-terminated UTF-8 strings.</summary>
internal static class NulTerminatedStrings
{
    public static byte[] Encode(IEnumerable<string> texts) =>
        Encoding.UTF8.GetBytes(string.Join('\0', texts.Append("")));

    public static byte[] Encode(IReadOnlyDictionary<string, string> variables)
    {
        var size = 0;
        foreach (var (name, value) in variables)
            size += Encoding.UTF8.GetByteCount(name) + Encoding.UTF8.GetByteCount(value) + 2;

        var block = new byte[size];
        var at = 0;
        foreach (var (name, value) in variables)
        {
            at += Encoding.UTF8.GetBytes(name, block.AsSpan(at));
            block[at++] = (byte)'=';
            at += Encoding.UTF8.GetBytes(value, block.AsSpan(at)) + 1;
        }

        return block;
    }
}
