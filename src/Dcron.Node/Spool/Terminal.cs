namespace Dcron.Node.Spool;

/// <summary>The standard streams. <see cref="Console"/> would write escape sequences to a terminal, and change its mode
/// under the editor.</summary>
internal static class Terminal
{
    public const int StdinDescriptor = 0,
        StdoutDescriptor = 1,
        StderrDescriptor = 2;

    public static void Write(int stream, string text) => CrontabLibC.Write(stream, Encoding.UTF8.GetBytes(text));

    public static void WriteErrorLine(string line) => Write(StderrDescriptor, line + "\n");

    /// <summary>Reads exactly one line, because the editor shares the input. End of input means no.</summary>
    /// <returns>Null if the answer is neither yes nor no.</returns>
    public static bool? AskYesNo(string question, int stream = StdoutDescriptor)
    {
        Write(stream, question);
        Span<byte> next = stackalloc byte[1];
        char? first = null;
        while (CrontabLibC.Read(StdinDescriptor, next) > 0)
        {
            first ??= (char)next[0];
            if (next[0] == '\n')
                break;
        }

        return first switch
        {
            'y' or 'Y' => true,
            'n' or 'N' or null => false,
            _ => null,
        };
    }
}
