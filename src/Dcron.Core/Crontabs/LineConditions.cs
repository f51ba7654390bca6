using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Work;

namespace Dcron.Core.Crontabs;

/// <summary>cron ignores exit codes, so many lines begin with a test or a lock that usually exits with 1.</summary>
public static partial class LineConditions
{
    private const RegexOptions Options = RegexOptions.ExplicitCapture;

    private const string Start =
        @"^[\s({]*(cd\s+[^\s;&|]+\s*(&&|;)\s*|(\w+=\S*|(/\S*/)?(io)?nice(\s+[-\d]\S*)*)\s+)*(!\s+)?(/\S*/)?";

    /// <summary>Gives a line's silent exit 1 a reason that health checks accept. Its outcome and code stay.</summary>
    /// <remarks>dash's <c>command -v</c> exits with 127 instead. A missing command does too, but not silently.</remarks>
    public static AttemptResult Classify(WorkSpec work, AttemptResult result, string output) =>
        result is { Outcome: Outcome.Failed, Reason: "exit code 1" or "exit code 127" }
        && output.Length == 0
        && (TestRegex().IsMatch(GetCommand(work)) || LockRegex().IsMatch(GetCommand(work)))
        && !DiscardsErrors(work)
            ? result with
            {
                Reason = result.Reason + StoredReason.UnmetConditionSuffix,
            }
            : result;

    /// <summary>Whether the line may exist to restart a server that holds its lock. Its run looks like a hung first run,
    /// so only the schedule is evidence: nobody lets a server stay down for a day.</summary>
    public static bool MayBeKeepAlive(JobDefinition job, long successes) =>
        job.Crontab is not null
        && successes == 0
        && LockRegex().IsMatch(GetCommand(job.Work))
        && !(
            job.Schedule.GetNextDueTime(DateTimeOffset.UnixEpoch) is { } due
            && job.Schedule.GetNextDueTime(due) >= due.AddDays(1)
        );

    /// <summary>Whether a real failure would be silent too. The test's own redirections do not count.</summary>
    internal static bool DiscardsErrors(WorkSpec work) =>
        ErrorRedirectionRegex().IsMatch(TestRegex().Replace(GetCommand(work), ""));

    // The limit bounds the time that the patterns take.
    private static string GetCommand(WorkSpec work) =>
        work is ShellWork { Command: { Length: <= 2000 } text } ? text : "";

    [GeneratedRegex(
        @"^(?=.*(&&|exit))" + Start + @"(test|\[\[?|command\s+-[vV]|which|type|hash)\s.*?(&&|\|\|)",
        Options,
        Timeout.Infinite
    )]
    private static partial Regex TestRegex();

    [GeneratedRegex(
        Start + @"(run-one|flock(\s+-\S+)*\s+(-[a-zF]*n[a-zF]*|--nb|--nonblock(ing)?|-w\s*0))\s",
        Options,
        Timeout.Infinite
    )]
    private static partial Regex LockRegex();

    [GeneratedRegex(@"2>([^&]|&-)|&>|>&\s*[^\d\s]|\|&|>.*2>&1|2>&1\s*\|[^|]", Options, Timeout.Infinite)]
    private static partial Regex ErrorRedirectionRegex();
}
