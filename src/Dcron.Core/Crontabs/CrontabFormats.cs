using System.Text.RegularExpressions;

namespace Dcron.Core.Crontabs;

/// <summary>Finds out which format a crontab has, from the words that follow its schedules.</summary>
internal static partial class CrontabFormats
{
    /// <summary>What the words after a schedule can be.</summary>
    private enum Says
    {
        /// <summary>A command with arguments most likely, though the first word could be an account.</summary>
        Little = 0,
        Command = 1,
        Account = 2,

        /// <summary>An account and its command as well as a command with an argument.</summary>
        Either = 3,
    }

    /// <summary>Accounts that systems come with and that no common command is named after.</summary>
    private static readonly HashSet<string> Accounts =
    [
        "root", "daemon", "nobody", "www-data", "www", "apache", "httpd", "nginx", "postgres", "bin", "sys", "adm", "lp", "uucp", "irc", "gnats", "debian-exim", "exim",
        "smmsp", "amavis", "clamav", "munin", "nagios", "icinga", "zabbix", "tomcat", "jenkins", "gitlab", "mailman", "vmail", "dovecot", "logcheck", "ubuntu", "ec2-user", "centos", "vagrant",
    ];

    /// <summary>Those of them that show a user column even before a flag. Others are also daemons with such options: <c>nginx -s reload</c>.</summary>
    private static readonly HashSet<string> AccountsBeforeFlags = ["root", "nobody", "www-data", "www", "ubuntu", "ec2-user", "centos"];

    private static readonly HashSet<string> Programs =
    [
        "sh", "bash", "dash", "zsh", "ksh", "fish", "cd", "test", "[", "[[", "echo", "printf", "true", "false", ":", "exec", "command", "if", "for", "while", "case", "source", ".", "export", "set",
        "umask", "ulimit", "trap", "wait", "env", "nice", "ionice", "chrt", "nohup", "timeout", "flock", "time", "setsid", "sudo", "su", "runuser", "chronic", "run-parts", "run-one", "sleep", "date",
        "touch", "rm", "cp", "mv", "ln", "mkdir", "find", "xargs", "tar", "gzip", "zip", "rsync", "scp", "ssh", "sftp", "curl", "wget", "mail", "mailx", "sendmail", "logger", "cat", "grep", "awk",
        "sed", "sort", "tee", "kill", "pkill", "killall", "service", "systemctl", "docker", "podman", "kubectl", "mysql", "mysqldump", "mariadb-dump", "psql", "pg_dump", "pg_dumpall", "vacuumdb",
        "mongodump", "redis-cli", "sqlite3", "git", "svn", "make", "java", "npm", "npx", "yarn", "composer", "certbot", "apt", "apt-get", "yum", "dnf", "reboot", "shutdown", "ntpdate", "chown",
        "chmod", "df", "du", "ps", "aws", "rclone", "restic", "borg", "duplicity", "logrotate", "updatedb", "freshclam", "openssl", "jq", "screen", "tmux", "notify-send", "wp", "drush",
    ];

    /// <param name="readsFlags">False: as release 0.2.0 decided, which took <c>root -n command</c> for a command.</param>
    public static CrontabFormat Of(IEnumerable<string> lines, bool readsFlags = true)
    {
        var count = new int[4];
        CrontabFormat? headed = null;
        foreach (var line in lines.Select(line => line.Trim(' ', '\t')))
        {
            if (line.StartsWith('#')) headed ??= Heading(line);
            else if (line.Length > 0 && !CrontabVariables.TryRead(line, out _, out _, out _) && CrontabEntry.CommandOf(line) is { } rest)
                count[(int)(readsFlags && IsAccountWithFlags(PastSixthField(rest)) ? Says.Account : Of(PastSixthField(rest)))]++;
        }

        var (commands, accounts, either) = (count[(int)Says.Command], count[(int)Says.Account], count[(int)Says.Either]);
        if (commands + accounts > 0) return accounts >= commands ? CrontabFormat.System : CrontabFormat.User;
        return headed ?? (either > 0 ? CrontabFormat.Unclear : CrontabFormat.User);
    }

