using Dcron.Core.Definitions;
using Dcron.Core.Jobs;

namespace Dcron.Core.Rules;

/// <summary>Past due times of a per-node crontab line that its node has not reported. The node runs them without the
/// scheduler, so only it knows whether they ran. These texts are never stored.</summary>
public static class UnreportedDueTimes
{
    /// <summary>A shorter reporting gap is normal during a restart or a failover.</summary>
    public static readonly TimeSpan ReportGracePeriod = TimeSpan.FromMinutes(5);

    private const string ReasonPrefix = "not reported yet by node ";

    public static bool IsUnreportedReason(string? text) =>
        text?.StartsWith(ReasonPrefix, StringComparison.Ordinal) == true;

    internal static string FormatReason(JobDefinition mirror) => ReasonPrefix + mirror.Crontab!.Nodes[0];

    /// <summary>The first unreported due time, which may be in the future. Null if there is none, or if the job is not
    /// a per-node crontab line.</summary>
    public static DateTimeOffset? GetFirstUnreportedDueTime(
        JobDefinition job,
        DateTimeOffset cursor,
        DateTimeOffset updatedAt
    ) => job.IsLocal ? job.NextDue(Instants.Later(cursor, updatedAt)) : null;

    internal static string? DescribeOverdueReport(JobView job, DateTimeOffset now) =>
        job is { Pause: null, QuarantineReason: null }
        && GetFirstUnreportedDueTime(job.Definition, job.ScheduleCursor, job.UpdatedAt) is { } due
        && now - due > ReportGracePeriod
            ? $"{FormatReason(job.Definition)}: runs due since {Instants.Format(due)}"
            : null;
}
