using Dcron.Core.Definitions;

namespace Dcron.Core.Executor;

/// <summary>The attempts of one job that wait for a slot on one executor, oldest first, and the rules that keep them
/// bounded.</summary>
internal sealed class Backlog
{
    /// <summary>The time between two starts from a backlog. No schedule is faster than once a second, so a backlog
    /// always drains.</summary>
    public static readonly TimeSpan PacedStartInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>A shorter wait is an ordinary burst, which starts as fast as slots allow.</summary>
    private static readonly TimeSpan PacingThreshold = TimeSpan.FromSeconds(5);

    private const string TooLateReason = "the job's misfire policy does not run it this late";

    private readonly List<LedgerItem> items = [];

    public int Count => items.Count;

    public LedgerItem First => items[0];

    public void Add(LedgerItem item) => items.Add(item);

    public void Remove(LedgerItem item) => items.Remove(item);

    /// <summary>Removes the oldest attempt so that it can start. Returns true if the next one must wait for
    /// <see cref="PacedStartInterval"/>.</summary>
    public bool DequeueAndCheckPacing(DateTimeOffset now, out LedgerItem item)
    {
        item = items[0];
        items.RemoveAt(0);
        return items.Count > 0 && IsAutomaticFirstAttempt(item) && now - item.Attempt.ReadyAt > PacingThreshold;
    }

    /// <summary>The attempts to skip while the job is blocked. The latest misfire is kept, so that the scheduler can
    /// see how long the job has not started.</summary>
    public List<(LedgerItem Item, string Why)> FindExcessAttemptsToSkip(DateTimeOffset now)
    {
        var misfires = items.Where(item => IsMisfire(item, now)).SkipLast(1);
        var skipped = misfires.Select(item => (item, TooLateReason)).ToList();
        var excess = items.Count(IsAutomaticFirstAttempt) - skipped.Count - MisfirePolicy.MaxCatchUp;
        if (excess <= 0)
            return skipped;
        var oldest = items.Where(IsAutomaticFirstAttempt).Except(skipped.Select(skip => skip.item)).Take(excess);
        var why = $"at most {MisfirePolicy.MaxCatchUp} attempts of a job may wait";
        return [.. skipped, .. oldest.Select(item => (item, why))];
    }

    /// <summary>The attempts to skip when the job gets a slot again, or null if there are none. A job with nothing
    /// running here keeps its latest due time, however late, because it was only queued behind other jobs. Requested
    /// runs and retries are never skipped.</summary>
    public List<(LedgerItem Item, string Why)>? FindMisfires(DateTimeOffset now, bool jobIsRunning)
    {
        if (!IsMisfire(First, now))
            return null;
        var latest = items.FindLast(item => item.Attempt.StartBy is not null);
        List<(LedgerItem, string)> skipped = [];
        foreach (var item in items)
        {
            if (IsMisfire(item, now) && (jobIsRunning || item != latest))
                skipped.Add((item, TooLateReason));
            else if (item != latest && HasNoCatchUpPolicy(item))
                skipped.Add((item, "the job's misfire policy runs only the latest due time"));
        }

        return skipped.Count > 0 ? skipped : null;
    }

    // Time spent waiting because of an overlap policy or a cluster-wide concurrency limit does not count as lateness.
    private static bool IsMisfire(LedgerItem item, DateTimeOffset now) =>
        item.Attempt is { StartBy: { } by } attempt && now - by > attempt.ReadyAt - attempt.StartAt;

    // Under the misfire policies 'skip' and 'latest', a frequent job's start deadline is the misfire threshold. Once
    // the oldest attempt in such a backlog has misfired, all attempts but the latest are skipped, even those within the
    // threshold.
    private static bool HasNoCatchUpPolicy(LedgerItem item) =>
        item.Attempt.StartBy <= item.Attempt.StartAt + MisfirePolicy.MisfireThreshold;

    // Only first attempts of scheduled and dependent runs keep arriving while a job hangs. The scheduler already limits
    // catch-ups, backfills and manual runs.
    private static bool IsAutomaticFirstAttempt(LedgerItem item) =>
        item.Attempt is { Trigger: Trigger.Schedule or Trigger.After, Id.Number: 1 };
}
