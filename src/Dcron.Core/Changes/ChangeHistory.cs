using Dcron.Core.Identity;

namespace Dcron.Core.Changes;

/// <summary>The cluster's recent changes, derived from the applied journal entries. Not thread-safe.</summary>
public sealed class ChangeHistory
{
    public const int MaxChanges = 1000;
    public const int MaxTotalBytes = 32 * 1024 * 1024;
    public const int MaxChangeBytes = MaxTotalBytes / 2;
    public const int MaxPageBytes = 512 * 1024;

    public static readonly TimeSpan MaxAge = TimeSpan.FromDays(7);

    /// <summary>A bulk change or undo whose node has not reported for this long counts as interrupted.</summary>
    public static readonly TimeSpan ProgressReportTimeout = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan ClockTolerance = TimeSpan.FromSeconds(1);

    // Oldest first.
    private readonly List<StoredChange> changes = [];

    public ChangeHistory() { }

    public ChangeHistory(ChangeSnapshot snapshot)
    {
        Term = snapshot.Term;
        changes.AddRange(snapshot.Changes.Select(saved => new StoredChange(saved)));
    }

    /// <summary>The scheduler term of the latest entry.</summary>
    public long Term { get; private set; }

    public int TotalBytes => changes.Sum(change => change.EstimatedSizeBytes);

    public ChangeSnapshot CreateSnapshot() => new(Term, [.. changes.Select(change => change.ToSavedChange())]);

    public void Apply(ChangeEntry entry)
    {
        Term = entry.Term;
        foreach (var update in entry.Updates)
            Apply(update, entry.At);
        if (entry.HasGap)
            changes.ForEach(change => change.MarkAsPrecedingHistoryGap());
        changes.RemoveAll(change => IsExpired(change, entry.At));
        while (changes.Count > MaxChanges)
            EvictFromLargestCaller(_ => 1);
        while (changes.Count > 1 && TotalBytes > MaxTotalBytes)
            EvictFromLargestCaller(change => change.EstimatedSizeBytes);
    }

    public void Redact(JobId job) => changes.ForEach(change => change.Redact(job));

    public ChangeAnswer List(ListChanges asked, DateTimeOffset now) =>
        new([.. GetVisibleChanges(asked.Caller, now).Take(asked.Limit).Select(change => change.Summarize(now))]);

    public ChangeAnswer Find(FindChange asked, DateTimeOffset now)
    {
        var found = GetVisibleChanges(asked.Caller, now)
            .FirstOrDefault(change =>
                asked.Id == FindChange.LatestChangeId
                    ? change.Header.Caller.Subject == asked.Caller.Subject
                        && change.Summarize(now) is { PendingItems: > 0 } or { IsTooLarge: true } or { IsRunning: true }
                    : change.Header.Id == asked.Id
            );
        if (found is null)
            return new ChangeAnswer([]);
        var page = new List<RecordedStep>();
        var bytes = 0;
        var next = asked.WithSteps ? asked.From : found.Steps.Count;
        for (; next < found.Steps.Count; next++)
        {
            if (found.Steps[next] is not { State: StepState.Applied } step)
                continue;
            if ((bytes += step.EstimatedSizeBytes) > MaxPageBytes && page.Count > 0)
                break;
            page.Add(step);
        }

        var nextPage = next < found.Steps.Count ? next : 0;
        return new ChangeAnswer([found.Summarize(now)]) { Steps = [.. page], Next = nextPage };
    }

    private static bool IsExpired(StoredChange change, DateTimeOffset now) => now - change.LastStepAt > MaxAge;

    private IEnumerable<StoredChange> GetVisibleChanges(Caller caller, DateTimeOffset now) =>
        Enumerable
            .Reverse(changes)
            .Where(change => caller.HasAllRightsOf(change.Header.Caller) && !IsExpired(change, now));

    private void Apply(ChangeUpdate update, DateTimeOffset now)
    {
        var header = update.Header;
        var position = changes.FindLastIndex(one => one.Header.Id == update.Header.Id);
        var change =
            position >= 0
                ? changes[position]
                : new StoredChange(new SavedChange(new ChangeSummary(header), [], header.At, now));
        // Only the author may add to a change, because the author's permissions set its visibility.
        var author = change.Header.Caller;
        var hasSameRights = author.HasAllRightsOf(header.Caller) && header.Caller.HasAllRightsOf(author);
        if (author.Subject != header.Caller.Subject || !hasSameRights)
            return;
        change.Apply(update, now);
        if (position >= 0 && update.Steps.IsEmpty && !change.IsEmpty)
            return;
        if (position >= 0)
            changes.RemoveAt(position);
        // Changes are kept in arrival order, which does not depend on the nodes' clocks. Only an update that a failure
        // has delayed is positioned by its timestamp.
        var previous = changes.FindLastIndex(one => one.LastStepAt <= change.LastStepAt + ClockTolerance);
        if (!change.IsEmpty)
            changes.Insert(previous + 1, change);
    }

    // Evict from the caller with the largest share, so that no caller displaces another's undo history. Tokens share
    // their creator's subject, and thus their quota.
    private void EvictFromLargestCaller(Func<StoredChange, int> size)
    {
        var shares = changes.GroupBy(change => change.Header.Caller.Subject);
        var largestFirst = shares.OrderByDescending(share => share.Sum(size));
        changes.Remove(largestFirst.Select(share => share.First()).First(oldest => oldest != changes[^1]));
    }
}
