using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Primitives;

namespace Dcron.Fixtures;

/// <summary>Builds attempt and skip records for the store specs.</summary>
internal static class Records
{
    public static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);
    public static readonly JobId Backup = JobId.Parse("backup");

    public static AttemptRecord Attempt(
        DateTimeOffset due,
        JobId? job = null,
        string suffix = "",
        string node = "n1",
        int number = 1,
        Outcome outcome = Outcome.Succeeded,
        bool started = true,
        string output = "done\n",
        string reason = "",
        DateTimeOffset? finished = null
    ) =>
        new(
            new AttemptId(new ExecutionId(job ?? Backup, due, suffix), node, number),
            suffix.Length > 0 ? Trigger.Manual : Trigger.Schedule,
            JobRevision: 3,
            new AttemptResult(
                outcome,
                outcome == Outcome.Succeeded ? 0 : null,
                reason,
                started ? due.AddMilliseconds(2) : null,
                finished ?? due.AddMilliseconds(1_500)
            ),
            output,
            TruncatedOutputBytes: 0,
            HistoryPolicy.Default
        );

    public static SkipRecord Skip(
        DateTimeOffset after,
        DateTimeOffset through,
        string reason = "paused",
        JobId? job = null,
        DateTimeOffset? at = null
    ) => new(job ?? Backup, after, through, reason, "* * * * *", "Europe/Berlin", at ?? through);

    /// <summary>Builds an attempt from text such as "Failed started output": an outcome, then optional flags.</summary>
    public static AttemptRecord ParseAttempt(string words) =>
        Attempt(
            Noon,
            outcome: Enum.Parse<Outcome>(words.Split(' ')[0]),
            started: words.Contains("started", StringComparison.Ordinal),
            output: words.Contains("output", StringComparison.Ordinal) ? "some" : "",
            reason: words
        );

    public static IEnumerable<AttemptRecord> OnNodes(DateTimeOffset due, int count) =>
        Enumerable.Range(0, count).Select(index => Attempt(due, node: $"web{index}"));
}
