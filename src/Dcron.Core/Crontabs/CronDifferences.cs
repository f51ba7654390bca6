using Dcron.Core.Definitions;

namespace Dcron.Core.Crontabs;

/// <summary>Describes how a valid line changes its behavior when Dcron replaces cron. No message quotes the
/// line.</summary>
internal static class CronDifferences
{
    private const int LastHourOfClockChanges = 3;

    public static IEnumerable<string> CheckVariable(string name, string value, WatchedFile file)
    {
        if (value.Length == 0)
            yield break;
        var flavor = file.Flavor;
        if (name == CrontabLineEnvironment.TimeZoneVariable && !flavor.HasCronieSyntax)
            yield return $"CRON_TZ sets the time zone of the following lines; {flavor.DisplayName} ignores it";
        if (name == "RANDOM_DELAY" && flavor.HasCronieSyntax)
            yield return "RANDOM_DELAY has no effect, so the following lines start on time; use ~ in the minute field";
        if (file.IsOwnedByRoot && value.Contains(SecretReferences.Prefix, StringComparison.Ordinal))
            yield return "the secret reference is resolved; cron passes it as plain text";
        if (name == "MAILFROM" && !MailVariables.IsAddress(value, flavor))
            yield return "mail is sent from root, because MAILFROM is not a plain address";
        if (name != CrontabLineEnvironment.MailToVariable)
            yield break;
        var recipients = value.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        if (!recipients.All(recipient => MailVariables.IsAddress(recipient, flavor)))
            yield return "no mail is sent; set MAILTO to plain addresses, separated by commas";
        else if (value.Contains(' '))
            yield return "every address in MAILTO gets mail; cron does not accept spaces between them";
    }

    public static IEnumerable<string> CheckJobLine(string line, CrontabEntry entry, WatchedFile file)
    {
        var flavor = file.Flavor;
        if (IsRejectedByCron(line, entry, file))
        {
            var ignored = flavor.IgnoresWholeFileOnSyntaxError ? "the whole file" : "the line";
            yield return $"{ignored} starts running; {flavor.DisplayName} ignores it because of this line's syntax";
            yield break;
        }

        if (entry.Flags != CrontabFlags.None && !flavor.HasCronieSyntax)
            yield return $"the option before the command takes effect; {flavor.DisplayName} passes it to the shell";
        if (entry.TimeFields is not { } fields)
            yield break;
        if (entry.Schedule.Contains('~'))
            yield return "~ selects a random time that stays the same, and differs from cron's";
        if (WatchedCrontabTimes.ApplyFlavor(fields, flavor)[4] != fields[4])
            yield return "the range that ends on Sunday runs; some versions of cronie, such as 1.7.2, never run it";
        if (file.TimeZone is not null && DiffersAtClockChange(fields[0], fields[1]))
            yield return "if daylight saving time skips or repeats its hour, the line can run more or less often that day";
    }

    private static bool IsRejectedByCron(string line, CrontabEntry entry, WatchedFile file)
    {
        if (
            entry.TimeFields?.Any(field => field[0] == 'H')
            ?? !CrontabExportRules.StandardMacros.Contains(entry.Schedule)
        )
            return true;
        return file.Flavor.HasCronieSyntax
            ? entry.Flags is not (CrontabFlags.None or CrontabFlags.MailOnlyOnFailure)
                || (line[0] == '-' && !file.IsOwnedByRoot)
            : line[0] == '-' || entry.TimeFields?.Any(field => field[0] == '~') == true;
    }

    // cron takes any field that starts with * for a wildcard, and catches up on each fixed time of a skipped hour.
    private static bool DiffersAtClockChange(string minute, string hour)
    {
        if (hour[0] == '*')
            return hour == "*/24";
        var isAtNight = hour.Split(',', '-').Any(item => CrontabTimes.ParseValue(item, 1) <= LastHourOfClockChanges);
        return isAtNight && (minute[0] == '*' ? minute == "*/60" : minute.AsSpan().ContainsAny(',', '-'));
    }
}
