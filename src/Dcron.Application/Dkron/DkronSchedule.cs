using System.Globalization;

namespace Dcron.Application.Dkron;

/// <summary>Converts Dkron schedules to and from Dcron's. Dkron has six fields with seconds first, Go durations, an
/// optional <c>TZ=</c> prefix, and <c>~</c> for a value derived from the job name. If both day fields are restricted,
/// either may match.</summary>
internal static class DkronSchedule
{
    private static readonly string[] PredefinedSchedules =
    [
        "@yearly",
        "@annually",
        "@monthly",
        "@weekly",
        "@daily",
        "@midnight",
        "@hourly",
    ];

    /// <param name="parent">Empty if there is none. A job with a parent runs after it, regardless of its own
    /// schedule.</param>
    /// <exception cref="DkronRefusal">The schedule or time zone is invalid. The message matches Dkron's.</exception>
    public static Schedule ToSchedule(string text, string timeZone, JobId job, string parent)
    {
        if (text.Length == 0 && parent.Length == 0)
            throw CreateInvalidScheduleError("empty spec string");
        var zone = timeZone;
        var spec = ExtractZone(text, ref zone, out var inText);
        if (inText)
            ValidateZone(timeZone, fromText: false);
        var native =
            text.Length == 0
                ? ManualSchedule.Keyword
                : TranslateToNativeSyntax(ExpandTildes(spec, job), job, zoned: inText);
        var own = ParseNativeSchedule(native, ValidateZone(zone, inText || spec.Length > 0 && spec[0] != '@'), job);
        return JobId.TryParse(parent, out var after) ? new AfterSchedule([after], AfterOn.Success, AfterJoin.All) : own;
    }

    /// <summary>Returns the upstream job if the schedule depends on exactly one job's success, the only dependency that
    /// Dkron supports.</summary>
    public static string GetParentJobName(Schedule schedule) =>
        schedule is AfterSchedule { On: AfterOn.Success, Jobs: [var parent] } ? parent.Value : "";

