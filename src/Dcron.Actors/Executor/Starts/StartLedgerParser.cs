namespace Dcron.Actors.Executor.Starts;

/// <summary>Parses the lines of the start ledger. Fields are tab-separated, and only complete lines count.</summary>
internal static class StartLedgerParser
{
    public const string NullField = "-";

    /// <summary>Applies a line to the state read so far. Returns false for an unknown line.</summary>
    public static bool ApplyLine(string line, StartLedgerContents file)
    {
        var fields = line.Split('\t');
        if (fields is ["N", var process, var boot])
            return file.TryApplyProcessHeader(process, boot);
        if (fields is ["T", var time])
        {
            file.CurrentStartTime = ParseInstant(time);
            return true;
        }

        if (fields.Length < 2 || !AttemptId.TryParse(fields[1], out var id))
            return false;
        switch (fields)
        {
            case ["S", _, var trigger, var revision, var keep, var age]:
                var kind = (Trigger)ParseNumber(trigger);
                file.UnsettledAttempts[id] = new(
                    id,
                    file.CurrentStartTime,
                    kind,
                    ParseNumber(revision),
                    ParsePolicy(keep, age)
                );
                return true;
            case ["P", _, var pid, var started]:
                return file.UpdateAttempt(id, a => a with { Process = ParseProcess(pid, started) });
            case ["E", _, var outcome, var exit, var at, var reason]:
                return file.UpdateAttempt(id, a => a with { Result = ParseResult(a, outcome, exit, at, reason) });
            case ["A", _]:
                file.UnsettledAttempts.Remove(id);
                return true;
            default:
                return false;
        }
    }

    private static HistoryPolicy ParsePolicy(string keep, string age) =>
        new((int)ParseNumber(keep), age == NullField ? null : TimeSpan.FromMilliseconds(ParseNumber(age)));

    private static ProcessIdentity ParseProcess(string pid, string started) =>
        new((int)ParseNumber(pid), ParseNumber(started));

    private static AttemptResult ParseResult(StartedAttempt attempt, string outcome, string exit, string at, string why)
    {
        var ended = (Outcome)ParseNumber(outcome);
        int? exitCode = exit == NullField ? null : (int)ParseNumber(exit);
        return new(ended, exitCode, Uri.UnescapeDataString(why), attempt.StartedAt, ParseInstant(at));
    }

    private static long ParseNumber(string text) =>
        long.Parse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture);

    private static DateTimeOffset ParseInstant(string text) =>
        DateTimeOffset.FromUnixTimeMilliseconds(ParseNumber(text));
}
