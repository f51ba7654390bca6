using Akka.Actor;
using Dcron.Actors.Nodes;
using Dcron.Actors.Projection;
using Dcron.Actors.Protocol;
using Dcron.Actors.Upgrades;

namespace Dcron.Actors.Client;

/// <summary>
/// The cluster's <see cref="IDcronClient"/>. It reaches the scheduler through its singleton proxy, and the history
/// through any scheduler node that responds.
/// </summary>
public sealed partial class DcronClient : IDcronClient
{
    /// <summary>Queue positions beyond this limit are not reported.</summary>
    private const int MaxQueued = 1000;

    private static readonly TimeSpan DirectoryTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan HealthTimeout = TimeSpan.FromSeconds(1);

    private readonly IActorRef scheduler;
    private readonly IActorRef directory;
    private readonly IPeers peers;
    private readonly TimeSpan timeout;
    private readonly TimeProvider clock;
    private readonly JobProjection? projection;
    private readonly AttemptOutput output;

    /// <param name="scheduler">The singleton's proxy.</param>
    /// <param name="directory">This node's node directory.</param>
    /// <param name="projection">The read model, which identifies unfinished executions and is refreshed after changes.
    /// Null if this node has none.</param>
    public DcronClient(
        IActorRef scheduler,
        IActorRef directory,
        IPeers peers,
        TimeSpan timeout,
        TimeProvider clock,
        JobProjection? projection = null
    )
    {
        this.scheduler = scheduler;
        this.directory = directory;
        this.peers = peers;
        this.timeout = timeout;
        this.clock = clock;
        this.projection = projection;
        output = new AttemptOutput(peers, FindExecutionAsync, clock);
    }

    private bool HasOlderScheduler => peers.MemberRoles().Any(NodeRoles.IsOlderScheduler);

    public Task<JobReply> SendAsync(JobCommand command, CancellationToken cancel)
    {
        if (WhyCommandNeedsUpgrade(command) is { } reason)
            return Task.FromResult<JobReply>(new JobReply.Refused(reason));
        if (command is JobCommand.Resume { SkipsMissed: true } resume && HasOlderScheduler)
            return ResumeInStepsAsync(resume, cancel);
        return SendChangeAsync<JobReply>(
            command.Caller is { } caller ? new OnBehalf(caller, command) : command,
            cancel
        );
    }

    // Before 0.4.0, a scheduler skips the missed due times only if the job's policy says so. This is needed only during
    // a rolling upgrade.
    private async Task<JobReply> ResumeInStepsAsync(JobCommand.Resume resume, CancellationToken cancel)
    {
        var plain = resume with { SkipsMissed = false };
        if (
            await FindJobAsync(resume.Job, cancel)
            is not { Definition: { Crontab: null, Misfire.Policy: not CatchUp.Skip } job } view
        )
            return await SendAsync(plain, cancel);
        var skipping = new JobCommand.Put(job with { Misfire = job.Misfire with { Policy = CatchUp.Skip } })
        {
            Expected = JobVersion.FromView(view),
        };
        try
        {
            await SendAsync(skipping, cancel);
            return await SendAsync(plain, cancel);
        }
        finally
        {
            if (
                await FindJobAsync(resume.Job, CancellationToken.None) is { } now
                && now.Definition.Equals(skipping.Definition)
            )
                await SendAsync(
                    new JobCommand.Put(job) { Expected = JobVersion.FromView(now) },
                    CancellationToken.None
                );
        }
    }

    private string? WhyCommandNeedsUpgrade(JobCommand command) =>
        command switch
        {
            JobCommand.Put put => WhyFeatureNeedsUpgrade(
                "job",
                put.Job.Value,
                JobFormats.FindFormat3Feature(put.Definition)
            ),
            JobCommand.MarkSucceeded
                when FormatGate.FindBlockingNodes(peers.MemberRoles(), StoreFormat.V3) is { Count: > 0 } holders =>
                FormatGate.ExplainMarkRefusal(holders),
            _ => null,
        };

