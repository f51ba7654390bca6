using System.Collections.Immutable;
using Dcron.Actors.Protocol;
using Dcron.Core.Calendars;
using Dcron.Core.Executions;
using Dcron.Core.Health;
using Dcron.Core.History;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Rules;

namespace Dcron.Actors.Client;

/// <summary>
/// The one door to the cluster for whatever faces people: HTTP, UI, ops. Every call has a deadline and ends in an answer or a
/// <see cref="SchedulerUnavailableException"/>.
/// </summary>
public interface IDcronClient
{
    Task<JobReply> SendAsync(JobCommand command, CancellationToken cancel);

    /// <summary>Pauses every job that has a label, or all jobs.</summary>
    Task<PauseAnswer> PauseJobsAsync(SetPause pause, CancellationToken cancel);

    /// <summary>Ends the pause of that name.</summary>
    Task<PauseAnswer> LiftPauseAsync(string id, CancellationToken cancel);

    /// <summary>Pauses of a label's jobs and of all, in the order in which they were asked for.</summary>
    Task<ImmutableArray<PauseRule>> ListPausesAsync(CancellationToken cancel);

    /// <summary>The limits, and the first of those who wait for a slot under them.</summary>
    Task<QueueShown> ShowQueueAsync(int limit, CancellationToken cancel);

    /// <summary>The job under the calendars that apply to it; null: there is none of that name.</summary>
    Task<JobView?> FindJobAsync(JobId job, CancellationToken cancel);

    /// <summary>What a job was defined as before, newest first, as far as that is kept; null: there is none of that name.</summary>
    Task<ImmutableArray<EarlierDefinition>?> ListEarlierAsync(JobId job, CancellationToken cancel);

    /// <summary>Deleted jobs that can be brought back, in order of name, each with its last definition alone.</summary>
    Task<Page<DeletedJob>> ListDeletedAsync(JobId? after, int limit, CancellationToken cancel);

    /// <summary>A deleted job with all that was kept of it; null: there is none to bring back.</summary>
    Task<DeletedJob?> FindDeletedAsync(JobId job, CancellationToken cancel);

    /// <summary>Jobs in order of name, those after <paramref name="after"/> (null: from the first).</summary>
    Task<Page<JobView>> ListJobsAsync(JobId? after, int limit, CancellationToken cancel);

    /// <summary>Executions of a job, newest due time first, open ones included, without output.</summary>
    Task<Page<ExecutionView>> ListExecutionsAsync(JobId job, string? cursor, int limit, CancellationToken cancel);

    /// <summary>
    /// Recorded executions of whatever job, newest due time first, without output. A page may be shorter than asked for: only one without a
    /// next is the last.
    /// </summary>
    Task<Page<ExecutionView>> FindExecutionsAsync(ExecutionQuery query, string? cursor, int limit, CancellationToken cancel);

    /// <summary>Executions that are over, counted by due time, of one job or of all (null), in steps of whole seconds.</summary>
    /// <exception cref="ArgumentException">There would be no step, or more than <see cref="HistoryChart.MaxSteps"/>.</exception>
    Task<HistoryChart> ChartAsync(DateTimeOffset from, DateTimeOffset to, TimeSpan step, JobId? job, CancellationToken cancel);

    /// <summary>One execution with its output as far as it is recorded; null: nothing is known of it.</summary>
    Task<ExecutionView?> FindExecutionAsync(ExecutionId id, CancellationToken cancel);

    /// <summary>Deletes everything that is recorded of a job, and counts its successes and failures from nought. False: there is no such job.</summary>
    Task<bool> DeleteHistoryAsync(JobId job, CancellationToken cancel);

    /// <summary>Deletes recorded output, and what alerts have copied from it. Null: neither the job nor anything to delete is known.</summary>
    /// <param name="execution">Null: all of the job's.</param>
    /// <exception cref="NotSupportedException">A scheduler node runs a release that cannot.</exception>
    Task<DeletedOutput?> DeleteOutputAsync(JobId job, ExecutionId? execution, CancellationToken cancel);

