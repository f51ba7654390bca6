using Dcron.Core.Definitions;

namespace Dcron.Core.Jobs;

/// <summary>A deleted job in the trash, from which it can be restored.</summary>
/// <param name="Pause">The job's own pause, if it had one.</param>
/// <param name="Definitions">Latest first.</param>
public sealed record DeletedJob(
    JobId Name,
    DateTimeOffset DeletedAt,
    Pause? Pause,
    ImmutableArray<EarlierDefinition> Definitions
)
{
    /// <summary>The trash retention of the scheduler that reported the job. Null for an older release, which always
    /// keeps jobs for a week.</summary>
    public TimeSpan? RetentionPeriod { get; init; }

    /// <summary>The job's run statistics, or null if the job never ran.</summary>
    public TrackRecord? RunStatistics { get; init; }

    /// <summary>Earlier deleted jobs with the same name but different labels, latest first. They may belong to another
    /// team.</summary>
    public ImmutableArray<DeletedJob> Predecessors { get; init; } = [];

    /// <summary>When the job is purged. If very many jobs are deleted, the oldest are purged earlier.</summary>
    public DateTimeOffset PurgeAt => DeletedAt + (RetentionPeriod ?? TimeSpan.FromDays(7));

    /// <summary>The storage size, which consists mostly of the job documents.</summary>
    public int EstimatedBytes =>
        200
        + Definitions.Sum(d => d.Document.Length)
        + (RunStatistics?.LastOutcomes.Sum(last => 50 + last.Reason.Length) ?? 0)
        + Predecessors.Sum(job => job.EstimatedBytes);

    /// <summary>This job and its predecessors as separate entries, latest first.</summary>
    public IEnumerable<DeletedJob> FlattenWithPredecessors() => Predecessors.Prepend(this with { Predecessors = [] });

    /// <summary>The labels of its last definition.</summary>
    public HashSet<JobLabel> ReadLabels()
    {
        using var document = JsonDocument.Parse(Definitions[0].Document.AsMemory());
        return document.RootElement.TryGetProperty("labels", out var labels)
            ? [.. labels.EnumerateObject().Select(label => new JobLabel(label.Name, label.Value.ToString()))]
            : [];
    }

    /// <summary>Keeps what identifies the entry, and drops the rest of its definitions.</summary>
    public DeletedJob WithOnlyLabels()
    {
        var labels = JsonElement.Parse(Definitions[0].Document.AsSpan()).TryGetProperty("labels", out var found)
            ? found.GetRawText()
            : "{}";
        return this with
        {
            Definitions =
            [
                Definitions[0] with
                {
                    Document = [.. Encoding.UTF8.GetBytes($$"""{"labels":{{labels}}}""")],
                },
            ],
        };
    }

    public static DeletedJob FromState(JobState job, DateTimeOffset at)
    {
        var ownPause = job.Pause is { Rule: null } ? job.Pause : null;
        var lastDefinition = EarlierDefinition.Create(job.Revision, at, job.Definition);
        var hasNeverRun = job.Last.IsEmpty && job.Counters == Counters.None;
        return new DeletedJob(job.Name, at, ownPause, [lastDefinition, .. job.EarlierDefinitions])
        {
            RunStatistics = hasNeverRun
                ? null
                : new TrackRecord(job.Counters, job.Last, job.Recent) { ConsecutiveFailures = job.ConsecutiveFailures },
        };
    }
}

/// <summary>A job's run statistics, copied from its <see cref="JobState"/>.</summary>
public sealed record TrackRecord(Counters Counters, LastOutcomeList LastOutcomes, RecentOutcomes RecentOutcomes)
{
    public int ConsecutiveFailures { get; init; } = FailureStreak.CountFromOutcomes(LastOutcomes, RecentOutcomes);
}
