using System.Globalization;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Runners.Platform;

namespace Dcron.Actors.Executor.Starts;

/// <summary>Parses the lines of the start ledger. Fields are tab-separated, and only complete lines count.</summary>
internal static class StartLines
{
    public const string None = "-";

    /// <summary>Applies a line to the state read so far. Returns false for an unknown line.</summary>
    public static bool Apply(string line, StartFile file)
    {
        var fields = line.Split('\t');
        if (fields is ["N", var process, var boot]) return file.Begin(process, boot);
        if (fields is ["T", var time])
        {
            file.At = Instant(time);
            return true;
        }

        if (fields.Length < 2 || !AttemptId.TryParse(fields[1], out var id)) return false;
        switch (fields)
        {
            case ["S", _, var trigger, var revision, var keep, var age]:
                file.Live[id] = new StartedAttempt(id, file.At, (Trigger)Number(trigger), Number(revision), new HistoryPolicy((int)Number(keep), age == None ? null : TimeSpan.FromMilliseconds(Number(age))));
                return true;
            case ["P", _, var pid, var started]:
                return file.Change(id, a => a with { Process = new ProcessIdentity((int)Number(pid), Number(started)) });
            case ["E", _, var outcome, var exit, var at, var reason]:
                return file.Change(id, a => a with { Result = new AttemptResult((Outcome)Number(outcome), exit == None ? null : (int)Number(exit), Uri.UnescapeDataString(reason), a.StartedAt, Instant(at)) });
            case ["A", _]:
                file.Live.Remove(id);
                return true;
            default:
                return false;
        }
    }

    private static long Number(string text) => long.Parse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture);

    private static DateTimeOffset Instant(string text) => DateTimeOffset.FromUnixTimeMilliseconds(Number(text));
}
