namespace Dcron.Core.Crontabs;

/// <summary>Detects a crontab's format from the words that follow its schedules.</summary>
internal static partial class CrontabFormats
{
    private const RegexOptions PatternOptions = RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant;

    /// <summary>Classifies the words after a schedule.</summary>
    private enum FormatEvidence
    {
        /// <summary>Weak evidence: probably a command with arguments, but the first word could be a user.</summary>
        Inconclusive = 0,
        StartsWithCommand = 1,
        StartsWithAccount = 2,

        AccountOrCommand = 3,
    }

    /// <summary>Standard system accounts that do not share a name with a common command.</summary>
    private static readonly HashSet<string> WellKnownAccounts =
    [
        "root",
        "daemon",
        "nobody",
        "www-data",
        "www",
        "apache",
        "httpd",
        "nginx",
        "postgres",
        "bin",
        "sys",
        "adm",
        "lp",
        "uucp",
        "irc",
        "gnats",
        "debian-exim",
        "exim",
        "smmsp",
        "amavis",
        "clamav",
        "munin",
        "nagios",
        "icinga",
        "zabbix",
        "tomcat",
        "jenkins",
        "gitlab",
        "mailman",
        "vmail",
        "dovecot",
        "logcheck",
        "ubuntu",
        "ec2-user",
        "centos",
        "vagrant",
    ];

    /// <summary>Accounts that indicate a user column even before a flag. Others may be daemons with options, as in
    /// <c>nginx -s reload</c>.</summary>
    private static readonly HashSet<string> AccountsRecognizedBeforeFlags =
    [
        "root",
        "nobody",
        "www-data",
        "www",
        "ubuntu",
        "ec2-user",
        "centos",
    ];

    private static readonly HashSet<string> WellKnownPrograms =
    [
        "sh",
        "bash",
        "dash",
        "zsh",
        "ksh",
        "fish",
        "cd",
        "test",
        "[",
        "[[",
        "echo",
        "printf",
        "true",
        "false",
        ":",
        "exec",
        "command",
        "if",
        "for",
        "while",
        "case",
        "source",
        ".",
        "export",
        "set",
        "umask",
        "ulimit",
        "trap",
        "wait",
        "env",
        "nice",
        "ionice",
        "chrt",
        "nohup",
        "timeout",
        "flock",
        "time",
        "setsid",
        "sudo",
        "su",
        "runuser",
        "chronic",
        "run-parts",
        "run-one",
        "sleep",
        "date",
        "touch",
        "rm",
        "cp",
        "mv",
        "ln",
        "mkdir",
        "find",
        "xargs",
        "tar",
        "gzip",
        "zip",
        "rsync",
        "scp",
        "ssh",
        "sftp",
        "curl",
        "wget",
        "mail",
        "mailx",
        "sendmail",
        "logger",
        "cat",
        "grep",
        "awk",
        "sed",
        "sort",
        "tee",
        "kill",
        "pkill",
        "killall",
        "service",
        "systemctl",
        "docker",
        "podman",
        "kubectl",
        "mysql",
        "mysqldump",
        "mariadb-dump",
        "psql",
        "pg_dump",
        "pg_dumpall",
        "vacuumdb",
        "mongodump",
        "redis-cli",
        "sqlite3",
        "git",
        "svn",
        "make",
        "java",
        "npm",
        "npx",
        "yarn",
        "composer",
        "certbot",
        "apt",
        "apt-get",
        "yum",
        "dnf",
        "reboot",
        "shutdown",
        "ntpdate",
        "chown",
        "chmod",
        "df",
        "du",
        "ps",
        "aws",
        "rclone",
        "restic",
        "borg",
        "duplicity",
        "logrotate",
        "updatedb",
        "freshclam",
        "openssl",
        "jq",
        "screen",
        "tmux",
        "notify-send",
        "wp",
        "drush",
    ];

    /// <param name="readsFlags">False to detect the format like release 0.2.0, which read <c>root -n command</c> as a
    /// command.</param>
    public static CrontabFormat Detect(IEnumerable<string> lines, bool readsFlags = true)
    {
        var count = new int[4];
        CrontabFormat? headed = null;
        foreach (var line in lines.Select(line => line.Trim(' ', '\t')))
        {
            if (line.StartsWith('#'))
                headed ??= DetectFromHeader(line);
            else if (
                line.Length > 0
                && !CrontabVariables.TryParseAssignment(line, out _, out _, out _)
                && CrontabEntry.FindTextAfterSchedule(line) is { } rest
            )
                count[(int)Classify(SkipSixthField(rest), readsFlags)]++;
        }

        var commands = count[(int)FormatEvidence.StartsWithCommand];
        var accounts = count[(int)FormatEvidence.StartsWithAccount];
        var either = count[(int)FormatEvidence.AccountOrCommand];
        if (commands + accounts > 0)
            return accounts >= commands ? CrontabFormat.System : CrontabFormat.User;
        return headed ?? (either > 0 ? CrontabFormat.Ambiguous : CrontabFormat.User);
    }

