using System.Collections.Immutable;
using Dcron.Core.Causes;
using Dcron.Core.Executions;

namespace Dcron.Core.Night;

/// <summary>One thing as the last good run had it, and as the failed one has.</summary>
public sealed record Difference(string What, string Before, string After);

/// <summary>What is different about a failed run from the last good one.</summary>
/// <param name="LastGood">Null: none is recorded before it.</param>
/// <param name="Same">What was compared and is not different.</param>
/// <param name="Lines">The first lines that the good run did not write; without a good run, the last lines.</param>
public sealed record RunComparison(ExecutionId? LastGood, ImmutableArray<Difference> Differences, ImmutableArray<string> Same, ImmutableArray<string> Lines)
{
    public const string Revision = "Revision";

    private const int MaxLines = 6;

    /// <summary>The fields of the job that the two revisions have differently, as far as both are kept.</summary>
    public ImmutableArray<Difference> Edits { get; init; } = [];

    /// <summary>Who made the edits, as far as the audit knows.</summary>
    public ImmutableArray<string> Authors { get; init; } = [];

    /// <summary>When the revision of the failed run was made; null: not known, or it is that of the good one.</summary>
    public DateTimeOffset? EditedAt { get; init; }

    public string Title => LastGood is null ? "No earlier successful run is recorded" : "Changes since the last successful run";

    public string LinesTitle => LastGood is null ? "Last lines of output" : "First new lines of output";

    /// <summary>Such as <c>edited by Ada, Thu 24 Dec 17:42</c>; empty: neither is known.</summary>
    public string Edited(NightWindow window) => (Authors.IsEmpty, EditedAt) switch
    {
        (true, null) => "",
        (true, { } at) => $"edited {window.Tell(at)}",
        (false, var at) => $"edited by {string.Join(" and ", Authors)}{(at is null ? "" : $", {window.Tell(at.Value)}")}",
    };

    /// <summary>Whether the lines say more than the cause, which has been read by then.</summary>
    public bool AddsTo(string cause) => Lines.Any(line => line.Trim() != cause);

    /// <summary>Both with their output.</summary>
    public static RunComparison Of(ExecutionView failed, ExecutionView? good)
    {
        var now = Deciding(failed);
        var lines = OutputLines.Of(now?.Output);
        if (now is null || good is null || Deciding(good, now.Id.Node) is not { } then) return new RunComparison(null, [], [], [.. lines.TakeLast(MaxLines)]);

        List<Difference> all =
        [
            new("Node", then.Id.Node, now.Id.Node),
            new("Arguments", Given(good), Given(failed)),
            new(Revision, good.Revision.ToString(), failed.Revision.ToString()),
        ];
        // The job's own may be what was edited.
        if (good.Revision != failed.Revision && all[1].Before == all[1].After) all.RemoveAt(1);
        if ((Length(then), Length(now)) is ({ } was, { } took))
        {
            // No two runs take the same time.
            var isAlike = Math.Abs(took - was) < Math.Max(1, was / 4);
            all.Insert(1, new Difference("Duration", Tell(was), Tell(isAlike ? was : took)));
        }

        return new RunComparison(
            good.Id,
            [.. all.Where(one => one.Before != one.After)],
            [.. all.Where(one => one.Before == one.After).Select(one => one.What.ToLowerInvariant())],
            [.. OutputLines.New(lines, OutputLines.Of(then.Output)).Take(MaxLines)]);
    }

    /// <summary>The last attempt that ended as the execution did, on that node if there is one.</summary>
    public static AttemptView? Deciding(ExecutionView run, string? node = null) =>
        run.Attempts.Where(attempt => attempt.Result?.Outcome == run.Outcome).MaxBy(attempt => (attempt.Id.Node == node, attempt.Id.Number));

    private static string Given(ExecutionView run) => run.Request.Overrides is { IsEmpty: false } given
        ? string.Join(' ', given.Environment.Select(variable => $"{variable.Key}={variable.Value}").Concat(given.Arguments))
        : "job defaults";

    private static double? Length(AttemptView attempt) => (attempt.Result?.FinishedAt - attempt.Result?.StartedAt)?.TotalSeconds;

    private static string Tell(double seconds) => seconds < 10 ? $"{Math.Max(0, seconds):0.##}s" : DurationText.Format(TimeSpan.FromSeconds((long)seconds));
}
