namespace Dcron.Core.Crontabs;

/// <summary>The readable part of a watched job's name. These rules must never change: nodes of different releases would
/// otherwise give one <c>once</c> line two names, and run it twice.</summary>
internal static partial class WatchedSlugs
{
    // Commands that only prepare or guard the real one. They are skipped up to the next operator.
    private static readonly HashSet<string> SetupCommands =
    [
        "cd",
        "test",
        "[",
        "[[",
        "command",
        "which",
        "export",
        "set",
        "ulimit",
        "umask",
        "sleep",
        "true",
        ":",
        ".",
        "source",
        "for",
        "exit",
        "fi",
        "done",
    ];

    private static readonly HashSet<string> ShellKeywords =
    [
        "if",
        "then",
        "else",
        "elif",
        "while",
        "do",
        "!",
        "{",
        "}",
        "exec",
    ];

    // Programs that run another one, with their options that take a separate value.
    private static readonly Dictionary<string, string> ValueOptionsByWrapperProgram = new()
    {
        ["sh"] = "o",
        ["bash"] = "o",
        ["dash"] = "o",
        ["zsh"] = "o",
        ["ksh"] = "o",
        ["env"] = "uC",
        ["nice"] = "n",
        ["ionice"] = "cn",
        ["chrt"] = "",
        ["nohup"] = "",
        ["setsid"] = "",
        ["time"] = "fo",
        ["timeout"] = "sk",
        ["flock"] = "wE",
        ["sudo"] = "ug",
        ["chronic"] = "",
        ["cronic"] = "",
        ["run-one"] = "",
        ["run-parts"] = "",
        ["systemd-cat"] = "tp",
        ["bundle"] = "",
        ["php"] = "dc",
        ["python"] = "W",
        ["perl"] = "I",
        ["ruby"] = "I",
        ["node"] = "",
    };

    // The first argument of these programs is a task name, which is more descriptive than the program's.
    private static readonly HashSet<string> TaskRunners =
    [
        "rake",
        "rails",
        "artisan",
        "manage.py",
        "console",
        "drush",
        "wp",
    ];

    public static string FromName(string name) =>
        JobId.TryParse(name, out _)
            ? name[..Math.Min(name.Length, WatchedNames.MaxSlugLength)]
            : CrontabNames.ToSlug(name);

    public static string FromCommand(string command)
    {
        var parts = OperatorPattern().Split(IgnoredSyntaxPattern().Replace(command, ""));
        return parts.Select(FindProgramName).FirstOrDefault(program => program is not null) is { } found
            ? CrontabNames.ToSlug(found)
            : CrontabNames.GetProgramSlug(command);
    }

    private static string? FindProgramName(string part)
    {
        var words = part.Split([' ', '\t', '(', ')'], StringSplitOptions.RemoveEmptyEntries);
        var valued = "";
        var awaitsLockFile = false;
        for (var i = 0; i < words.Length; i++)
        {
            var word = words[i];
            var name = word.TrimEnd('/').Split('/')[^1];
            var unversioned = name.AsSpan().TrimEnd("0123456789.").ToString();
            var isOptionOrAssignment = word[0] == '-' || word.Contains('=');
            if (word is ['-', var option] && valued.Contains(option))
                i++;
            else if (isOptionOrAssignment || ShellKeywords.Contains(word) || NumberPattern().IsMatch(word))
                continue;
            else if (awaitsLockFile)
                awaitsLockFile = false;
            else if (SetupCommands.Contains(name))
                return null;
            else if (ValueOptionsByWrapperProgram.TryGetValue(unversioned, out var options))
            {
                valued = options;
                awaitsLockFile = name == "flock";
            }
            else
                return TaskRunners.Contains(name) && words.ElementAtOrDefault(i + 1) is [not '-', ..] task
                    ? $"{name}-{task}"
                    : name;
        }

        return null;
    }

    // Substitutions, redirections and quotes. Without its quotes, the argument of "bash -c" reads like any other
    // command.
    [GeneratedRegex(
        """\$\(\(?[^()]*\)\)?|`[^`]*`|[0-9&]?[<>]+&?[ \t]*[^\s;&|]*|["']""",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite
    )]
    private static partial Regex IgnoredSyntaxPattern();

    [GeneratedRegex("[;&|]+", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex OperatorPattern();

    [GeneratedRegex("^[0-9][0-9.]*[smhd]?$", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex NumberPattern();
}