    /// <summary>A warning or error if the line does not fit the format. Null if it fits.</summary>
    /// <param name="rest">The text after the schedule, at least two words.</param>
    /// <param name="isFormatSpecified">Whether the format was specified. If it was detected from the other lines, a
    /// mismatch is an error.</param>
    public static (CrontabSeverity Severity, string Message)? FindFormatMismatch(
        string rest,
        CrontabFormat format,
        bool isFormatSpecified
    )
    {
        var says = Classify(rest, readsFlags: true);
        var word = CrontabEntry.ConsumeWord(ref rest);
        var hasFlags = CrontabEntry.ConsumeFlags(ref rest) != CrontabFlags.None;
        // A system line that has flags but no command is not a format mismatch. The caller reports it.
        if (hasFlags && rest.Length == 0)
            return null;
        var withoutFlags = hasFlags ? ClassifyTextAfterSchedule($"{word} {rest}") : says;
        var severity = isFormatSpecified ? CrontabSeverity.Warning : CrontabSeverity.Error;
        return (format, format == CrontabFormat.System ? withoutFlags : says) switch
        {
            (CrontabFormat.System, FormatEvidence.StartsWithCommand) when !CanBeAccount(word, rest) => (
                CrontabSeverity.Error,
                $"'{word}' is not a valid user name, which a system crontab requires before the command; is this a user crontab?"
            ),
            (CrontabFormat.System, FormatEvidence.StartsWithCommand) => (
                severity,
                $"'{word}' is in the user column of a system crontab but looks like a command; is this line from a user crontab?"
            ),
            (CrontabFormat.User, FormatEvidence.StartsWithAccount) => (
                severity,
                $"the command starts with the user name '{word}'; is this a system crontab, with a user on each line?"
            ),
            (CrontabFormat.Ambiguous, FormatEvidence.AccountOrCommand) => (
                CrontabSeverity.Error,
                $"'{word}' could be a user name (system crontab) or the command (user crontab); specify the format"
            ),
            (CrontabFormat.User, FormatEvidence.StartsWithCommand)
                when !isFormatSpecified && withoutFlags == FormatEvidence.AccountOrCommand => (
                CrontabSeverity.Warning,
                $"'{word}' is read as the command; if it is a user name followed by a flag, import this as a system crontab"
            ),
            _ => null,
        };
    }

    /// <summary>Whether the words after a schedule begin with a well-known account and a command.</summary>
    public static bool BeginsWithAccount(string rest) =>
        ClassifyTextAfterSchedule(rest) == FormatEvidence.StartsWithAccount;

    private static FormatEvidence Classify(string rest, bool readsFlags) =>
        readsFlags && IsAccountWithFlags(rest) ? FormatEvidence.StartsWithAccount : ClassifyTextAfterSchedule(rest);

    private static bool IsAccountWithFlags(string rest) =>
        AccountsRecognizedBeforeFlags.Contains(CrontabEntry.ConsumeWord(ref rest).Split(':')[0])
        && CrontabEntry.ConsumeFlags(ref rest) != CrontabFlags.None
        && rest.Length > 0;

    // Skips an extra sixth time field, so that the text after it can still show whether the line names a user.
    private static string SkipSixthField(string rest)
    {
        var after = rest;
        var isTimeField = CrontabEntry.LooksLikeExtraTimeField(CrontabEntry.ConsumeWord(ref after));
        return isTimeField && after.Length > 0 ? after : rest;
    }

    private static FormatEvidence ClassifyTextAfterSchedule(string rest)
    {
        var first = CrontabEntry.ConsumeWord(ref rest);
        if (CrontabEntry.LooksLikeExtraTimeField(first))
            return FormatEvidence.Inconclusive;
        if (rest.Length == 0 || !CanBeAccount(first, rest))
            return FormatEvidence.StartsWithCommand;
        if (WellKnownAccounts.Contains(first.Split(':')[0].ToLowerInvariant()))
            return FormatEvidence.StartsWithAccount;
        if (IsProgram(first) || first.Contains('/'))
            return FormatEvidence.StartsWithCommand;
        return LooksLikeCommandStart(CrontabEntry.ConsumeWord(ref rest))
            ? FormatEvidence.AccountOrCommand
            : FormatEvidence.Inconclusive;
    }

    private static bool CanBeAccount(string word, string rest) =>
        AccountPattern().IsMatch(word) && rest[0] is not ('-' or '>' or '<' or '|' or '&' or ';' or '=');

    private static bool IsProgram(string word) => WellKnownPrograms.Contains(word) || ScriptPattern().IsMatch(word);

    private static bool LooksLikeCommandStart(string word) =>
        word[0] is '/' or '(' or '{' || IsProgram(word) || CommandStartPattern().IsMatch(word);

    // Debian's header is "m h dom mon dow user command". Other systems use "* * * * * user-name command".
    private static CrontabFormat? DetectFromHeader(string comment)
    {
        var columns = ColumnHeaderPattern().Match(comment);
        if (!columns.Success)
            return null;

        return columns.Groups["user"].Success ? CrontabFormat.System : CrontabFormat.User;
    }

    [GeneratedRegex(
        @"(\bdow|\*)[ \t]+(?<user>user(-?name)?[ \t]+)?command\b",
        PatternOptions | RegexOptions.IgnoreCase,
        Timeout.Infinite
    )]
    private static partial Regex ColumnHeaderPattern();

    // Also matches a user with a domain, and BSD's user:group and user/class.
    [GeneratedRegex(@"^[A-Za-z_][A-Za-z0-9_.@\\-]*\$?([:/][A-Za-z0-9_.-]+){0,2}$", PatternOptions, Timeout.Infinite)]
    private static partial Regex AccountPattern();

    // Matches interpreters of any version, and file names with a script extension.
    [GeneratedRegex(
        @"^(php|python|perl|ruby|node|lua|Rscript)[0-9.]*$|\.(sh|bash|py|pl|rb|php|js|jar|R)$",
        PatternOptions,
        Timeout.Infinite
    )]
    private static partial Regex ScriptPattern();

    // Matches the start of ./script, ~/script or NAME=value.
    [GeneratedRegex(@"^([.~]/|[A-Za-z_][A-Za-z0-9_]*=)", PatternOptions, Timeout.Infinite)]
    private static partial Regex CommandStartPattern();
}