    // The scheduler checks this too, except in release 0.2.0, which would drop unknown fields and accept the rest.
    private string? WhyFeatureNeedsUpgrade(string kind, string name, string? feature) =>
        feature is not null
        && FormatGate.FindBlockingNodes(peers.MemberRoles(), StoreFormat.V3) is { Count: > 0 } holders
            ? FormatGate.ExplainRefusal(kind, name, feature, holders)
            : null;

    public Task<PauseAnswer> PauseJobsAsync(SetPause pause, CancellationToken cancel) =>
        SendChangeAsync<PauseAnswer>(pause, cancel);

    public Task<PauseAnswer> LiftPauseAsync(string id, CancellationToken cancel) =>
        SendChangeAsync<PauseAnswer>(new LiftPause(id), cancel);

    public async Task<ImmutableArray<PauseRule>> ListPausesAsync(CancellationToken cancel) =>
        (await AskSchedulerAsync<SchedulerShown>(new ShowScheduler(), cancel)).Pauses;

    public Task<QueueShown> ShowQueueAsync(int limit, CancellationToken cancel) =>
        AskSchedulerAsync<QueueShown>(new AskQueue(limit), cancel);

    public async Task<JobView?> FindJobAsync(JobId job, CancellationToken cancel) =>
        BindCalendars(await AskSchedulerAsync<JobFound>(new FindJob(job), cancel));

    private static JobView? BindCalendars(JobFound found) =>
        found.Job is { } view
            ? view with
            {
                Definition = view.Definition.BindCalendars(CalendarCatalogue.Create(0, found.Calendars)),
            }
            : null;

    public async Task<ImmutableArray<EarlierDefinition>?> ListEarlierAsync(JobId job, CancellationToken cancel) =>
        await AskSchedulerAsync<EarlierFound>(new AskEarlier(job), cancel) is { Found: true, Earlier: var earlier }
            ? earlier
            : null;

    public async Task<Page<JobView>> ListJobsAsync(JobId? after, int limit, CancellationToken cancel)
    {
        var listed = await AskSchedulerAsync<JobsListed>(new ListJobs(after, limit), cancel);
        return new Page<JobView>(listed.Items, listed.More ? listed.Items[^1].Definition.Name.Value : null);
    }

    public async Task<Page<DeletedJob>> ListDeletedAsync(JobId? after, int limit, CancellationToken cancel)
    {
        var listed = await AskSchedulerAsync<JobsListed>(new ListJobs(after, limit) { Deleted = true }, cancel);
        return new Page<DeletedJob>(
            listed.Deleted,
            listed.More && !listed.Deleted.IsEmpty ? listed.Deleted[^1].Name.Value : null
        );
    }

    public async Task<DeletedJob?> FindDeletedAsync(JobId job, CancellationToken cancel) =>
        (await AskSchedulerAsync<JobFound>(new FindJob(job) { WithDeleted = true }, cancel)).Deleted;

    public async Task<bool> DeleteHistoryAsync(JobId job, CancellationToken cancel)
    {
        var reply = await SendAsync(new JobCommand.ResetCounters(job), cancel);
        await AskHistoryAsync<HistoryDeleted>(new DeleteHistory(job), cancel);
        if (!HasOlderScheduler)
            await SendChangeAsync<AlertsShown>(new DeleteAlertOutput(job.Value, ""), cancel);
        return reply is not JobReply.NotFound;
    }

    public IAsyncEnumerable<OutputPart> FollowOutputAsync(AttemptId attempt, long offset, CancellationToken cancel) =>
        output.ReadAsync(attempt, offset, follow: true, cancel);

    public IAsyncEnumerable<OutputPart> ReadOutputAsync(AttemptId attempt, long offset, CancellationToken cancel) =>
        output.ReadAsync(attempt, offset, follow: false, cancel);

    public async Task<ImmutableArray<AccountingEntry>?> ListDueTimeOutcomesAsync(
        JobId job,
        DateTimeOffset from,
        DateTimeOffset to,
        CancellationToken cancel
    )
    {
        if (await FindCandidatesAsync(job, cancel) is not var (view, candidates))
            return null;
        return await BuildAccountingAsync(view, candidates, from, to, cancel);
    }

