namespace Dcron.Core.Crontabs;

/// <summary>Derives job names for unnamed lines. A name does not depend on the file, position or variables, so
/// re-importing an edited file updates its jobs. Names must never change: an existing job keeps its name even if the
/// naming scheme improves.</summary>
internal static class CrontabNames
{
    public const int MaxPrefixLength = 64;

    private const int MaxSlugLength = 40;

    // These words start many commands without identifying them.
    private static readonly HashSet<string> IgnoredShellCommands =
    [
        "if",
        "while",
        "cd",
        "test",
        "[",
        "[[",
        "command",
        "export",
        "set",
        "ulimit",
        "umask",
        "sleep",
        "true",
        ":",
    ];

    private static readonly HashSet<string> Shells = ["sh", "bash", "dash", "zsh", "ksh"];

    /// <returns>The name, and the one that release 0.2.0 gave. That release named <c>bash -c 'rake db:clean'</c> after
    /// the shell.</returns>
    public static (string Name, string Former) DeriveJobName(
        string prefix,
        string schedule,
        string user,
        string command
    )
    {
        var hash = StableHash.Compute($"{schedule.ToLowerInvariant()}\n{user}\n{command.Trim()}") >> 32;
        var slug = GetProgramSlug(command);
        var preferred = Shells.Contains(slug) ? WatchedSlugs.FromCommand(command) : slug;
        return ($"{prefix}{preferred}-{hash:x8}", $"{prefix}{slug}-{hash:x8}");
    }

    /// <summary>The name of a command's first program, for use in a job name.</summary>
    internal static string GetProgramSlug(string command)
    {
        var parts = command.Split(["&&", "||", ";", "|", "{", "}"], StringSplitOptions.TrimEntries);
        return ToSlug(parts.Select(GetProgramName).FirstOrDefault(word => word.Length > 0, ""));
    }

    internal static string ToSlug(string text)
    {
        var letters = text.ToLowerInvariant().Select(c => char.IsAsciiLetterOrDigit(c) || c == '_' ? c : '-').ToArray();
        var slug = string.Join('-', new string(letters).Split('-', StringSplitOptions.RemoveEmptyEntries));
        if (slug.Length > MaxSlugLength)
            slug = slug[..MaxSlugLength].Trim('-');
        return slug.Length == 0 ? "job" : slug;
    }

    // Returns "e2scrub_all" for "SERVICE_MODE=1 /sbin/e2scrub_all -A". Empty for a setup command such as cd.
    private static string GetProgramName(string part)
    {
        var words = part.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries);
        foreach (var word in words.Select(word => word.Trim('"', '\'', '(', ')')))
        {
            if (word is "then" or "do" or "else" or "exec" or "!")
                continue;
            if (IgnoredShellCommands.Contains(word))
                return "";
            if (!IsAssignment(word))
                return word[(word.LastIndexOf('/') + 1)..];
        }

        return "";
    }

    private static bool IsAssignment(string word)
    {
        var equals = word.IndexOf('=');
        return equals > 0
            && word.AsSpan(0, equals)
                .IndexOfAnyExcept("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_") < 0;
    }
}