    /// <summary>What speaks against reading a line in this format; null: nothing does.</summary>
    /// <param name="rest">All that follows the schedule, of two words at least.</param>
    /// <param name="told">Somebody said that it is this format. Else it follows from the other lines, and what contradicts them is an error.</param>
    public static (CrontabSeverity Severity, string Message)? Doubt(string rest, CrontabFormat format, bool told)
    {
        var says = IsAccountWithFlags(rest) ? Says.Account : Of(rest);
        var word = CrontabEntry.Take(ref rest);
        var hasFlags = CrontabEntry.TakeFlags(ref rest) != CrontabFlags.None;
        // A system line that ends with its flags is reported for its missing command.
        if (hasFlags && rest.Length == 0) return null;
        var withoutFlags = hasFlags ? Of($"{word} {rest}") : says;
        var severity = told ? CrontabSeverity.Warning : CrontabSeverity.Error;
        return (format, format == CrontabFormat.System ? withoutFlags : says) switch
        {
            (CrontabFormat.System, Says.Command) when !CanBeAccount(word, rest) =>
                (CrontabSeverity.Error, $"'{word}' is not a valid user name, which a system crontab requires before the command; is this a user crontab?"),
            (CrontabFormat.System, Says.Command) =>
                (severity, $"'{word}' is in the user column of a system crontab but looks like a command; is this line from a user crontab?"),
            (CrontabFormat.User, Says.Account) =>
                (severity, $"the command starts with the user name '{word}'; is this a system crontab, with a user on each line?"),
            (CrontabFormat.Unclear, Says.Either) =>
                (CrontabSeverity.Error, $"'{word}' could be a user name (system crontab) or the command (user crontab); specify the format"),
            (CrontabFormat.User, Says.Command) when !told && withoutFlags == Says.Either =>
                (CrontabSeverity.Warning, $"'{word}' is read as the command; if it is a user name followed by a flag, import this as a system crontab"),
            _ => null,
        };
    }

    /// <summary>Whether the words after a schedule begin with a well-known account and a command.</summary>
    public static bool BeginsWithAccount(string rest) => Of(rest) == Says.Account;

    private static bool IsAccountWithFlags(string rest) =>
        AccountsBeforeFlags.Contains(CrontabEntry.Take(ref rest).Split(':')[0]) && CrontabEntry.TakeFlags(ref rest) != CrontabFlags.None && rest.Length > 0;

    // What follows six time fields still tells whether the line names an account.
    private static string PastSixthField(string rest)
    {
        var after = rest;
        return CrontabEntry.IsTimeField(CrontabEntry.Take(ref after)) && after.Length > 0 ? after : rest;
    }

    private static Says Of(string rest)
    {
        var first = CrontabEntry.Take(ref rest);
        if (CrontabEntry.IsTimeField(first)) return Says.Little;
        if (rest.Length == 0 || !CanBeAccount(first, rest)) return Says.Command;
        if (Accounts.Contains(first.Split(':')[0].ToLowerInvariant())) return Says.Account;
        if (IsProgram(first) || first.Contains('/')) return Says.Command;
        return BeginsCommand(CrontabEntry.Take(ref rest)) ? Says.Either : Says.Little;
    }

    private static bool CanBeAccount(string word, string rest) => AccountShape().IsMatch(word) && rest[0] is not ('-' or '>' or '<' or '|' or '&' or ';' or '=');

    private static bool IsProgram(string word) => Programs.Contains(word) || Script().IsMatch(word);

    private static bool BeginsCommand(string word) => word[0] is '/' or '(' or '{' || IsProgram(word) || CommandStart().IsMatch(word);

    // "m h dom mon dow user command" of Debian's /etc/crontab and cron's own page, "* * * * * user-name command" of others.
    private static CrontabFormat? Heading(string comment) =>
        Columns().Match(comment) is { Success: true } columns ? columns.Groups["user"].Success ? CrontabFormat.System : CrontabFormat.User : null;

    [GeneratedRegex(
        @"(\bdow|\*)[ \t]+(?<user>user(-?name)?[ \t]+)?command\b",
        RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant | RegexOptions.IgnoreCase, Timeout.Infinite)]
    private static partial Regex Columns();

    // Also with a domain, and BSD's user:group and user/class.
    [GeneratedRegex(
        @"^[A-Za-z_][A-Za-z0-9_.@\\-]*\$?([:/][A-Za-z0-9_.-]+){0,2}$", RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant, Timeout.Infinite)]
    private static partial Regex AccountShape();

    // Interpreters with any version, and files named as scripts.
    [GeneratedRegex(
        @"^(php|python|perl|ruby|node|lua|Rscript)[0-9.]*$|\.(sh|bash|py|pl|rb|php|js|jar|R)$",
        RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant, Timeout.Infinite)]
    private static partial Regex Script();

    // ./x, ~/x, NAME=value
    [GeneratedRegex(@"^([.~]/|[A-Za-z_][A-Za-z0-9_]*=)", RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant, Timeout.Infinite)]
    private static partial Regex CommandStart();
}
