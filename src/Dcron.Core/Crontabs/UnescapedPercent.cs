namespace Dcron.Core.Crontabs;

/// <summary>Distinguishes a <c>%</c> that deliberately starts a command's standard input from one that was meant
/// literally. Both are valid, so this is a heuristic: shell syntax decides first, then whether the program reads its
/// input, and for an unknown program the text after the sign.</summary>
internal static partial class UnescapedPercent
{
    private const RegexOptions Options = RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant;

    private static readonly string[] InputReaders = (
        "at batch bc cat crontab ed ftp lftp logger lp lpr mail mailx mariadb mongo mongosh msmtp mutt mysql nc ncat "
        + "nsupdate psql read redis-cli s-nail sendmail sftp socat sqlite3 sqlplus ssmtp tee telnet wall write xargs"
    ).Split(' ');

    private static readonly string[] ProgramsWithoutInput = (
        "cd chmod chown cp date df du echo expr find ln ls mkdir mv mysqldump lvcreate lvextend lvresize pg_dump ping ping6 printf ps rsync scp "
        + "seq sleep stat test top touch wget"
    ).Split(' ');

    // These read a script from their input, unless an argument names one.
    private static readonly string[] Interpreters = "bash dash ksh node perl php python python3 ruby sh zsh".Split(' ');

    private static readonly string[] Wrappers = "chronic docker env exec flock nice nohup ssh sudo timeout".Split(' ');

    /// <param name="raw">The command with its percent signs not yet decoded.</param>
    public static bool IsProbablyLiteral(string raw)
    {
        var (command, input) = CrontabCommand.Decode(raw);
        // A final sign leaves no input, and is lost.
        if (input is null && CrontabCommand.Decode(raw + ' ').Stdin is null)
            return false;
        if (MaskQuotedText(command) is not { } text)
            return true;
        if (text.Contains(" #", StringComparison.Ordinal))
            return false;
        if (text.Count(c => c is '(' or '{') > text.Count(c => c is ')' or '}'))
            return true;

        var lastWord = text[(text.LastIndexOf(' ') + 1)..];
        if (input is null || text.TrimEnd() is [.., '<' or '>' or '|'] || UnfinishedWordPattern().IsMatch(lastWord))
            return true;
        // Only the first program of a pipeline gets the input.
        var receivers = ListSeparatorPattern().Split(text).Select(one => SplitWords(one.Split('|')[0])).ToList();
        if (receivers.TrueForAll(IgnoresInput) || ContinuesWord(text, lastWord, input))
            return true;
        if (receivers[^1] is [_] && !text.Contains('|') && lastWord.Length > 0)
            return false;
        var isPercentage =
            lastWord is [.., >= '0' and <= '9'] and not [.., '&', _] && input[0] == ' ' && !IsPort(lastWord);
        if (isPercentage || FormatPattern().IsMatch(input))
            return true;
        return !receivers.Exists(ReadsInput) && ContinuesCommand(lastWord, input);
    }

    private static bool IgnoresInput(string[] words) =>
        words is []
        || ProgramsWithoutInput.Contains(words[0])
        || (words is ["cat", [not ('-' or '>'), ..], ..] && !words.Contains("-") && !words.Contains("stdin"));

    private static bool IsPort(string word) => int.TryParse(word, out var number) && number > 100;

    // These shapes are mistakes even if the program reads its input.
    private static bool ContinuesWord(string command, string lastWord, string input) =>
        (lastWord.Contains("://", StringComparison.Ordinal) && UrlEscapePattern().IsMatch(input))
        || (lastWord.Contains('/') && RestOfPathPattern().IsMatch(input))
        || (
            lastWord is [] or [.., '/']
            && input is [not ('y' or 'n' or 'q') and var letter, '\n']
            && char.IsAsciiLetter(letter)
        )
        || UnfinishedOptionPattern().IsMatch(command);

    private static bool ReadsInput(string[] words) =>
        words is [var program, ..]
        && (
            (Wrappers.Contains(program) ? words : [program]).Any(word => InputReaders.Contains(word))
            || (words is ["ssh", var host] && !host.Contains(':'))
            || Interpreters.Contains(words.LastOrDefault(word => !word.StartsWith('-')) ?? "")
            || words.Any(word => word is "-" or "@-" || word.EndsWith("stdin", StringComparison.Ordinal))
        );

