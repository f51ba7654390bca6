using Dcron.Core.Schedules;

namespace Dcron.Core.Crontabs;

/// <summary>
/// Reads the comments above the next line of a crontab. cron ignores comments, so a mistake in one never stops a
/// watched line.
/// </summary>
/// <param name="file">Null for an import, where an invalid directive is an error.</param>
/// <param name="addNote">Receives each warning or error with its line number, which may be that of an earlier
/// line.</param>
internal sealed partial class CrontabComments(WatchedFile? file, Action<int, CrontabSeverity, string> addNote)
{
    private const string AnsiblePrefix = "#Ansible:";

    private CrontabDirectives directives = CrontabDirectives.None;
    private string? ansibleName;
    private int lastCommentLine;

    private int? pendingDirectiveLine;

    // The line number of a commented-out job that consumed the directives above it. It is cleared when that block of
    // comments ends.
    private int? commentedOutJobLine;

    public static bool HasDirective(string command) => DirectivePattern().IsMatch(command);

    public void ReadComment(int line, string comment)
    {
        if (line != lastCommentLine + 1)
            commentedOutJobLine = null;
        lastCommentLine = line;
        var text = comment.TrimStart('#', ' ', '\t');
        var mark = DirectivePattern().Match(comment);
        var hasPending = pendingDirectiveLine is not null || ansibleName is not null;
        if (comment.StartsWith(AnsiblePrefix, StringComparison.Ordinal))
        {
            // Old Ansible releases write "None" for a task without a name.
            ansibleName = comment[AnsiblePrefix.Length..].Trim() is not ("" or "None") and var name ? name : null;
        }
        else if (mark is { Success: true, Index: 0 })
        {
            pendingDirectiveLine = line;
            commentedOutJobLine = null;
            // An import accepts only the exact spelling "# dcron:", for compatibility. Reading a job name from another
            // spelling would import an existing job a second time under that name.
            if (file is null && !ExactDirectivePattern().IsMatch(comment))
                Warn("the directive is ignored: an import needs the exact spelling '# dcron:'");
            else
                ApplyDirectives(comment[mark.Length..]);
        }
        else if (file is not null && hasPending && IsCommentedOutJob(text))
        {
            // The name and "once" directive of a commented-out job must not apply to the next line.
            if (pendingDirectiveLine is not null)
                commentedOutJobLine = line;
            directives = CrontabDirectives.None;
            ansibleName = null;
            pendingDirectiveLine = null;
        }
        else if (
            mark.Success
            && mark.Index > comment.Length - text.Length
            && char.IsWhiteSpace(comment[mark.Index - 1])
            && !IsCommentedOutJob(text)
        )
        {
            Warn("a directive after a remark has no effect: put it on its own line");
        }
    }

    /// <summary>Returns and clears the directives and name that apply to the job on this line.</summary>
    public (CrontabDirectives Directives, string? Name) ConsumeDirectives(int line)
    {
        if (commentedOutJobLine is { } disabled && line == lastCommentLine + 1)
        {
            const string message =
                "this comment looks like a commented-out job, so it takes the directives above it. "
                + "If it is a remark, move the directives below it. Otherwise add an empty line after it";
            addNote(disabled, CrontabSeverity.Warning, message);
        }

        var taken = (directives, directives.Name ?? ansibleName);
        directives = CrontabDirectives.None;
        ansibleName = null;
        pendingDirectiveLine = null;
        commentedOutJobLine = null;
        return taken;
    }

    public void WarnAboutUnusedDirective()
    {
        if (pendingDirectiveLine is { } dangling)
            addNote(dangling, CrontabSeverity.Warning, "the directive has no effect: put it above its line");
    }

    private static bool IsMisspelledOnceDirective(string word) =>
        word is "ocne" or "onec" or "noce"
        || (
            word is not ("none" or "nice")
            && !word.Contains('=')
            && NearestWord.Find(word, [CrontabDirectives.OnceKeyword]) is not null
        );

