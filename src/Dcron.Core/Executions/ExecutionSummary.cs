namespace Dcron.Core.Executions;

/// <summary>The result of an execution on each of its nodes, grouped by outcome and cause.</summary>
/// <param name="AttemptCount">How many attempts it summarizes, including those that a retry replaced.</param>
/// <param name="Groups">The worst outcome first, and within it the largest group.</param>
public sealed record ExecutionSummary(int AttemptCount, ImmutableArray<NodeResultGroup> Groups)
{
    private const int MaxCausesPerState = 3,
        MaxNamedNodes = 3,
        MaxCauseLength = 100;

    public int NodeCount => Groups.Sum(group => group.Nodes.Length);

    /// <summary>The node whose output best explains the outcome.</summary>
    public string PrimaryNode =>
        (Groups.FirstOrDefault(group => group is { Outcome: not Outcome.Skipped, IsAbsent: false }) ?? Groups[0]).Nodes[
            0
        ];

    /// <summary>The worst failure that no retry will replace, even if other nodes have not finished.</summary>
    public NodeResultGroup? WorstFailure =>
        Groups is [{ Outcome: Outcome.Failed or Outcome.TimedOut or Outcome.Lost } worst, ..] ? worst : null;

    public bool IsFinished => Groups.All(group => group.Outcome is not null);

    /// <summary>A rerun can take over from an execution that waits only for absent nodes.</summary>
    public bool IsFinishedOnConnectedNodes => Groups.All(group => group.Outcome is not null || group.IsAbsent);

    public bool NeedsRerun => Groups.Any(group => group.NeedsRerun);

    public ImmutableArray<string> GetNodesToRerun() =>
        [.. Groups.Where(group => group.NeedsRerun).SelectMany(group => group.Nodes).Order(StringComparer.Ordinal)];

    public NodeResultGroup? FindGroup(string node) => Groups.FirstOrDefault(group => group.Nodes.Contains(node));

    /// <summary>Such as <c>493 succeeded, 5 failed, 2 absent</c>.</summary>
    public string FormatCounts() => string.Join(", ", GroupByState().Select(FormatCount));

    /// <summary>Such as <c>497 succeeded, 2 failed: disk full (web1, web2), 1 absent (web7)</c>. Its length is
    /// bounded.</summary>
    public string Describe(bool withNodes = true) =>
        string.Join(", ", GroupByState().Select(same => FormatCount(same) + FormatCauses([.. same], withNodes)));

    /// <summary>A copy that quotes no output.</summary>
    public ExecutionSummary WithoutErrors() =>
        this with
        {
            Groups =
            [
                .. Groups
                    .GroupBy(group => (group.Outcome, group.Reason))
                    .Select(same =>
                        same.First() with
                        {
                            Error = "",
                            Nodes = [.. same.SelectMany(group => group.Nodes)],
                        }
                    ),
            ],
        };

    public bool Equals(ExecutionSummary? other) =>
        AttemptCount == other?.AttemptCount && Groups.SequenceEqual(other.Groups);

    public override int GetHashCode() => HashCode.Combine(AttemptCount, Groups.Length);

    private IEnumerable<IGrouping<string, NodeResultGroup>> GroupByState() =>
        Groups.OrderBy(group => group.Outcome != Outcome.Succeeded).GroupBy(group => group.State);

    private static string FormatCount(IGrouping<string, NodeResultGroup> same) =>
        string.Create(CultureInfo.InvariantCulture, $"{same.Sum(group => group.Nodes.Length):N0} {same.Key}");

    private static string FormatCauses(List<NodeResultGroup> groups, bool withNodes)
    {
        if (groups[0] is { Outcome: null or Outcome.Succeeded, IsAbsent: false })
            return "";
        var causes = groups
            .Take(MaxCausesPerState)
            .Select(group =>
                Excerpt.TakeAndAppendEllipsis(group.Cause, MaxCauseLength)
                + (withNodes ? $" ({NameList.Summarize(group.Nodes, MaxNamedNodes)})" : "")
            );
        var more = groups.Count > MaxCausesPerState ? $"; {groups.Count} causes in all" : "";
        return (groups[0].Cause.Length > 0 ? ": " : "") + string.Join("; ", causes) + more;
    }
}

/// <summary>The nodes on which an execution had the same outcome for the same cause.</summary>
/// <param name="Outcome">Null for nodes that have not finished.</param>
/// <param name="Reason">The recorded reason of the first node.</param>
/// <param name="Error">The error in the first node's output. Empty if there is none, or it was not read.</param>
public sealed record NodeResultGroup(Outcome? Outcome, string Reason, string Error, ImmutableArray<string> Nodes)
{
    public bool IsAbsent => Outcome is null or Primitives.Outcome.Skipped && StoredReason.IsAbsent(Reason);

    internal bool WasStoppedByPause => StoredReason.Classify(Reason) == MissReason.Paused;

    /// <summary>A rerun leaves out nodes that were skipped on purpose, as by an overlap or a drain.</summary>
    public bool NeedsRerun =>
        Outcome == Primitives.Outcome.Skipped
            ? WasStoppedByPause || !StoredReason.Classify(Reason).IsIntended()
            : IsAbsent || Outcome is not (null or Primitives.Outcome.Succeeded);

    public string State =>
        Outcome switch
        {
            null => IsAbsent ? "awaited" : "unfinished",
            Primitives.Outcome.TimedOut => "timed out",
            _ when IsAbsent => "absent",
            { } outcome => outcome.ToString().ToLowerInvariant(),
        };

    /// <summary>For display. Empty if <see cref="State"/> says it all.</summary>
    public string Cause => Error.Length > 0 || IsAbsent ? Error : StoredReason.ToDisplayText(Reason);

    public bool Equals(NodeResultGroup? other) =>
        other is not null
        && (Outcome, Reason, Error) == (other.Outcome, other.Reason, other.Error)
        && Nodes.SequenceEqual(other.Nodes);

    public override int GetHashCode() => HashCode.Combine(Outcome, Reason, Error, Nodes.Length);
}
