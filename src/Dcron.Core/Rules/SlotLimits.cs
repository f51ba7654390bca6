using Dcron.Core.Definitions;

namespace Dcron.Core.Rules;

/// <summary>Cluster-wide concurrency limits on running attempts, for all jobs and per label.</summary>
/// <param name="Cluster">The limit for all jobs, or 0 for none.</param>
/// <param name="Labels">The limit for the jobs with each label.</param>
public sealed record SlotLimits(int Cluster, ImmutableArray<(JobLabel Label, int Max)> Labels)
{
    /// <summary>The name of the limit for all jobs. A label's limit is named <c>name=value</c>.</summary>
    public const string AllJobs = "cluster";

    public static readonly SlotLimits None = new(0, []);

    public IEnumerable<(string Name, int Max)> All =>
        (Cluster > 0 ? [(AllJobs, Cluster)] : Enumerable.Empty<(string, int)>()).Concat(
            Labels.Select(l => (l.Label.ToString(), l.Max))
        );

    /// <summary>The names of the limits that apply to a job. Usually empty.</summary>
    public ImmutableArray<string> GetLimitNames(JobDefinition job)
    {
        if ((Cluster == 0 && Labels.IsEmpty) || job.IsLocal)
            return [];
        var names = ImmutableArray.CreateBuilder<string>();
        if (Cluster > 0)
            names.Add(AllJobs);
        foreach (var (label, _) in Labels)
            if (job.Labels.TryGetValue(label.Name, out var value) && value == label.Value)
                names.Add(label.ToString());
        return names.ToImmutable();
    }
}

/// <summary>The slots that one job uses and requests.</summary>
/// <param name="Limits">The names of its limits.</param>
/// <param name="Taken">The number of placed, unfinished attempts.</param>
/// <param name="Waiting">The attempts that are waiting only for a slot.</param>
public sealed record JobSlots(
    JobId Job,
    ImmutableArray<string> Limits,
    int Priority,
    int Taken,
    ImmutableArray<SlotRequest> Waiting
)
{
    public bool Equals(JobSlots? other) =>
        other is not null
        && Job == other.Job
        && Priority == other.Priority
        && Taken == other.Taken
        && Limits.SequenceEqual(other.Limits)
        && Waiting.SequenceEqual(other.Waiting);

    public override int GetHashCode() => HashCode.Combine(Job, Taken, Waiting.Length);
}

/// <param name="StartAt">The attempt's planned start time.</param>
/// <param name="Weight">The number of slots needed: more than one if it runs on several nodes.</param>
public readonly record struct SlotRequest(AttemptId Attempt, DateTimeOffset StartAt, int Weight);
