using System.Text.RegularExpressions;
using Dcron.Core.Schedules;

namespace Dcron.Core.Crontabs;

/// <summary>The comments above the next line of a watched crontab. cron ignores comments, so a mistake in one never stops the line.</summary>
internal sealed partial class WatchedComments(WatchedFile file)
{
    private const string Ansible = "#Ansible:";

    private CrontabDirectives directives = CrontabDirectives.None;
    private string? ansibleName;

    /// <summary>The last directive that no line has taken yet.</summary>
    public int? PendingLine { get; private set; }

    public static bool HasDirective(string command) => Directive().IsMatch(command);

    public void Read(int number, string comment, Action<string> warn)
    {
        if (comment.StartsWith(Ansible, StringComparison.Ordinal))
        {
            // Old Ansible releases write "None" for a task without a name.
            ansibleName = comment[Ansible.Length..].Trim() is not ("" or "None") and var name ? name : null;
        }
        else if (Directive().Match(comment) is { Success: true, Index: 0 } mark)
        {
            PendingLine = number;
            Apply(CrontabDirectives.Split(comment[mark.Length..]), warn);
        }
        else if ((PendingLine is not null || ansibleName is not null) && IsDisabledLine(comment.TrimStart('#', ' ', '\t')))
        {
            // Its name and "once" must not pass to the line below.
            Take();
        }
    }

    public (CrontabDirectives Directives, string? Name) Take()
    {
        var taken = (directives, directives.Name ?? ansibleName);
        (directives, ansibleName, PendingLine) = (CrontabDirectives.None, null, null);
        return taken;
    }

    private void Apply(string[] words, Action<string> warn)
    {
        var unknown = new List<string>();
        foreach (var word in words)
        {
            if (!file.IsRoots && word.StartsWith("label=", StringComparison.Ordinal)) warn("the label is ignored: only root's crontabs can set labels");
            else if (directives.With(word, out var wrong) is { } applied) directives = applied;
            else if (wrong is not null) warn($"the directive is ignored: {wrong}");
            else unknown.Add(word.ToLowerInvariant());
        }

        // Running on every node is the more harmful reading of a typo.
        if (unknown is [var only] && ResemblesOnce(only))
        {
            directives = directives with { IsOnce = true };
            warn($"'{TextRule.Shown(only)}' is read as 'once'; correct the spelling");
        }
        else if (unknown.Count > 0)
        {
            warn($"the unknown directive '{TextRule.Shown(unknown[0].Split('=')[0])}' is ignored; {CrontabDirectives.Expected}");
        }
    }

    private static bool ResemblesOnce(string word) => word is "once=true" or "once=yes" or "once=on" or "once=1" or "ocne" or "onec" or "noce"
        || (word is not ("none" or "nice") && !word.Contains('=') && NearestWord.Of(word, [CrontabDirectives.Once]) is not null);

    private bool IsDisabledLine(string text)
    {
        if (text.Length == 0 || CrontabEntry.Split(text, system: false) is not { Command: not "" } entry) return false;
        var any = JobId.Of("job");
        return entry.Fields is null ? ScheduleParser.TryParse(entry.Schedule, null, any, out _, out _)
            : CrontabTimes.TranslateWatched(entry.Fields, any, !file.IsStandalone, (_, _) => { }) is not null;
    }

    // Also "# Dcron: once" and "# dcron once", which would otherwise be comments that nobody reports.
    [GeneratedRegex(@"#\s*dcron(\s*:|\s+(?=once\s*$|(once\s+)?[a-z]+=))", RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Directive();
}
