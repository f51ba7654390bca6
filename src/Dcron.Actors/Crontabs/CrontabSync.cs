using Dcron.Actors.Executor;
using Dcron.Actors.Primitives;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Wire;

namespace Dcron.Actors.Crontabs;

/// <summary>
/// The node's side of the crontab exchange with the scheduler: decides when and what to report. It uses no clock or
/// I/O, and is not thread-safe.
/// </summary>
/// <param name="initialReportNumber">Higher than any report of an earlier planner in this process.</param>
internal sealed class CrontabSync(string host, long initialReportNumber, Random random)
{
    private static readonly TimeSpan ResendTimeout = (2 * CrontabExchange.HistoryTimeout) + TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxResendTimeout = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(500);

    // Short, because a rejected node's new once lines do not run.
    private static readonly TimeSpan MaxRetryDelay = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan HeartbeatInterval = TimeSpan.FromSeconds(30);

    private readonly ResendBackoff unansweredBackoff = new(ResendTimeout, MaxResendTimeout, random);
    private readonly ResendBackoff retryBackoff = new(RetryDelay, MaxRetryDelay, random);
    private long lastReportNumber = initialReportNumber;
    private SchedulerSession? session;
    private PendingReport? reportInFlight;
    private DateTimeOffset lastReportSentAt;
    private bool hasChanges;
    private bool mustSendDeclaration;

    /// <summary>The scheduler has recorded all outbox entries up to and including this one.</summary>
    public long LastAcknowledgedOutboxEntry { get; private set; }

    /// <summary>Whether the scheduler has sent this node its pauses and its list of duplicate lines.</summary>
    public bool HasSynced { get; private set; }

    public ImmutableArray<string> SchedulerReportedProblems { get; private set; } = [];

    /// <summary>When the oldest unacknowledged report was sent, or null if the last one was recorded.</summary>
    public DateTimeOffset? FailingSince { get; private set; }

    public void MarkChanged(bool linesChanged = false)
    {
        hasChanges = true;
        mustSendDeclaration = mustSendDeclaration || linesChanged;
    }

    public bool IsReportDue(SchedulerSession? current, DateTimeOffset now)
    {
        if (current is null)
            return false;
        if (!ReferenceEquals(current, session))
            return true;
        if (reportInFlight is not null)
            return unansweredBackoff.IsDue(now);
        return hasChanges
            ? retryBackoff.IsDue(now)
            : now.HasReachedDeadline(lastReportSentAt + HeartbeatInterval, HeartbeatInterval);
    }

    /// <param name="head">The oldest results, read after the planner's last round was saved.</param>
    /// <param name="isSaved">Whether the planner's state is on disk.</param>
    public CrontabReport CreateReport(
        SchedulerSession current,
        LocalPlanner planner,
        OutboxHead head,
        bool isSaved,
        DateTimeOffset now
    )
    {
        var isNewSession = !ReferenceEquals(current, session);
        var declares = mustSendDeclaration || reportInFlight is { IncludesDeclaration: true } || isNewSession;
        var declaration = declares
            ? new CrontabDeclaration(
                host,
                planner.BuildLineDeclarations(GetOldestUnreportedTime(head.Results, planner))
            )
            {
                Inactive = planner.InactiveLines,
            }
            : null;
        // The declaration and the results together might not fit in a message.
        if (declares && head.Bytes > MessageSize.TargetBatchBytes)
            head = new OutboxHead(LocalResults.None, LastAcknowledgedOutboxEntry, 0, IncludesAllEntries: false);
        if (isNewSession)
            retryBackoff.Clear();
        unansweredBackoff.ScheduleNext(any: reportInFlight is not null && !isNewSession, now);
        session = current;
        reportInFlight = new PendingReport(++lastReportNumber, head.LastEntryNumber, declares);
        lastReportSentAt = now;
        hasChanges = !head.IncludesAllEntries;
        mustSendDeclaration = false;
        FailingSince ??= now;
        var results = head.Results;
        if (head.IncludesAllEntries)
            results = results with { Runs = results.Runs.AddRange(planner.UnfinishedRuns) };
        return new(current.Term, current.ExecutorIncarnation, current.Number, lastReportNumber, planner.Now, results)
        {
            Declaration = declaration,
            IsComplete = head.IncludesAllEntries,
            IsClockSetBack = planner.IsClockSetBack,
            Paused = isSaved ? planner.PausedJobs : [],
        };
    }

    /// <summary>Inspects each message before the planner processes it. Returns false if the planner must ignore the
    /// message.</summary>
    public bool TryAcceptMessage(object message)
    {
        if (message is CrontabOrders orders)
            return TryAcceptSchedulerReply(orders);

        // A user may be waiting for a pause or an edit, which takes effect even while the history is down.
        if (message is Order.SyncCrontabs or WatchedCrontabs)
            retryBackoff.Clear();
        MarkChanged(linesChanged: message is WatchedCrontabs);
        return message is not Order.SyncCrontabs;
    }

    private bool TryAcceptSchedulerReply(CrontabOrders orders)
    {
        if (reportInFlight is not { } flight || flight.Number != orders.Number)
            return false;
        var mustRetry = !orders.IsRecorded || orders.IsProvisional;
        reportInFlight = null;
        SchedulerReportedProblems = orders.Problems;
        if (orders.IsRecorded)
            retryBackoff.Clear();
        if (mustRetry)
        {
            retryBackoff.RecordSend(lastReportSentAt);
            MarkChanged(linesChanged: orders.IsRejected);
        }

        if (orders.IsRecorded)
        {
            LastAcknowledgedOutboxEntry = Math.Max(LastAcknowledgedOutboxEntry, flight.LastOutboxEntry);
            FailingSince = null;
        }
        HasSynced |= orders is { IsRejected: false, IsProvisional: false };
        return !orders.IsRejected;
    }

    private static DateTimeOffset GetOldestUnreportedTime(LocalResults results, LocalPlanner planner) =>
        results
            .Runs.Concat(planner.UnfinishedRuns)
            .Select(run => run.Execution.Id)
            .Concat(results.Records.Select(record => record.Id.Execution))
            .Select(id => id.Due.AddSeconds(-1))
            .Concat(results.Skips.Select(skip => skip.After))
            .Append(planner.Now)
            .Min();

    private sealed record PendingReport(long Number, long LastOutboxEntry, bool IncludesDeclaration);
}
