namespace Dcron.Actors.Projection;

/// <summary>Filter and sort order for a job list. Null filters are ignored.</summary>
/// <param name="SearchText">Words that must all occur in name, description, labels or command, ignoring case.</param>
/// <param name="State">One of <see cref="JobView.StateNames"/>.</param>
/// <param name="LastOutcome">The name of the latest execution's <see cref="Dcron.Core.Primitives.Outcome"/>.</param>
/// <param name="Node">Matches jobs with an attempt that is armed or running on this node.</param>
public sealed record JobQuery(
    string? SearchText,
    JobLabel? Label,
    string? State,
    string? LastOutcome,
    string? Node,
    JobSort Sort,
    bool Descending
)
{
    /// <summary>All jobs by name.</summary>
    public static readonly JobQuery All = new(null, null, null, null, null, JobSort.Name, Descending: false);

    /// <summary>An additional filter, for conditions that depend on the nodes or the current time.</summary>
    public Func<JobView, bool>? ExtraFilter { get; init; }

    /// <summary>Jobs listed before all others in any sort order. Only for paging by offset.</summary>
    public IReadOnlySet<JobId>? PinnedJobs { get; init; }
}

/// <summary>Sort key for job lists. Ties sort by name. When sorting by a time, jobs that have no such time come last in
/// either direction.</summary>
public enum JobSort
{
    Name = 0,

    /// <summary>The next due time.</summary>
    Next = 1,

    /// <summary>When the latest execution ended.</summary>
    Last = 2,

    /// <summary>In the order of <see cref="JobView.StateNames"/>.</summary>
    State = 3,
}

/// <summary>One page of a query's results.</summary>
/// <param name="Total">Number of matches across all pages.</param>
public sealed record JobSelection(IReadOnlyList<JobView> Items, int Total)
{
    /// <summary>Null on the last page.</summary>
    public JobListCursor? NextCursor { get; init; }
}

/// <summary>A job's position in a sort order. It stays valid when other jobs are added or removed.</summary>
/// <param name="SortKey">0 when sorting by name.</param>
public readonly record struct JobListCursor(long SortKey, JobId Job);

/// <summary>A query prepared for matching many jobs.</summary>
internal sealed class JobFilter(JobQuery query)
{
    private readonly int stateIndex = query.State is null ? -1 : JobView.StateNames.IndexOf(query.State);
    private readonly string[] searchWords = query
        .SearchText?.ToLowerInvariant()
        .Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)
        ?? [];
    private readonly string labelSearchText = query.Label is { } wanted ? JobRow.FormatLabelSearchText(wanted) : "";
    private readonly Outcome? outcome = Enum.TryParse<Outcome>(query.LastOutcome, ignoreCase: true, out var word)
        ? word
        : null;

    public bool Matches(JobRow row)
    {
        if (query.State is not null && row.StateIndex != stateIndex)
            return false;
        if (query.LastOutcome is not null && (outcome is null || row.LastOutcome != outcome))
            return false;
        if (query.Node is { } node && !HasActiveAttemptOn(row.Job, node))
            return false;
        if (query.ExtraFilter?.Invoke(row.Job) == false)
            return false;
        foreach (var word in searchWords)
            if (!row.SearchText.Contains(word, StringComparison.Ordinal))
                return false;
        // The lowercase text is a fast prefilter for the exact label check.
        return query.Label is not { } exact
            || (
                row.SearchText.Contains(labelSearchText, StringComparison.Ordinal) && exact.IsSetOn(row.Job.Definition)
            );
    }

    private static bool HasActiveAttemptOn(JobView job, string node)
    {
        foreach (var execution in job.OpenExecutions)
        foreach (var attempt in execution.Attempts)
            if (attempt.State != AttemptState.Ended && attempt.Id.Node == node)
                return true;
        return false;
    }
}
