using System.Collections.Immutable;
using Dcron.Core.Executions;

namespace Dcron.Core.Jobs;

/// <summary>An execution of a plain crontab line, as the node that planned it reports it.</summary>
/// <param name="StartedAt">Of the attempt that is running; null: none is.</param>
/// <param name="End">Null: it has not ended.</param>
public sealed record LocalRun(OpenExecution Execution, DateTimeOffset? StartedAt, LastOutcome? End)
{
    public JobId Job => Execution.Id.Job;
}

/// <summary>What became of a node's plain crontab lines, oldest first. Delivering it twice changes nothing.</summary>
/// <param name="Records">For the history, with output.</param>
public sealed record LocalResults(ImmutableArray<LocalRun> Runs, ImmutableArray<SkipRecord> Skips, ImmutableArray<AttemptRecord> Records)
{
    public static readonly LocalResults None = new([], [], []);

    public bool IsEmpty => Runs.IsEmpty && Skips.IsEmpty && Records.IsEmpty;

    public static LocalResults Concat(IReadOnlyList<LocalResults> parts) =>
        new([.. parts.SelectMany(part => part.Runs)], [.. parts.SelectMany(part => part.Skips)], [.. parts.SelectMany(part => part.Records)]);
}
