namespace Dcron.Actors.Protocol;

/// <summary>A node's on-disk state for its per-node crontab lines. It is flushed before anything starts.</summary>
/// <param name="Cursor">The planner's time, which never goes back. It covers all lines, so even a renamed line cannot
/// repeat a due time.</param>
/// <param name="Boot">The machine's boot ID.</param>
/// <param name="Removed">Removed lines that were paused, in case they return.</param>
internal sealed record LocalState(
    DateTimeOffset Cursor,
    string Boot,
    ImmutableArray<JobState> Jobs,
    ImmutableArray<DuplicateLine> Duplicates,
    ImmutableArray<DeletedJob> Removed
)
{
    /// <summary>Replaces <see cref="Boot"/> when lines may have run since this state was saved.</summary>
    public const string OutdatedBootId = "outdated";

    /// <summary>The <c>once</c> lines with their pauses, so that a paused line stays paused when an edit gives it a new
    /// job name.</summary>
    public ImmutableArray<DeclaredLine> OnceLines { get; init; } = [];

    /// <summary>Accepted manual runs that the scheduler may still ask for. They are kept apart from the jobs, because
    /// a line that is removed and put back is a new job.</summary>
    public ImmutableArray<ExecutionId> ManualRuns { get; init; } = [];
}
