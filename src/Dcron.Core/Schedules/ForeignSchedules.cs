namespace Dcron.Core.Schedules;

/// <summary>Recognizes other schedulers' expressions that Dcron rejects. <see cref="ScheduleWarnings"/> covers those it
/// accepts.</summary>
internal static partial class ForeignSchedules
{
    private const string AwsCronDescription = "an AWS cron expression";
    private const string QuartzDescription = "a Quartz cron expression";
    private const string SystemdDescription = "a systemd OnCalendar expression";
    private const string OnCalendarPrefix = "OnCalendar=";

    /// <summary>A message that names the dialect and gives the Dcron equivalent. Null for no known dialect.</summary>
    public static string? ExplainForeignSyntax(string text, ScheduleParser.Context context)
    {
        if (DetectDialectAndTranslate(text, context.Zone) is not var (dialect, translation))
            return null;
        if (translation.TrySuggestEquivalent(context.Zone.IsUtc ? null : context.TimeZone, context.Job, out var advice))
            return $"'{text}' is {dialect}; in Dcron, {advice}";

        // Six fields with '?' are also Dcron syntax. Give no explanation for them, because Dcron's per-field errors are
        // more helpful.
        return dialect == QuartzDescription && CronFields.SplitOnWhitespace(text).Length == 6
            ? null
            : $"'{text}' looks like {dialect}, but has no exact equivalent: {advice}";
    }

    private static (string Dialect, Translation Translation)? DetectDialectAndTranslate(string text, ZoneClock zone)
    {
        if (AwsExpressionRegex().Match(text) is { Success: true } call)
            return TranslateAwsExpression(call.Groups["name"].Value, call.Groups["body"].Value, zone);
        if (ZonePrefixRegex().Match(text) is { Success: true } prefix)
            return (
                "a cron expression with a CRON_TZ or TZ prefix",
                TranslateZonePrefixedCron(prefix.Groups["zone"].Value, prefix.Groups["rest"].Value)
            );
        if (text.StartsWith(OnCalendarPrefix, StringComparison.OrdinalIgnoreCase))
            return (
                SystemdDescription,
                SystemdCalendar.Translate(text[OnCalendarPrefix.Length..].Trim())
                    ?? Translation.Unsupported("expected weekdays, a date or a time")
            );

        var fields = CronFields.SplitOnWhitespace(text);
        if (QuartzCron.TranslateAwsFields(fields) is { } aws)
            return (AwsCronDescription, aws);
        if (QuartzCron.TranslateQuartzFields(fields) is { } quartz)
            return (QuartzDescription, quartz);

        // A word such as 'daily' is probably a Dcron macro without its '@', so do not treat it as systemd syntax. The
        // exception is 'weekly', which means a different day in systemd.
        var word = text.ToLowerInvariant();
        if (word != "weekly" && CronMacros.Names.Contains("@" + word))
            return null;
        return SystemdCalendar.Translate(text) is { } calendar ? (SystemdDescription, calendar) : null;
    }

    private static (string, Translation) TranslateAwsExpression(string name, string body, ZoneClock zone)
    {
        var fields = CronFields.SplitOnWhitespace(body);
        return name.ToLowerInvariant() switch
        {
            "rate" => ("an AWS rate expression", TranslateAwsRate(string.Join(' ', fields))),
            "at" => ("an AWS one-time expression", TranslateAwsTime(body, zone)),
            _ => (AwsCronDescription, TranslateAwsCron(fields)),
        };
    }

    private static Translation TranslateAwsTime(string body, ZoneClock zone)
    {
        if (!Instants.TryParseInSafeRange(body.Trim() + "Z", out var local))
            return Translation.Unsupported("expected a date and time, such as at(2027-01-08T06:00:00)");
        var at = new DateTimeOffset(zone.ToUtcTicks(local.UtcTicks), TimeSpan.Zero);
        return new Translation($"{OnceSchedule.Keyword} {Instants.Format(at)}");
    }

    // AWS Systems Manager also accepts a leading seconds field.
    private static Translation TranslateAwsCron(string[] fields) =>
        (fields.Length == 7 ? QuartzCron.TranslateQuartzFields(fields) : QuartzCron.TranslateAwsFields(fields))
        ?? Translation.Unsupported(
            "expected minute, hour, day of month, month, day of week and year, with '?' in one day field"
        );

    private static Translation TranslateAwsRate(string rate) =>
        AwsRateRegex().Match(rate.ToLowerInvariant()) is { Success: true } shape
            ? new Translation($"{EverySchedule.Keyword} {shape.Groups["count"].Value}{shape.Groups["unit"].Value[0]}")
            {
                Explanation =
                    "The start differs: AWS counts from the schedule's creation, and Dcron from 1970 unless you add 'from DATE'",
            }
            : Translation.Unsupported("expected a number of minutes, hours or days, such as rate(5 minutes)");

    // Translates robfig/cron syntax (Kubernetes, Dkron), in which either day field may match and the week ends on
    // Saturday.
    private static Translation TranslateZonePrefixedCron(string zone, string rest)
    {
        var fields = CronFields.SplitOnWhitespace(rest);
        if (fields.Length is not (5 or 6) || rest.StartsWith('@'))
            return new Translation(rest) { TimeZone = zone };

        fields[^1] = OpenEndedStepRegex().Replace(fields[^1], "${from}-6/");
        var either = fields[^3] is not ("*" or "?" or "*/1") && fields[^1] is not ("*" or "?" or "*/1");
        var text = either ? CronFields.BuildUnionOfDayFields(fields) : string.Join(' ', fields);
        return new Translation(text) { TimeZone = zone };
    }

    private const RegexOptions CommonRegexOptions =
        RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant | RegexOptions.IgnoreCase;

    [GeneratedRegex(@"^(?<name>cron|rate|at)\s*\((?<body>.*)\)$", CommonRegexOptions, Timeout.Infinite)]
    private static partial Regex AwsExpressionRegex();

    [GeneratedRegex("^(?<count>[0-9]+) (?<unit>minute|hour|day)s?$", CommonRegexOptions, Timeout.Infinite)]
    private static partial Regex AwsRateRegex();

    [GeneratedRegex(@"^(CRON_)?TZ=(?<zone>\S+)\s+(?<rest>[^=]+)$", CommonRegexOptions, Timeout.Infinite)]
    private static partial Regex ZonePrefixRegex();

    [GeneratedRegex("(?<=^|,)(?<from>[0-9a-z]{3}|[0-9])/", CommonRegexOptions, Timeout.Infinite)]
    private static partial Regex OpenEndedStepRegex();
}