    /// <summary>Formats a schedule in Dkron's syntax where possible. A five-field expression gets a seconds
    /// field.</summary>
    public static string Format(Schedule schedule)
    {
        if (GetParentJobName(schedule).Length > 0)
            return "";
        if (schedule is not CronSchedule || schedule.Text is ['@', ..])
            return schedule.Text;
        var hasFiveFields = schedule.Text.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries).Length == 5;
        return hasFiveFields ? "0 " + schedule.Text : schedule.Text;
    }

    // Replaces each '~' with the value that Dkron derives from the job name. Schedules with a descriptor are unchanged.
    private static string ExpandTildes(string spec, JobId job)
    {
        if (!spec.Contains('~'))
            return spec;
        var parts = spec.Split(' ');
        if (parts.Any(part => part.StartsWith('@')))
            return spec;
        var sum = job.Value.EnumerateRunes().Sum(rune => rune.Value);
        for (var i = 0; i < parts.Length; i++)
        {
            var slot = i switch
            {
                0 or 1 => sum % 60,
                2 => sum % 24,
                3 => sum % 28 + 1,
                4 => sum % 12 + 1,
                _ => sum % 7,
            };
            parts[i] = parts[i].Replace("~", slot.ToString(CultureInfo.InvariantCulture), StringComparison.Ordinal);
        }

        return string.Join(' ', parts);
    }

    private static string ExtractZone(string text, ref string zone, out bool inText)
    {
        var start =
            text.StartsWith("TZ=", StringComparison.Ordinal) ? 3
            : text.StartsWith("CRON_TZ=", StringComparison.Ordinal) ? 8
            : 0;
        inText = start > 0;
        if (!inText)
            return text;
        var end = text.IndexOf(' ', StringComparison.Ordinal);
        if (end < 0)
            throw CreateInvalidScheduleError($"nothing follows the zone in '{text}'");
        zone = text[start..end];
        return text[end..].Trim();
    }

    private static string TranslateToNativeSyntax(string spec, JobId job, bool zoned)
    {
        if (spec.Length == 0)
            throw CreateInvalidScheduleError("empty spec string");
        if (spec[0] != '@')
            return TranslateCron(spec, job);
        if (PredefinedSchedules.Contains(spec))
            return spec;
        if (!zoned && spec is "@manually" or "@minutely")
            return spec;
        if (!zoned && spec.StartsWith("@at ", StringComparison.Ordinal))
            return TranslateAt(spec[4..]);
        if (!zoned && spec.StartsWith(DkronAfterSchedule.Prefix, StringComparison.Ordinal))
            return TranslateAfter(spec);
        if (spec.StartsWith("@every ", StringComparison.Ordinal))
            return TranslateEvery(spec);
        throw CreateInvalidScheduleError("unrecognized descriptor: " + spec);
    }

    private static string TranslateCron(string spec, JobId job)
    {
        var given = spec.Split([' ', '\t', '\n', '\r', '\v', '\f'], StringSplitOptions.RemoveEmptyEntries);
        if (given.Length != 6)
            throw CreateInvalidScheduleError(
                $"expected exactly 6 fields, found {given.Length}: [{string.Join(' ', given)}]"
            );
        var fields = new DkronCronField[6];
        try
        {
            for (var i = 0; i < 6; i++)
                fields[i] = DkronCronField.Read(given[i], DkronCronField.FieldBounds[i]);
        }
        catch (FormatException e)
        {
            throw CreateInvalidScheduleError(e.Message);
        }

        var day = fields[3];
        var weekday = fields[5];
        if (day.IsWildcard || weekday.IsWildcard)
            return JoinFields(fields, day.Text, weekday.Text);
        // Either day field may match, so build a union. Omit an alternative that matches no date.
        string[] either = [JoinFields(fields, day.Text, "*"), JoinFields(fields, "*", weekday.Text)];
        var possible = either.Where(half => ScheduleParser.TryParse(half, null, job, out _, out _)).ToList();
        return string.Join(" | ", possible.Count > 0 ? possible : either);
    }

    private static string JoinFields(DkronCronField[] fields, string day, string weekday) =>
        $"{fields[0].Text} {fields[1].Text} {fields[2].Text} {day} {fields[4].Text} {weekday}";

    private static string TranslateEvery(string spec)
    {
        var text = spec["@every ".Length..];
        if (!GoDuration.TryParse(text, out var period))
            throw CreateInvalidScheduleError($"failed to parse duration {spec}: time: invalid duration \"{text}\"");
        var seconds = Math.Max(1, (long)Math.Floor(period.TotalSeconds));
        return $"{EverySchedule.Keyword} {DurationText.Format(TimeSpan.FromSeconds(seconds))}";
    }

    private static string TranslateAt(string text)
    {
        if (!GoTime.TryParse(text, out var at))
            throw CreateInvalidScheduleError(
                $"failed to parse date @at {text}: parsing time \"{text}\" as \"2006-01-02T15:04:05Z07:00\": cannot parse it"
            );
        return $"{OnceSchedule.Keyword} {Instants.Format(at ?? default)}";
    }

    private static string TranslateAfter(string spec)
    {
        try
        {
            return $"{OnceSchedule.Keyword} {Instants.Format(DkronAfterSchedule.Parse(spec).DueAt)}";
        }
        catch (FormatException e)
        {
            throw CreateInvalidScheduleError(e.Message);
        }
    }

    /// <param name="fromText">Whether to word the error like Dkron's schedule parser, instead of like its timezone
    /// field check.</param>
    private static string? ValidateZone(string zone, bool fromText)
    {
        if (zone is "" or "UTC")
            return zone.Length == 0 ? null : zone;
        if (ScheduleParser.TryParse(ManualSchedule.Keyword, zone, JobId.Parse("zone"), out _, out _))
            return zone;
        var unknown =
            zone == "Local"
                ? "time zone Local differs from node to node; name the zone, such as Europe/Madrid"
                : "unknown time zone " + zone;
        throw fromText
            ? CreateInvalidScheduleError($"provided bad location {zone}: {unknown}")
            : new DkronRefusal($"Job validation failed: {unknown}.");
    }

    private static Schedule ParseNativeSchedule(string native, string? zone, JobId job) =>
        ScheduleParser.TryParse(native, zone, job, out var schedule, out var problems)
            ? schedule
            : throw CreateInvalidScheduleError(string.Join("; ", problems.Select(p => p.Message)));

    private static DkronRefusal CreateInvalidScheduleError(string message) =>
        new($"Job validation failed: can't parse job schedule: {message}.");
}
