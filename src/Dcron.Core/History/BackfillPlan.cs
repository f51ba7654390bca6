using Dcron.Core.Executions;
using Dcron.Core.Jobs;

namespace Dcron.Core.History;

/// <summary>
/// The due times of a job's current schedule in a past period, classified by whether a backfill would run them.
/// </summary>
/// <param name="MissingDueTimes">The due times to run, oldest first: those skipped (except by a cooldown), and those from
/// before the job or its schedule existed.</param>
/// <param name="ExecutedCount">The number of due times that have an execution.</param>
/// <param name="UnknownCount">The number of due times with a missing or deleted record. They may have run, so a
/// backfill leaves them out.</param>
/// <param name="PendingCount">The number of due times that are in the future or not settled yet.</param>
public sealed record BackfillPlan(
    long JobRevision,
    ImmutableArray<DateTimeOffset> MissingDueTimes,
    int ExecutedCount,
    int UnknownCount,
    int PendingCount
)
{
    /// <summary>Due times from <paramref name="from"/> through <paramref name="to"/>.</summary>
    /// <param name="recorded">The history for the same range.</param>
    /// <exception cref="TooManyDueTimesException">There are more than <see cref="Accounting.MaxEntries"/>.</exception>
    public static BackfillPlan Create(
        JobView job,
        RecordedRange recorded,
        DateTimeOffset from,
        DateTimeOffset to,
        DateTimeOffset now
    )
    {
        var after = from.AddTicks(-1);
        var known = Accounting
            .BuildEntries(job, recorded, after, to, now)
            .Where(entry => entry.Suffix.Length == 0)
            .ToDictionary(entry => entry.Due);
        var ended = job.LastOutcomes.Select(last => last.Execution.Due).ToHashSet();
        var trimmed = recorded.TrimmedThrough ?? DateTimeOffset.MinValue;
        var missing = ImmutableArray.CreateBuilder<DateTimeOffset>();
        var executed = 0;
        var unknown = 0;
        var pending = 0;
        var all = 0;
        foreach (var due in DueTimes.RunnableBetween(job.Definition, after, to))
        {
            if (++all > Accounting.MaxEntries)
                throw new TooManyDueTimesException(job.Definition.Name, from, to);
            var found = known.GetValueOrDefault(due);
            switch (found?.Outcome)
            {
                case DueTimeOutcome.Pending:
                case null when due > now:
                    pending++;
                    break;
                case DueTimeOutcome.Trimmed or DueTimeOutcome.Unknown:
                case null when due <= trimmed:
                    unknown++;
                    break;
                case DueTimeOutcome.Skipped when StoredReason.IsCooldown(found.Reason):
                    break;
                case DueTimeOutcome.Skipped when !found.IsMarkedSucceeded():
                // A due time without a record is not missing if its execution has ended and the record has not been
                // written yet.
                case null when !ended.Contains(due):
                    missing.Add(due);
                    break;
                default:
                    executed++;
                    break;
            }
        }

        return new BackfillPlan(job.Revision, missing.ToImmutable(), executed, unknown, pending);
    }
}
