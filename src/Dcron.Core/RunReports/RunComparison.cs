using Dcron.Core.Causes;
using Dcron.Core.Executions;

namespace Dcron.Core.RunReports;

/// <summary>One property's value in the last successful run and in the failed run.</summary>
public sealed record Difference(string PropertyName, string SuccessfulRunValue, string FailedRunValue);

/// <summary>How a failed run differs from the last successful one.</summary>
/// <param name="LastSuccessfulRun">Null if no earlier successful run is recorded.</param>
/// <param name="UnchangedProperties">Names of the compared properties that are unchanged.</param>
/// <param name="OutputExcerpt">The first output lines that the successful run did not write, or the last lines if there is no
/// successful run.</param>
public sealed record RunComparison(
    ExecutionId? LastSuccessfulRun,
    ImmutableArray<Difference> Differences,
    ImmutableArray<string> UnchangedProperties,
    ImmutableArray<string> OutputExcerpt
)
{
    public const string RevisionPropertyName = "Revision";

    private const int MaxOutputLines = 6;

    /// <summary>Job fields that differ between the two revisions, if both are still stored.</summary>
    public ImmutableArray<Difference> EditedFields { get; init; } = [];

    /// <summary>The authors of the edits between the two runs. Empty if the audit log does not have them.</summary>
    public ImmutableArray<string> EditAuthors { get; init; } = [];

    /// <summary>When the failed run's revision was saved. Null if unknown, or if both runs share it.</summary>
    public DateTimeOffset? EditedAt { get; init; }

    public string Title =>
        LastSuccessfulRun is null ? "No earlier successful run is recorded" : "Changes since the last successful run";

    public string OutputExcerptTitle =>
        LastSuccessfulRun is null ? "Last lines of output" : "First new lines of output";

    /// <summary>Describes the edit, such as <c>edited by Ada, Thu 24 Dec 17:42</c>. Empty if neither author nor time is
    /// known.</summary>
    public string DescribeEdit(RunReportWindow window) =>
        (EditAuthors.IsEmpty, EditedAt) switch
        {
            (true, null) => "",
            (true, { } at) => $"edited {window.FormatTime(at)}",
            (false, var at) =>
                $"edited by {string.Join(" and ", EditAuthors)}{(at is null ? "" : $", {window.FormatTime(at.Value)}")}",
        };

    public bool HasOutputOtherThan(string cause) => OutputExcerpt.Any(line => line.Trim() != cause);

    /// <summary>Compares two runs. Both must include their output.</summary>
    public static RunComparison Compare(ExecutionView failed, ExecutionView? good)
    {
        var failedAttempt = FindDecidingAttempt(failed);
        var lines = OutputLines.SplitAndSanitize(failedAttempt?.Output);
        var goodAttempt = good is null ? null : FindDecidingAttempt(good, failedAttempt?.Id.Node);
        if (failedAttempt is null || good is null || goodAttempt is null)
            return new RunComparison(null, [], [], [.. lines.TakeLast(MaxOutputLines)]);

        List<Difference> all =
        [
            new("Node", goodAttempt.Id.Node, failedAttempt.Id.Node),
            new("Arguments", FormatOverrides(good), FormatOverrides(failed)),
            new(RevisionPropertyName, good.Revision.ToString(), failed.Revision.ToString()),
        ];
        // Do not report the arguments as unchanged, because the edit may have changed the job's default arguments.
        if (good.Revision != failed.Revision && all[1].SuccessfulRunValue == all[1].FailedRunValue)
            all.RemoveAt(1);
        if ((GetDurationSeconds(goodAttempt), GetDurationSeconds(failedAttempt)) is ({ } was, { } took))
        {
            // Durations always vary, so small differences are ignored.
            var isAlike = Math.Abs(took - was) < Math.Max(1, was / 4);
            all.Insert(1, new Difference("Duration", FormatDuration(was), FormatDuration(isAlike ? was : took)));
        }

        return new RunComparison(
            good.Id,
            [.. all.Where(one => one.SuccessfulRunValue != one.FailedRunValue)],
            [
                .. all.Where(one => one.SuccessfulRunValue == one.FailedRunValue)
                    .Select(one => one.PropertyName.ToLowerInvariant()),
            ],
            [.. OutputLines.FindNewLines(lines, OutputLines.SplitAndSanitize(goodAttempt.Output)).Take(MaxOutputLines)]
        );
    }

    /// <summary>The last attempt with the execution's outcome, preferably on the given node.</summary>
    public static AttemptView? FindDecidingAttempt(ExecutionView run, string? node = null) =>
        run
            .Attempts.Where(attempt => attempt.Result?.Outcome == run.OutcomeSoFar)
            .MaxBy(attempt => (attempt.Id.Node == (node ?? run.Summary?.PrimaryNode), attempt.Id.Number));

    private static string FormatOverrides(ExecutionView run) =>
        run.Request.Overrides is var given && given.Environment.Count + given.Arguments.Length > 0
            ? string.Join(' ', given.Environment.Select(one => $"{one.Key}={one.Value}").Concat(given.Arguments))
            : "job defaults";

    private static double? GetDurationSeconds(AttemptView attempt) =>
        (attempt.Result?.FinishedAt - attempt.Result?.StartedAt)?.TotalSeconds;

    private static string FormatDuration(double seconds) =>
        seconds < 10 ? $"{Math.Max(0, seconds):0.##}s" : DurationText.Format(TimeSpan.FromSeconds((long)seconds));
}