    public async Task<WhyAnswer?> ExplainRunsAsync(JobId job, WhyQuestion question, CancellationToken cancel)
    {
        if (await FindCandidatesAsync(job, cancel) is not var (view, candidates))
            return null;
        var now = clock.Now();
        view = view with { Open = await AddWaitReasonsAsync(view.Open, cancel) };
        var (after, through) = WhyExplainer.GetQueryRange(view, question, now);
        var entries = await BuildAccountingAsync(view, candidates, after, through, cancel);
        var waits = view.Open.SelectMany(o => o.Attempts).Any(a => a.State == AttemptState.Unplaced);
        var queue = waits ? (await ShowQueueAsync(MaxQueued, cancel)).Waiting : [];
        var notNow = WhyExplainer.ExplainBlockers(
            view,
            candidates,
            id => queue.FirstOrDefault(q => q.Execution == id)?.Position,
            now,
            await FindMissingUpstreamJobsAsync(view.Definition, cancel)
        );
        var shown = entries;
        if (question.At is { } at)
            shown = WhyExplainer.FindNearestEntries(entries, at);
        else if (entries.Length > WhyExplainer.DefaultDueTimeCount && question.From is null)
            shown = entries[^WhyExplainer.DefaultDueTimeCount..];
        return new WhyAnswer(view, view.Next.IsEmpty ? null : view.Next[0], notNow, entries)
        {
            At = question.At,
            Entries = shown,
            NothingDue = question.At is { } asked ? WhyExplainer.ExplainNothingDue(view, entries, asked) : [],
        };
    }

    private async Task<ImmutableArray<JobId>> FindMissingUpstreamJobsAsync(JobDefinition job, CancellationToken cancel)
    {
        if (job.Schedule is not AfterSchedule after)
            return [];
        var found = await Task.WhenAll(after.Jobs.Select(parent => FindJobAsync(parent, cancel)));
        return MissingParentRules.Find(job, parent => found.Any(view => view?.Definition.Name == parent));
    }

    private async Task<ImmutableArray<AccountingEntry>> BuildAccountingAsync(
        JobView job,
        CandidateHistory candidates,
        DateTimeOffset from,
        DateTimeOffset to,
        CancellationToken cancel
    )
    {
        var range = (await AskHistoryAsync<RangeRead>(new ReadRange(job.Definition.Name, from, to), cancel)).Range;
        // Read the job again, or executions that started or ended since the first read would be missing from both
        // sources.
        var found = await AskSchedulerAsync<JobFound>(new FindJob(job.Definition.Name) { WithRuns = true }, cancel);
        if (BindCalendars(found) is { } current)
            job = current with { Open = await AddWaitReasonsAsync(current.Open, cancel) };
        return Accounting.BuildEntries(
            job,
            ExecutionFacts.MergeClosedExecutions(range, found.Closed, from, to),
            from,
            to,
            clock.Now(),
            candidates
        );
    }

    private async Task<(JobView Job, CandidateHistory Candidates)?> FindCandidatesAsync(
        JobId job,
        CancellationToken cancel
    )
    {
        var found = await AskSchedulerAsync<JobFound>(new FindJob(job) { WithRoster = true }, cancel);
        if (BindCalendars(found) is not { } view)
            return null;
        var nodes = await ListNodesAsync(cancel);
        return (
            view,
            new CandidateHistory(
                view,
                found.Roster,
                [.. nodes.Where(n => !n.Roles.Contains(NodeRoles.Executor)).Select(n => n.Name)]
            )
        );
    }

    public Task<CalendarReply> SendAsync(CalendarCommand command, CancellationToken cancel) =>
        command is CalendarCommand.Put { Definition: var calendar }
        && WhyFeatureNeedsUpgrade("calendar", calendar.Name.Value, JobFormats.FindFormat3Feature(calendar))
            is { } reason
            ? Task.FromResult<CalendarReply>(new CalendarReply.Refused(reason))
            : SendChangeAsync<CalendarReply>(command, cancel);

    public async Task<CalendarDefinition?> FindCalendarAsync(CalendarId calendar, CancellationToken cancel) =>
        (await AskSchedulerAsync<CalendarFound>(new FindCalendar(calendar), cancel)).Calendar;

    public async Task<ImmutableArray<CalendarSummary>> ListCalendarsAsync(CancellationToken cancel) =>
        (await AskSchedulerAsync<CalendarsListed>(new ListCalendars(), cancel)).Items;

