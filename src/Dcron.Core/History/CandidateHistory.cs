using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;

namespace Dcron.Core.History;

/// <summary>Determines a job's candidate nodes at any instant, from the roster and the job's current target.</summary>
/// <param name="roster">The roster of the job's partition.</param>
/// <param name="nonExecutors">The current nodes that do not run work.</param>
public sealed class CandidateHistory(JobView job, Roster roster, ImmutableArray<string> nonExecutors)
{
    private readonly Dictionary<int, Candidates?> cacheByRosterVersion = [];

    public static CandidateHistory Empty(JobView job) => new(job, Roster.None, []);

    /// <summary>Null if the instant precedes the retained roster or the job's last change, which may have altered its
    /// target.</summary>
    public Candidates? GetCandidatesAt(DateTimeOffset instant)
    {
        if (instant < job.UpdatedAt)
            return null;
        var version = roster.CountChangesThrough(instant);
        if (!cacheByRosterVersion.TryGetValue(version, out var known))
            cacheByRosterVersion[version] = known = ComputeCandidates(instant, _ => null);
        return known;
    }

    /// <summary>The candidates for the execution's last attempt, because a retry may exclude earlier nodes.</summary>
    internal Candidates? GetCandidatesFor(RecordedExecution execution)
    {
        var last = execution.Attempts.MaxBy(a => a.Id.Number)!;
        if (last.PlannedAt is not { } at)
            return null;
        if (last.Id.Number == 1 || !job.Definition.Retry.OtherNode)
            return GetCandidatesAt(at);
        var before = execution.Attempts.Where(a => a.Id.Number < last.Id.Number).ToLookup(a => a.Id.Node);
        if (at < job.UpdatedAt)
            return null;
        return ComputeCandidates(at, node =>
            before.Contains(node)
                ? $"attempt {before[node].Max(a => a.Id.Number)} ran there, and retries use another node"
                : null
        );
    }

    /// <summary>The required tags that no current executor has.</summary>
    public ImmutableArray<string> FindUnmatchedTags(DateTimeOffset now) =>
        Candidates.FindUnmatchedTags(job.Definition.EffectiveTarget, roster.GetStatesAt(now)?.Values ?? []);

    private Candidates? ComputeCandidates(DateTimeOffset instant, Func<string, string?> excluded) =>
        roster.GetStatesAt(instant) is { } standing
            ? Candidates.Evaluate(job.Definition.EffectiveTarget, standing, nonExecutors, excluded)
            : null;
}