    private static bool ContinuesCommand(string lastWord, string input) =>
        ShellSyntaxPattern().IsMatch(input)
        || (
            !AnswerPattern().IsMatch(input)
            && (
                DirectivePattern().IsMatch(input)
                || lastWord.AsSpan().IndexOfAny(':', '=') >= 0
                || (lastWord.Length == 0 && OperandPattern().IsMatch(input))
            )
        );

    // Omits leading assignments and the directories of paths.
    private static string[] SplitWords(string command) =>
        [
            .. command
                .Split([' ', '(', ')'], StringSplitOptions.RemoveEmptyEntries)
                .SkipWhile(word => word.Contains('='))
                .Select(word => word[(word.LastIndexOf('/') + 1)..]),
        ];

    /// <summary>Replaces quoted and escaped characters with a letter. Null if a quote is still open.</summary>
    private static string? MaskQuotedText(string command)
    {
        var text = new StringBuilder();
        var quote = '\0';
        for (var i = 0; i < command.Length && text is not [.., ' ', '#']; i++)
        {
            var c = command[i];
            var isPlain = false;
            if (c == '\\' && quote != '\'')
                i++;
            else if (quote != '\0')
                quote = c == quote ? '\0' : quote;
            else if (c is '"' or '\'' or '`')
                quote = c;
            else
                isPlain = true;
            text.Append(
                !isPlain ? 'Q'
                : c == '\t' ? ' '
                : c
            );
        }

        return quote == '\0' ? text.ToString() : null;
    }

    [GeneratedRegex(@";|&&|\|\|", Options, Timeout.Infinite)]
    private static partial Regex ListSeparatorPattern();

    // "+", "--format=", "log-", "log." or a password argument.
    [GeneratedRegex(@"[+=:,_]$|\w[-.]$|^-p.|(?i:pass(word)?=)", Options, Timeout.Infinite)]
    private static partial Regex UnfinishedWordPattern();

    // A password option of a common client, or a mail subject that no recipient follows.
    [GeneratedRegex(@"\b(redis-cli .*(?<= )-a|smbclient .*-U|mailx? -s) [^ ]+$", Options, Timeout.Infinite)]
    private static partial Regex UnfinishedOptionPattern();

    [GeneratedRegex("^[2-7][0-9A-Fa-f]", Options, Timeout.Infinite)]
    private static partial Regex UrlEscapePattern();

    [GeneratedRegex(@"^[\w-]+/[\w/-]+\.\w", Options, Timeout.Infinite)]
    private static partial Regex RestOfPathPattern();

    // In the input, later signs are line breaks. Matches %{name}, %(name), %Y%m, %H:%M and %F.log.
    [GeneratedRegex(
        @"^(\{[\w:-]+\}|\(\w+\)|([Yy]\nm|m\nd|d\nm|H\nM)\b|[A-Za-z][-/:._]\n\w|[A-Za-z]\.\w\w)",
        Options,
        Timeout.Infinite
    )]
    private static partial Regex FormatPattern();

    // An option, a path, a redirection or another command on the first line.
    [GeneratedRegex(@"^.*([ \t](--?[A-Za-z]|/\w|\|)|>[ \t]?[/&~$]|&&)", Options, Timeout.Infinite)]
    private static partial Regex ShellSyntaxPattern();

    // The answer to a prompt, or the start of a sentence.
    [GeneratedRegex(
        @"^(([ynq]|yes|no|ok|[0-9]?)\n|[YN]\n|(I|A|[A-Z][a-z]+)[,']? ?\b[A-Za-z]+\b)",
        Options,
        Timeout.Infinite
    )]
    private static partial Regex AnswerPattern();

    // A directive such as %s, %an or %03d, a URL escape, or the rest of a file name or address.
    [GeneratedRegex(
        @"^([-+#0-9.]*[A-Za-z]{1,2}(\b|_)|[0-9][0-9A-Fa-f]\w*[A-Za-z]|[\w-]*[./@]\w)",
        Options,
        Timeout.Infinite
    )]
    private static partial Regex DirectivePattern();

    // The sign as a word of its own, or the wildcards of %name%.
    [GeneratedRegex(@"^( [^A-Z]|\w+\n )", Options, Timeout.Infinite)]
    private static partial Regex OperandPattern();
}