    /// <summary>What an attempt writes from a byte on, as it writes it; waits for it to start and ends when it has ended. Read slowly, it leaves out the middle and says so.</summary>
    IAsyncEnumerable<OutputPart> FollowOutputAsync(AttemptId attempt, long offset, CancellationToken cancel);

    /// <summary>What an attempt has written by now from a byte on, whether it still runs or has ended.</summary>
    IAsyncEnumerable<OutputPart> ReadOutputAsync(AttemptId attempt, long offset, CancellationToken cancel);

    /// <summary>What became of each due time of a job after <paramref name="from"/> and through <paramref name="to"/>, oldest first; null: no such job.</summary>
    /// <exception cref="TooManyDueTimesException">There are more due times, or more that is recorded of them, than can be looked at.</exception>
    Task<ImmutableArray<AccountingEntry>?> AccountAsync(JobId job, DateTimeOffset from, DateTimeOffset to, CancellationToken cancel);

    /// <summary>
    /// What the history has of all jobs after one instant and through another, in no particular order. It says nothing of open executions.
    /// Null: no history can answer this now, so jobs have to be read one by one.
    /// </summary>
    Task<ImmutableArray<JobSummary>?> SummarizeAsync(DateTimeOffset after, DateTimeOffset through, CancellationToken cancel);

    /// <summary>Why a job ran at its due times, or did not, and why it would not now; null: no such job.</summary>
    /// <exception cref="TooManyDueTimesException">There are more due times than can be looked at.</exception>
    Task<WhyAnswer?> WhyAsync(JobId job, WhyQuestion question, CancellationToken cancel);

    Task<CalendarReply> SendAsync(CalendarCommand command, CancellationToken cancel);

    /// <summary>Null: there is none of that name.</summary>
    Task<CalendarDefinition?> FindCalendarAsync(CalendarId calendar, CancellationToken cancel);

    /// <summary>All calendars, in order of name.</summary>
    Task<ImmutableArray<CalendarSummary>> ListCalendarsAsync(CancellationToken cancel);

    /// <summary>What a backfill of the due times from <paramref name="from"/> through <paramref name="to"/> would run; null: no such job.</summary>
    /// <exception cref="TooManyDueTimesException">There are more due times than can be looked at.</exception>
    Task<BackfillPlan?> PlanBackfillAsync(JobId job, DateTimeOffset from, DateTimeOffset to, CancellationToken cancel);

    Task<ClusterView> ShowClusterAsync(CancellationToken cancel);

    /// <summary>How the history is with each scheduler-role node that answers soon.</summary>
    Task<ImmutableArray<HistoryHealth>> CheckHistoryAsync(CancellationToken cancel);

    /// <summary>Nodes by name, as the node asked sees them. Answers without a scheduler.</summary>
    Task<ImmutableArray<NodeView>> ListNodesAsync(CancellationToken cancel);

    /// <summary>How each node with role scheduler sees the members.</summary>
    Task<ImmutableArray<MembersSeen>> CompareMembersAsync(CancellationToken cancel);

    /// <summary>Makes a node leave the cluster in order; with <paramref name="rejoin"/> it starts again at once, as the youngest member. False: it does not answer.</summary>
    Task<bool> LeaveAsync(string node, bool rejoin, string why, CancellationToken cancel);

    /// <summary>Lets these nodes count as dead. What they run is lost, and what was planned there moves.</summary>
    Task DownAsync(IReadOnlyCollection<string> nodes, string why, CancellationToken cancel);

    /// <summary>What a node runs, has queued and has armed, as it says itself; null: it has no executor, or does not answer.</summary>
    Task<NodeAttempts?> ShowAttemptsAsync(string node, CancellationToken cancel);

    /// <summary>Takes a node out of work: it finishes what it has begun and gets nothing new, also when it starts again.</summary>
    Task<DrainAnswer> DrainNodeAsync(DrainNode drain, CancellationToken cancel);

    /// <summary>Lets a drained node work again.</summary>
    Task<DrainAnswer> UndrainNodeAsync(string node, CancellationToken cancel);
}
