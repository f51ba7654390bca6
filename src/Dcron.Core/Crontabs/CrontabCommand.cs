namespace Dcron.Core.Crontabs;

/// <summary>Encodes and decodes the command of a crontab line. The first <c>%</c> starts the standard input, each later
/// one is a line break, and <c>\%</c> is a literal percent sign. The input always ends with a line break.</summary>
internal static class CrontabCommand
{
    /// <param name="unescapesBackslash">Two backslashes become one, as in Debian's cron. Imports keep both.</param>
    public static (string Command, string? Stdin) Decode(string raw, bool unescapesBackslash = false)
    {
        var command = new StringBuilder();
        var escaped = false;
        for (var i = 0; i < raw.Length; i++)
        {
            var c = raw[i];
            if (c == '%' && !escaped)
                return (command.ToString(), DecodeStdin(raw[(i + 1)..]));
            if (c == '%' || (c == '\\' && escaped && unescapesBackslash))
                command.Length--;
            command.Append(c);
            escaped = c == '\\' && !escaped;
        }

        return (command.ToString(), null);
    }

    /// <summary>Removes trailing blanks, which a shell ignores. They are kept if the first of them is escaped, or if
    /// the command has standard input.</summary>
    public static string TrimTrailingBlanks(string command, string? stdin) =>
        stdin is null && !command.TrimEnd(' ', '\t').EndsWith('\\') ? command.TrimEnd(' ', '\t') : command;

    /// <summary>Null if a crontab line cannot represent the command and its input.</summary>
    public static string? Encode(string command, string? stdin)
    {
        var raw = EscapePercentSigns(command);
        if (stdin is not null)
        {
            var input = EscapePercentSigns(stdin).Replace('\n', '%');
            var implied = input.Length > 1 && input[^1] == '%' && input[^2] != '%';
            raw += "%" + (implied ? input[..^1] : input);
        }

        return raw.AsSpan().IndexOfAny('\n', '\r') < 0 && Decode(raw) == (command, stdin) ? raw : null;
    }

    private static string? DecodeStdin(string raw)
    {
        if (raw.Length == 0)
            return null;
        var input = new StringBuilder();
        var escaped = false;
        foreach (var c in raw)
        {
            if (escaped && c != '%')
                input.Append('\\');
            var shown = c == '%' && !escaped ? '\n' : c;
            escaped = c == '\\';
            if (!escaped)
                input.Append(shown);
        }

        if (escaped)
            input.Append('\\');
        if (input[^1] != '\n')
            input.Append('\n');
        return input.ToString();
    }

    private static string EscapePercentSigns(string text) => text.Replace("%", "\\%", StringComparison.Ordinal);
}