    public async Task<BackfillPlan?> PlanBackfillAsync(
        JobId job,
        DateTimeOffset from,
        DateTimeOffset to,
        CancellationToken cancel
    )
    {
        if (await FindJobAsync(job, cancel) is not { } view)
            return null;
        var range = (await AskHistoryAsync<RangeRead>(new ReadRange(job, from.AddTicks(-1), to), cancel)).Range;
        return BackfillPlan.Create(view, range, from, to, clock.Now());
    }

    public async Task<ClusterView> ShowClusterAsync(CancellationToken cancel)
    {
        var shown = await AskSchedulerAsync<SchedulerShown>(new ShowScheduler(), cancel);
        return new ClusterView(
            shown.Node,
            shown.Address,
            shown.Term,
            shown.Since,
            shown.Partitions,
            await ListNodesAsync(cancel)
        )
        {
            PartitionsDown = shown.PartitionsDown,
            Pauses = shown.Pauses,
            Stalls = shown.Stalls,
            Terms = [.. shown.Terms.Select(t => new TermView(t.Term, t.Node, t.At))],
            Journals = shown.Journals,
            List = shown.Members,
        };
    }

    public async Task<ImmutableArray<NodeView>> ListNodesAsync(CancellationToken cancel)
    {
        // Only scheduler nodes know the executors' load. Without one, fall back to this node's own view.
        foreach (var asked in peers.Directories().Take(1).Append(directory))
        {
            try
            {
                return (await asked.Ask<NodesShown>(new AskNodes(), DirectoryTimeout, cancel)).Nodes;
            }
            catch (AskTimeoutException)
            {
                // Try the next node directory.
            }
        }

        throw new SchedulerUnavailableException("This node's node directory is not responding; check its log.");
    }

    private async Task<T> SendChangeAsync<T>(object command, CancellationToken cancel)
    {
        try
        {
            return await AskSchedulerAsync<T>(command, cancel);
        }
        finally
        {
            projection?.RecordChange();
        }
    }

    private async Task<T> AskSchedulerAsync<T>(object message, CancellationToken cancel)
    {
        try
        {
            var answer = await scheduler.Ask<object>(message, timeout, cancel);
            // A query is refused when its answer is too large for a message.
            return answer is not T && answer is JobReply.Refused refused
                ? throw new SchedulerUnavailableException(refused.Reason)
                : (T)answer;
        }
        catch (AskTimeoutException e)
        {
            throw new SchedulerUnavailableException(
                $"No scheduler responded within {timeout.TotalSeconds:0} s. A failover may be in progress, the journal may be unavailable, or no scheduler "
                    + "node is up. The request may or may not have been applied; it is safe to retry.",
                e
            );
        }
    }

    public async Task<ImmutableArray<HistoryHealth>> CheckHistoryAsync(CancellationToken cancel)
    {
        var answers = await Task.WhenAll(peers.Histories().Select(AskAsync));
        return [.. answers.OfType<HistoryHealth>()];

        async Task<HistoryHealth?> AskAsync(ICanTell history)
        {
            try
            {
                return await history.Ask<HistoryHealth>(AskHistoryHealth.Instance, HealthTimeout, cancel);
            }
            catch (AskTimeoutException)
            {
                return null; // The node is unreachable, or its release does not support this query.
            }
        }
    }

    private async Task<T> AskHistoryAsync<T>(object message, CancellationToken cancel)
    {
        Exception? last = null;
        foreach (var history in peers.Histories())
        {
            try
            {
                var answer = await history.Ask<object>(message, timeout / 2, cancel);
                if (answer is T expected)
                    return expected;
                // Every other node would return the same error.
                if (answer is HistoryFailed { TooMuch: true } much)
                    throw new TooManyDueTimesException(much.Reason);
                last = new SchedulerUnavailableException(
                    answer is HistoryFailed failed ? failed.Reason : $"unexpected response {answer.GetType().Name}"
                );
            }
            catch (AskTimeoutException e)
            {
                last = e;
            }
        }

        throw new SchedulerUnavailableException(
            $"The history did not respond: {last?.Message ?? "no scheduler node is up"}",
            last
        );
    }
}
