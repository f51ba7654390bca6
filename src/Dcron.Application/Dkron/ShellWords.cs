namespace Dcron.Application.Dkron;

/// <summary>Splits a command line as Dkron does for commands without a shell. It handles quotes and backslashes,
/// expands no variables, and stops at the first unquoted <c>; &amp; | &lt; &gt;</c>. Command substitutions (backticks
/// and <c>$(...)</c>) are kept as literal text.</summary>
public static class ShellWords
{
    /// <param name="cutAt">The character at which parsing stopped, or null if the whole line was read.</param>
    /// <exception cref="FormatException">The line cannot be split; the message says why.</exception>
    public static ImmutableArray<string> Split(string line, out char? cutAt)
    {
        cutAt = null;
        var words = ImmutableArray.CreateBuilder<string>();
        StringBuilder? word = null;
        var quote = '\0';
        var substitution = '\0';
        for (var i = 0; i < line.Length && cutAt is null; i++)
        {
            var c = line[i];
            if (substitution != '\0')
            {
                word!.Append(c);
                if (c == '\\' && i + 1 < line.Length)
                    word.Append(line[++i]);
                else if (c == substitution)
                    substitution = '\0';
            }
            else if (c == '\\' && quote != '\'')
            {
                if (++i == line.Length)
                    throw new FormatException("the command ends in a backslash");
                (word ??= new StringBuilder()).Append(Unescape(line[i]));
            }
            else if (quote != '\0')
            {
                if (c == quote)
                    quote = '\0';
                else
                    word!.Append(c);
            }
            else if (c is '"' or '\'')
            {
                word = word ?? new StringBuilder();
                quote = c;
            }
            else if (c is ' ' or '\t' or '\r' or '\n')
            {
                if (word is not null)
                    words.Add(word.ToString());
                word = null;
            }
            else if (c is ';' or '&' or '|' or '<' or '>')
            {
                cutAt = c;
                // The 2 in "2>" is part of the redirection, so drop it too.
                if (c == '>' && word?.ToString().All(char.IsAsciiDigit) == true)
                    word = null;
            }
            else if (c == '`' || (c == '(' && word is { Length: > 0 } && word[^1] == '$'))
            {
                (word ??= new StringBuilder()).Append(c);
                substitution = c == '`' ? '`' : ')';
            }
            else if (c is '(' or ')')
            {
                throw new FormatException($"an unquoted {c} is for a shell");
            }
            else
            {
                (word ??= new StringBuilder()).Append(c);
            }
        }

        if (quote != '\0')
            throw new FormatException($"a quote ({quote}) in the command is not closed");
        if (substitution != '\0')
            throw new FormatException($"a {substitution} in the command is missing");
        if (word is not null)
            words.Add(word.ToString());
        return words.ToImmutable();
    }

    /// <summary>The inverse of <see cref="Split"/>.</summary>
    public static string Join(IEnumerable<string> words) => string.Join(' ', words.Select(Quote));

    private static char Unescape(char c) =>
        c switch
        {
            't' => '\t',
            'n' => '\n',
            _ => c,
        };

    private static string Quote(string word) =>
        word.Length > 0 && word.All(c => char.IsLetterOrDigit(c) || "_-+=:,./@%".Contains(c, StringComparison.Ordinal))
            ? word
            : "'" + word.Replace("'", "'\"'\"'", StringComparison.Ordinal) + "'";
}
