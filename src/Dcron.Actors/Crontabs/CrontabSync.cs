using Dcron.Actors.Executor;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Wire;
using Dcron.Core.Crontabs;

namespace Dcron.Actors.Crontabs;

/// <summary>
/// The node's side of the crontab exchange with the scheduler: decides when and what to report. It uses no clock or
/// I/O, and is not thread-safe.
/// </summary>
/// <param name="firstNumber">Higher than any report of an earlier planner in this process.</param>
internal sealed class CrontabSync(string host, long firstNumber)
{
    private static readonly TimeSpan ResendTimeout = (2 * CrontabExchange.Timeout) + TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryAfter = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan Heartbeat = TimeSpan.FromSeconds(30);

    private long number = firstNumber;
    private SchedulerSession? session;
    private PendingReport? inFlight;
    private DateTimeOffset sentAt;
    private TimeSpan wait;
    private bool hasChanges;
    private bool mustDeclare;

    /// <summary>The scheduler has recorded all outbox entries up to and including this one.</summary>
    public long RecordedThrough { get; private set; }

    /// <summary>Whether this node has received its pauses and duplicates from the scheduler.</summary>
    public bool HasSynced { get; private set; }

    public ImmutableArray<string> Problems { get; private set; } = [];

    /// <summary>When the oldest unacknowledged report was sent, or null if the last one was recorded.</summary>
    public DateTimeOffset? FailingSince { get; private set; }

    public void MarkChanged(bool linesChanged = false)
    {
        hasChanges = true;
        mustDeclare = mustDeclare || linesChanged;
    }

    public bool IsDue(SchedulerSession? current, DateTimeOffset now)
    {
        if (current is null)
            return false;
        if (!ReferenceEquals(current, session))
            return true;
        var delay = hasChanges || inFlight is not null ? wait : Heartbeat;
        return now.HasReached(sentAt + delay, Heartbeat);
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
        var declares = mustDeclare || inFlight is { Declares: true } || !ReferenceEquals(current, session);
        var declaration = declares
            ? new CrontabDeclaration(host, planner.Declare(GetOldestUnreportedTime(head.Results, planner)))
            {
                Inactive = planner.Inactive,
            }
            : null;
        // The declaration and the results together might not fit in a message.
        if (declares && head.Bytes > MessageSize.BatchBytes)
            head = new OutboxHead(LocalResults.None, RecordedThrough, 0, IsAll: false);
        session = current;
        inFlight = new PendingReport(++number, head.Through, declares);
        sentAt = now;
        wait = ResendTimeout;
        hasChanges = !head.IsAll;
        mustDeclare = false;
        FailingSince ??= now;
        var results = head.IsAll
            ? head.Results with
            {
                Runs = head.Results.Runs.AddRange(planner.Unfinished),
            }
            : head.Results;
        return new CrontabReport(current.Term, current.Process, current.Number, number, planner.Now, results)
        {
            Declaration = declaration,
            IsComplete = head.IsAll,
            IsClockSetBack = planner.IsClockSetBack,
            Paused = isSaved ? planner.Paused : [],
        };
    }

    /// <summary>
    /// Inspects each message before the planner's round. Returns false if the planner must ignore it.
    /// </summary>
    public bool FilterMessage(object message)
    {
        if (message is CrontabOrders orders)
            return AcceptOrders(orders);
        MarkChanged(linesChanged: message is WatchedCrontabs);
        return message is not Order.SyncCrontabs;
    }

    private bool AcceptOrders(CrontabOrders orders)
    {
        if (inFlight is not { } flight || flight.Number != orders.Number)
            return false;
        var mustRetry = !orders.IsRecorded || orders.IsProvisional;
        inFlight = null;
        Problems = orders.Problems;
        wait = mustRetry ? RetryAfter : TimeSpan.Zero;
        if (mustRetry)
            MarkChanged(linesChanged: orders.IsRejected);
        if (orders.IsRecorded)
        {
            RecordedThrough = Math.Max(RecordedThrough, flight.Through);
            FailingSince = null;
        }
        HasSynced |= orders is { IsRejected: false, IsProvisional: false };
        return !orders.IsRejected;
    }

    private static DateTimeOffset GetOldestUnreportedTime(LocalResults results, LocalPlanner planner) =>
        results
            .Runs.Concat(planner.Unfinished)
            .Select(run => run.Execution.Id)
            .Concat(results.Records.Select(record => record.Id.Execution))
            .Select(id => id.Due.AddSeconds(-1))
            .Concat(results.Skips.Select(skip => skip.After))
            .Append(planner.Now)
            .Min();

    private sealed record PendingReport(long Number, long Through, bool Declares);
}
