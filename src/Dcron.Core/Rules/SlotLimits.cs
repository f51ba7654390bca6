using Dcron.Core.Definitions;

namespace Dcron.Core.Rules;

/// <summary>Cluster-wide concurrency limits on running attempts, for all jobs and per label.</summary>
/// <param name="ClusterLimit">The limit for all jobs, or 0 for none.</param>
/// <param name="LabelLimits">The limit for the jobs with each label.</param>
public sealed record SlotLimits(int ClusterLimit, ImmutableArray<(JobLabel Label, int Max)> LabelLimits)
{
    /// <summary>The name of the limit for all jobs. A label's limit is named <c>name=value</c>.</summary>
    public const string ClusterLimitName = "cluster";

    public static readonly SlotLimits None = new(0, []);

    public IEnumerable<(string Name, int Max)> AllLimits =>
        (ClusterLimit > 0 ? [(ClusterLimitName, ClusterLimit)] : Enumerable.Empty<(string, int)>()).Concat(
            LabelLimits.Select(l => (l.Label.ToString(), l.Max))
        );

    /// <summary>Null if no limit applies to the job.</summary>
    internal int? GetLowestLimit(JobDefinition job)
    {
        var names = GetLimitNames(job);
        return AllLimits.Where(limit => names.Contains(limit.Name)).Min(limit => (int?)limit.Max);
    }

    /// <summary>The names of the limits that apply to a job. Usually empty.</summary>
    public ImmutableArray<string> GetLimitNames(JobDefinition job)
    {
        if ((ClusterLimit == 0 && LabelLimits.IsEmpty) || job.IsLocal)
            return [];
        var names = ImmutableArray.CreateBuilder<string>();
        if (ClusterLimit > 0)
            names.Add(ClusterLimitName);
        foreach (var (label, _) in LabelLimits)
            if (job.Labels.TryGetValue(label.Name, out var value) && value == label.Value)
                names.Add(label.ToString());
        return names.ToImmutable();
    }
}

/// <summary>The slots that one job uses and requests.</summary>
/// <param name="LimitNames">The names of its limits.</param>
/// <param name="UsedSlots">The number of placed, unfinished attempts.</param>
/// <param name="WaitingRequests">The attempts that are waiting only for a slot.</param>
public sealed record JobSlots(
    JobId Job,
    ImmutableArray<string> LimitNames,
    int Priority,
    int UsedSlots,
    ImmutableArray<SlotRequest> WaitingRequests
)
{
    /// <summary>The number of further nodes in rolling runs, which request their slots later.</summary>
    public int LaterRequestCount { get; init; }

    public bool Equals(JobSlots? other) =>
        other is not null
        && Job == other.Job
        && Priority == other.Priority
        && UsedSlots == other.UsedSlots
        && LaterRequestCount == other.LaterRequestCount
        && LimitNames.SequenceEqual(other.LimitNames)
        && WaitingRequests.SequenceEqual(other.WaitingRequests);

    public override int GetHashCode() => HashCode.Combine(Job, UsedSlots, WaitingRequests.Length);
}

/// <param name="StartAt">The attempt's planned start time.</param>
/// <param name="SlotCount">The number of slots needed: more than one if several nodes start together.</param>
public readonly record struct SlotRequest(AttemptId Attempt, DateTimeOffset StartAt, int SlotCount);
