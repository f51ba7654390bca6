using Dcron.Core.Definitions;
using Dcron.Core.Schedules;

namespace Dcron.Core.Crontabs;

/// <summary>Tracks a crontab's <c>NAME=value</c> lines and the job settings that they imply.</summary>
internal sealed partial class CrontabVariables
{
    private const string MailToVariable = CrontabLineEnvironment.MailToVariable;
    private const string TimeZoneVariable = CrontabLineEnvironment.TimeZoneVariable;
    private const RegexOptions PatternOptions = RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant;

    /// <summary>Cron settings that Dcron does not support, each with advice for the warning.</summary>
    private static readonly Dictionary<string, string> UnsupportedVariables = new()
    {
        ["RANDOM_DELAY"] = "to spread load, use H in the schedule's minute field",
        ["START_HOURS_RANGE"] = "it is an anacron setting; put the hours in the schedule",
        ["MAILFROM"] = "Dcron does not email job output",
        ["CONTENT_TYPE"] = "Dcron does not email job output",
        ["CONTENT_TRANSFER_ENCODING"] = "Dcron does not email job output",
    };

    private readonly Dictionary<string, string> values = [];

    /// <summary>The variables that commands receive, including cron's control variables.</summary>
    public ImmutableSortedDictionary<string, string> Environment { get; private set; } =
        ImmutableSortedDictionary<string, string>.Empty;

    public string? Shell => GetNonEmptyValue(CrontabLineEnvironment.ShellVariable);

    public string? Home => GetNonEmptyValue("HOME");

    public Owner MailToOwner => GetNonEmptyValue(MailToVariable) is { } email ? new Owner("", email) : Owner.None;

    /// <summary>CRON_TZ, or else TZ. Null if neither is set.</summary>
    public string? TimeZone => GetNonEmptyValue(TimeZoneVariable) ?? GetNonEmptyValue("TZ")?.TrimStart(':');

    /// <summary>The line that set the current time zone, if that zone is invalid.</summary>
    public int? InvalidZoneLineNumber { get; private set; }

    public static bool IsUnsupported(string name) => UnsupportedVariables.ContainsKey(name);

    /// <summary>Parses an assignment. Returns false if the line is not one.</summary>
    /// <param name="error">The error, if the assignment is malformed.</param>
    /// <param name="acceptsAnyName">As in cron, the name may be empty, or contain quotes and <c>#</c>.</param>
    public static bool TryParseAssignment(
        string line,
        out string name,
        out string value,
        out string? error,
        bool acceptsAnyName = false
    )
    {
        var shape = AssignmentPattern().Match(line);
        if (!shape.Success && acceptsAnyName)
            shape = LenientAssignmentPattern().Match(line);
        name = shape.Groups["quoted"].Success ? shape.Groups["quoted"].Value : shape.Groups["name"].Value;
        value = "";
        error = null;
        if (!shape.Success)
            return false;

        var text = shape.Groups["value"].Value.Trim(' ', '\t');
        if (text.Length == 0 || text[0] is not ('"' or '\''))
        {
            value = text;
            return true;
        }

        var close = text.IndexOf(text[0], 1);
        if (close < 0)
            error = $"missing closing quote {text[0]}";
        else if (text.AsSpan(close + 1).TrimStart() is ['#', ..])
            error = "inline comments are not supported; move the comment to its own line";
        else if (close < text.Length - 1)
            error = "unexpected text after the closing quote; quote the whole value or none of it";
        else
            value = text[1..^1];
        return true;
    }

    /// <summary>Returns null if a crontab line cannot represent the assignment.</summary>
    public static string? FormatAssignment(string name, string value)
    {
        string[] quotes = CrontabMistakes.HasInlineComment(name, value) ? ["\"", "'", ""] : ["", "\"", "'"];
        foreach (var quote in quotes)
        {
            var line = $"{name}={quote}{value}{quote}";
            var readable = (value.Length > 0 || quote.Length > 0) && line.AsSpan().IndexOfAny('\n', '\r') < 0;
            if (
                readable
                && TryParseAssignment(line, out var readName, out var readValue, out var wrong)
                && (readName, readValue, wrong) == (name, value, null)
            )
                return line;
        }

        return null;
    }

    public void Set(string name, string value, bool isQuoted, int line, Action<CrontabSeverity, string> notes)
    {
        if (UnsupportedVariables.TryGetValue(name, out var instead))
            notes(CrontabSeverity.Warning, $"{name} is passed to commands but has no other effect: {instead}");
        foreach (var mistake in CrontabMistakes.CheckVariable(name, value, isQuoted))
            notes(CrontabSeverity.Warning, mistake);
        if (name is MailToVariable && value.Length > 0)
            notes(CrontabSeverity.Warning, BuildMailToWarning(value));
        values[name] = value;
        if (name is TimeZoneVariable or "TZ")
            CheckZone(name, line, notes);
        var isUnset = value.Length == 0 && CrontabLineEnvironment.IsControlVariable(name);
        Environment = isUnset ? Environment.Remove(name) : Environment.SetItem(name, value);
        // TZ sets the schedule's time zone when CRON_TZ is absent. Record that zone as CRON_TZ too, because an
        // equivalent crontab needs both variables.
        Environment = TimeZone is { } zone
            ? Environment.SetItem(TimeZoneVariable, zone)
            : Environment.Remove(TimeZoneVariable);
    }

    private static string BuildMailToWarning(string recipients)
    {
        var addresses = recipients.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        var advice = addresses.FirstOrDefault(to => !to.Contains('@')) is { } local
            ? $"Failure alerts cannot reach '{local}' either, because it has no domain"
            : "MAILTO sets the job's owner, who gets failure alerts only if you configure them";
        return "job output will not be mailed; Dcron keeps it in the history. " + advice;
    }

    private void CheckZone(string name, int line, Action<CrontabSeverity, string> notes)
    {
        var problems = new List<Problem>();
        ZoneClock.Resolve(TimeZone, problems);
        foreach (var problem in problems)
            notes(CrontabSeverity.Error, problem.Message + "; the following lines are not imported");
        InvalidZoneLineNumber = problems.Count > 0 ? line : null;
        if (name == "TZ" && problems.Count == 0 && GetNonEmptyValue(TimeZoneVariable) is null && TimeZone is not null)
            notes(
                CrontabSeverity.Warning,
                $"the following lines are scheduled in {TimeZone}; cron itself uses the machine's time zone and only passes TZ to commands"
            );
    }

    private string? GetNonEmptyValue(string name) =>
        values.TryGetValue(name, out var value) && value.Length > 0 ? value : null;

    [GeneratedRegex(
        """^[ \t]*("(?<quoted>[^"]+)"|'(?<quoted>[^']+)'|(?<name>[^ \t="'#]+))[ \t]*=(?<value>.*)$""",
        PatternOptions,
        Timeout.Infinite
    )]
    private static partial Regex AssignmentPattern();

    [GeneratedRegex("""^(""|''|(?!["'])(?<name>[^\s=]*))\s*=(?<value>.*)$""", PatternOptions, Timeout.Infinite)]
    private static partial Regex LenientAssignmentPattern();
}