    private void ApplyDirectives(string text)
    {
        var all = CrontabDirectives.Split(text);
        var words = all.TakeWhile(word => !word.StartsWith('#')).ToList();
        if (HasDirective(string.Join(' ', all[words.Count..])))
            Warn("a second '#' starts a remark, so the directives after it have no effect");
        if (words.Count == 0)
            RejectDirective($"no directive follows; {CrontabDirectives.SyntaxHint}");

        var unknown = new List<string>();
        for (var i = 0; i < words.Count; i++)
        {
            var word = words[i];
            var next = words.ElementAtOrDefault(i + 1);
            var isValueNext = next is not (null or CrontabDirectives.OnceKeyword) && !next.Contains('=');
            if (CrontabDirectives.NeedsValue(word) && isValueNext)
            {
                RejectDirective($"write {word}=VALUE, with an equals sign");
                i++;
            }
            else if (word == CrontabDirectives.OnceKeyword && IsOncePartOfSentence(unknown, next))
                unknown.Add(word);
            else if (file is { IsOwnedByRoot: false } && word.StartsWith("label=", StringComparison.Ordinal))
                Warn("the label is ignored: only root's crontabs can set labels");
            else if (directives.WithDirective(word, out var wrong) is { } applied)
                directives = applied;
            else if (wrong is not null)
                RejectDirective(wrong);
            else
                unknown.Add(word);
        }

        ReportUnknownDirectives(unknown);
    }

    // Whether "once" is part of a phrase such as "runs once" or "once a day".
    private static bool IsOncePartOfSentence(List<string> unknownBefore, string? next) =>
        unknownBefore.Exists(word => !word.Contains('='))
        || next is "a" or "an" or "per" or "each" or "every" or "daily" or "weekly" or "monthly";

    private void ReportUnknownDirectives(List<string> unknown)
    {
        // Treat a likely typo as "once", because running on every node would do more harm.
        if (unknown is [var only] && only != CrontabDirectives.OnceKeyword && IsMisspelledOnceDirective(only))
        {
            directives = directives with { RunsOncePerCluster = true };
            Warn($"'{TextRule.ToPrintable(only)}' is read as 'once'; correct the spelling");
        }
        else if (unknown.Contains(CrontabDirectives.OnceKeyword))
        {
            RejectDirective(
                "'once' seems to be part of a remark; start a remark with '#', or put 'once' on its own line"
            );
        }
        else if (unknown.Count > 0)
        {
            var name = TextRule.ToPrintable(unknown[0].Split('=')[0]);
            RejectDirective($"unknown directive '{name}'; {CrontabDirectives.SyntaxHint}");
        }
    }

    private bool IsCommentedOutJob(string text)
    {
        if (text.Length == 0 || CrontabEntry.SplitByPosition(text, system: false) is not { Command: not "" } entry)
            return false;
        var any = JobId.Parse("job");
        return entry.TimeFields is null
            ? ScheduleParser.TryParse(entry.Schedule, null, any, out _, out _)
            : WatchedCrontabTimes.ToScheduleText(
                entry.TimeFields,
                any,
                file is not { IsStandalone: true },
                (_, _) => { }
            )
                is not null;
    }

    private void RejectDirective(string why)
    {
        if (file is null)
            addNote(lastCommentLine, CrontabSeverity.Error, why);
        else
            Warn($"the directive is ignored: {why}");
    }

    private void Warn(string message) => addNote(lastCommentLine, CrontabSeverity.Warning, message);

    // Also matches "# Dcron: once" and "# dcron once", which would otherwise be ignored silently.
    [GeneratedRegex(
        @"#\s*dcron(\s*:|\s+(?=once\s*($|[,;#])|(once\s+)?[a-z]+=))",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture,
        Timeout.Infinite
    )]
    private static partial Regex DirectivePattern();

    [GeneratedRegex(@"^#[ \t]*dcron:", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex ExactDirectivePattern();
}
