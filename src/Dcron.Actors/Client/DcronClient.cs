using Dcron.Actors.Nodes;
using Dcron.Actors.Projection;
using Dcron.Actors.Protocol;
using Dcron.Actors.Upgrades;

namespace Dcron.Actors.Client;

/// <summary>
/// The cluster's <see cref="IDcronClient"/>. It reaches the scheduler through its singleton proxy, and the history
/// through any scheduler node that responds.
/// </summary>
/// <param name="scheduler">The singleton's proxy.</param>
/// <param name="nodeDirectory">This node's node directory.</param>
/// <param name="projection">The read model, which identifies unfinished executions and is refreshed after changes.
/// Null if this node has none.</param>
public sealed class DcronClient(
    IActorRef scheduler,
    IActorRef nodeDirectory,
    IPeers peers,
    TimeSpan timeout,
    TimeProvider clock,
    JobProjection? projection = null
) : IDcronClient
{
    /// <summary>Queue positions beyond this limit are not reported.</summary>
    private const int MaxQueuePosition = 1000;

    /// <summary>A node's attempts beyond this limit are counted but not listed.</summary>
    private const int MaxListedAttempts = 1000;

    private static readonly TimeSpan NodeTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan HealthTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan HistoryRecordTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan HistoryPollInterval = TimeSpan.FromMilliseconds(50);

    // A slow summary is worth waiting for, because reading its jobs one by one takes far longer.
    private static readonly TimeSpan ExtraSummaryTime = TimeSpan.FromSeconds(15);

    // This timeout is short, so that lists stay available during a failover.
    private static readonly TimeSpan SchedulerLookupTimeout = TimeSpan.FromSeconds(1);

    private readonly ClusterRequests requests = new(scheduler, peers, timeout);

    private AttemptOutputReader OutputReader =>
        new(peers, (attempt, cancel) => FindExecutionAsync(attempt.Execution, cancel, new(attempt.Node)), clock);

    private bool HasSchedulerBeforeRelease4 => peers.GetMemberRoles().Any(NodeRoles.IsSchedulerBeforeRelease4);

    // Jobs, pauses and calendars

    public Task<JobReply> SendAsync(JobCommand command, CancellationToken cancel)
    {
        if (WhyCommandNeedsUpgrade(command) is { } reason)
            return Task.FromResult<JobReply>(new JobReply.Refused(reason));
        if (command is JobCommand.Resume { SkipsMissed: true } resume && HasSchedulerBeforeRelease4)
            return ResumeOnLegacySchedulerAsync(resume, cancel);
        object message = command.Caller is { } caller ? new OnBehalf(caller, command) : command;
        return SendChangeAsync<JobReply>(message, cancel);
    }

    // Resumes a job without its missed due times on a scheduler older than 0.4.0, which skips them only if the job's
    // misfire policy says so. The policy is therefore changed temporarily. This is needed only during a rolling
    // upgrade.
    private async Task<JobReply> ResumeOnLegacySchedulerAsync(JobCommand.Resume resume, CancellationToken cancel)
    {
        var plain = resume with { SkipsMissed = false };
        var view = await FindJobAsync(resume.Job, cancel);
        if (view is not { Definition: { Crontab: null, Misfire.Policy: not CatchUp.Skip } job })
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
            var now = await FindJobAsync(resume.Job, CancellationToken.None);
            if (now is not null && now.Definition.Equals(skipping.Definition))
            {
                var restore = new JobCommand.Put(job) { Expected = JobVersion.FromView(now) };
                await SendAsync(restore, CancellationToken.None);
            }
        }
    }

    private string? WhyCommandNeedsUpgrade(JobCommand command)
    {
        if (command is JobCommand.Put put)
            return WhyFeatureNeedsUpgrade("job", put.Job.Value, JobFormats.FindRequirement(put.Definition));
        if (
            FormatGate.FindRequiredFormat(command) is { } format
            && FindNodesBlocking(format) is { Count: > 0 } blockingNodes
        )
            return FormatGate.ExplainRefusal(command, blockingNodes);
        return null;
    }

    // Returns why a feature cannot be saved until all nodes are upgraded, or null. The scheduler makes the same check,
    // but one of an earlier release would drop the unknown fields and save the rest.
    private string? WhyFeatureNeedsUpgrade(string kind, string name, FormatRequirement? required) =>
        required is not null && FindNodesBlocking(required.Format) is { Count: > 0 } blockingNodes
            ? FormatGate.ExplainSaveRefusal(kind, name, required, blockingNodes)
            : null;

    public bool CanRunOnNamedNodes() => FindNodesBlocking(StoreFormat.V5).Count == 0;

    private IReadOnlyList<string> FindNodesBlocking(StoreFormat format) =>
        FormatGate.FindBlockingNodes(peers.GetMemberRoles(), format);

    public Task<PauseAnswer> PauseJobsAsync(SetPause pause, CancellationToken cancel) =>
        SendChangeAsync<PauseAnswer>(pause, cancel);

    public Task<PauseAnswer> RemovePauseAsync(string id, CancellationToken cancel) =>
        SendChangeAsync<PauseAnswer>(new LiftPause(id), cancel);

    public async Task<ImmutableArray<PauseRule>> ListPausesAsync(CancellationToken cancel) =>
        (await requests.AskSchedulerAsync<SchedulerShown>(new ShowScheduler(), cancel)).Pauses;

    public Task<QueueShown> GetQueueAsync(int limit, CancellationToken cancel) =>
        requests.AskSchedulerAsync<QueueShown>(new AskQueue(limit), cancel);

    public async Task<JobView?> FindJobAsync(JobId job, CancellationToken cancel) =>
        BindCalendars(await requests.AskSchedulerAsync<JobFound>(new FindJob(job), cancel));

    private static JobView? BindCalendars(JobFound found)
    {
        if (found.Job is not { } view)
            return null;
        return view with { Definition = view.Definition.BindCalendars(CalendarCatalogue.Create(0, found.Calendars)) };
    }

    public async Task<ImmutableArray<EarlierDefinition>?> ListEarlierDefinitionsAsync(
        JobId job,
        CancellationToken cancel
    ) =>
        await requests.AskSchedulerAsync<EarlierFound>(new AskEarlier(job), cancel)
            is { Found: true, Earlier: var earlier }
            ? earlier
            : null;

    public async Task<Page<JobView>> ListJobsAsync(JobId? after, int limit, CancellationToken cancel)
    {
        var listed = await requests.AskSchedulerAsync<JobsListed>(new ListJobs(after, limit), cancel);
        return new Page<JobView>(listed.Items, listed.More ? listed.Items[^1].Definition.Name.Value : null);
    }

    public async Task<Page<DeletedJob>> ListDeletedJobsAsync(JobId? after, int limit, CancellationToken cancel)
    {
        var query = new ListJobs(after, limit) { Deleted = true };
        var listed = await requests.AskSchedulerAsync<JobsListed>(query, cancel);
        var next = listed.More && !listed.Deleted.IsEmpty ? listed.Deleted[^1].Name.Value : null;
        return new Page<DeletedJob>(listed.Deleted, next);
    }

    public async Task<DeletedJob?> FindDeletedJobAsync(JobId job, CancellationToken cancel) =>
        (await requests.AskSchedulerAsync<JobFound>(new FindJob(job) { WithDeleted = true }, cancel)).Deleted;

    public Task<CalendarReply> SendAsync(CalendarCommand command, CancellationToken cancel) =>
        command is CalendarCommand.Put { Definition: var calendar }
        && WhyFeatureNeedsUpgrade("calendar", calendar.Name.Value, JobFormats.FindRequirement(calendar)) is { } reason
            ? Task.FromResult<CalendarReply>(new CalendarReply.Refused(reason))
            : SendChangeAsync<CalendarReply>(command, cancel);

    public async Task<CalendarDefinition?> FindCalendarAsync(CalendarId calendar, CancellationToken cancel) =>
        (await requests.AskSchedulerAsync<CalendarFound>(new FindCalendar(calendar), cancel)).Calendar;

    public async Task<ImmutableArray<CalendarSummary>> ListCalendarsAsync(CancellationToken cancel) =>
        (await requests.AskSchedulerAsync<CalendarsListed>(new ListCalendars(), cancel)).Items;

    // Executions. Queries read the history first, then the scheduler, and merge the two with ExecutionMerger.

    public async Task<ExecutionView?> FindExecutionAsync(
        ExecutionId id,
        CancellationToken cancel,
        OutputScope? scope = null
    )
    {
        var query = new FindExecution(id) { Summarized = scope is not null, Node = scope?.Node ?? "" };
        for (var since = clock.GetTimestamp(); ; )
        {
            var recorded = (await requests.AskHistoryAsync<ExecutionFound>(query, cancel)).Execution;
            var known = await requests.AskSchedulerAsync<OpenFound>(new AskOpen(id), cancel);
            if (known.Execution is { } open)
                return ExecutionMerger.Merge(recorded, (await AddWaitReasonsAsync([open], cancel))[0], closed: null);
            // A client that follows an execution asks for its output as soon as it ends, so wait for the record.
            var closed = known.Closed;
            var awaitsRecord =
                closed is not null && !ExecutionMerger.IsRecorded(recorded, closed) && IsRecordPending(closed);
            if (!awaitsRecord || clock.GetElapsedTime(since) >= HistoryRecordTimeout)
                return ExecutionMerger.Merge(recorded, open: null, closed);
            await Task.Delay(HistoryPollInterval, clock, cancel);
        }
    }

    public async Task<Page<ExecutionView>> ListExecutionsAsync(
        JobId job,
        string? cursor,
        int limit,
        CancellationToken cancel,
        bool summarized = false
    )
    {
        var behind = cursor is null ? (ExecutionCursor?)null : ExecutionCursor.Parse(cursor);
        var after = behind is { } last ? new ExecutionId(job, last.Due, last.Suffix).ToString() : null;
        object query = summarized
            ? new SearchExecutions(new ExecutionQuery { Job = job, Summarized = true }, after, limit)
            : new ListExecutions(job, cursor, limit);
        var recorded = (await requests.AskHistoryAsync<ExecutionsListed>(query, cancel)).Page;
        var found = await FindJobWithRunsAsync(job, cancel);
        return ExecutionMerger.BuildPage(
            recorded,
            found.Job?.OpenExecutions ?? found.Left,
            found.Closed,
            behind,
            limit
        );
    }

    public async Task<OutputDeletionResult?> DeleteOutputAsync(
        JobId job,
        ExecutionId? execution,
        CancellationToken cancel,
        bool redacts = false
    )
    {
        if (HasSchedulerBeforeRelease4)
            throw new NotSupportedException(
                "A scheduler node runs a release that cannot delete output. Upgrade it first."
            );
        if (redacts && FindNodesBlocking(StoreFormat.V5) is [_, ..] blocking)
            throw new NotSupportedException(
                $"Redaction needs release 0.5.0, without allow-rollback, on {NameList.Summarize(blocking)}."
            );
        var found = await FindJobWithRunsAsync(job, cancel);
        var running = (found.Job?.OpenExecutions ?? found.Left)
            .Where(open =>
                open.Attempts.Any(attempt => attempt.StartedAt is not null)
                || (redacts && open.Request.Overrides.ChangesWork)
            )
            .Select(open => open.Id)
            .Where(id => id == (execution ?? id))
            .ToImmutableArray();
        // Look up the latest execution before deleting, because FindExecutionAsync waits for a record that has not
        // reached the history yet.
        var latest = execution
            ?? found.Closed.MaxBy(closed => closed.Attempts.Max(attempt => attempt.Result?.FinishedAt))?.Id;
        var isKnown =
            (latest is { } id && await FindExecutionAsync(id, cancel) is not null)
            || (execution is null && found.Job is not null);

        var count = 0;
        var step = new OutputDeleted(0, Next: null);
        do
        {
            step = await requests.AskHistoryAsync<OutputDeleted>(
                new DeleteOutput(job, execution, step.Next, redacts),
                cancel
            );
            count += step.Executions;
        } while (step.Next is not null);

        // Delete the output from the alerts only after the history, or a new alert would copy it again. Do so even for
        // an unknown job or execution, because an alert can outlive both.
        await SendChangeAsync<AlertsShown>(new DeleteAlertOutput(job.Value, execution?.ToString() ?? ""), cancel);
        isKnown = isKnown || count > 0 || !running.IsEmpty;
        if (!isKnown && execution is null)
            isKnown = await FindDeletedJobAsync(job, cancel) is not null;
        if (redacts)
        {
            await SendChangeAsync<JobReply.Accepted>(new RedactJob(job, InChangeLog: true), cancel);
            await SendChangeAsync<JobReply.Accepted>(new RedactJob(job, InChangeLog: false), cancel);
        }

        return isKnown ? new OutputDeletionResult(count, running) : null;
    }

    public async Task<Page<ExecutionView>> SearchExecutionsAsync(
        ExecutionQuery query,
        string? cursor,
        int limit,
        CancellationToken cancel
    )
    {
        var search = new SearchExecutions(query, cursor, limit);
        var page = (await requests.AskHistoryAsync<ExecutionsListed>(search, cancel)).Page;
        var shown = await Task.WhenAll(
            page.Items.Select(recorded =>
                MayHaveUnrecordedAttempts(recorded)
                    ? ConfirmWithSchedulerAsync(recorded, cancel)
                    : Task.FromResult(ExecutionMerger.Merge(recorded, open: null, closed: null, withOutput: false)!)
            )
        );
        // The search matched recorded attempts, but an execution may be unfinished or have another outcome overall.
        // Drop such executions and refill the page.
        var matching = shown
            .Where(e => query.Outcomes.IsEmpty || (e.Outcome is { } outcome && query.Outcomes.Contains(outcome)))
            .ToImmutableArray();
        if (matching.Length == shown.Length || page.Next is null)
            return new Page<ExecutionView>(matching, page.Next);
        var rest = await SearchExecutionsAsync(query, page.Next, limit - matching.Length, cancel);
        return rest with { Items = matching.AddRange(rest.Items) };
    }

    public async Task<HistoryChart> GetHistoryChartAsync(
        DateTimeOffset from,
        DateTimeOffset to,
        TimeSpan step,
        JobId? job,
        CancellationToken cancel
    )
    {
        // Validates the range locally, before a remote store would reject it.
        var end = new ChartBuilder(from, to, step).End;
        var ask = new ReadChart(from, to, step, job);
        if (projection is not null)
        {
            var model = await projection.GetSyncedWithSchedulerAsync(cancel);
            ask = ask with { Except = model.FindOpenOrUnrecorded(job, from, end, ReadChart.MaxExcludedExecutions) };
        }
        return (await requests.AskHistoryAsync<ChartRead>(ask, cancel)).Chart;
    }

    public async Task<ImmutableArray<JobSummary>?> SummarizeExecutionsAsync(
        DateTimeOffset after,
        DateTimeOffset through,
        CancellationToken cancel
    )
    {
        foreach (var history in peers.GetHistoryActors())
        {
            var health = await TryAskNodeAsync<HistoryHealth>(history, AskHistoryHealth.Instance, cancel);
            if (health is not { Summarizes: true })
                continue;
            try
            {
                ImmutableArray<JobSummary> jobs = [];
                var ask = new ReadSummary(after, through, null);
                while (await history.Ask<object>(ask, timeout + ExtraSummaryTime, cancel) is SummaryRead read)
                {
                    jobs = jobs.AddRange(read.Jobs);
                    if (read.NextCursor is null)
                        return jobs;
                    ask = ask with { Behind = read.NextCursor };
                }
            }
            catch (AskTimeoutException)
            {
                // Do not try the other nodes: they read the same store and would time out too.
                break;
            }
        }

        return null;
    }

    /// <summary>Whether the execution may have attempts that are not recorded yet.</summary>
    private bool MayHaveUnrecordedAttempts(RecordedExecution recorded) =>
        projection?.Current.IsOpenOrUnrecorded(recorded.Id) == true
        || recorded.Attempts.Any(a => clock.Now() - a.Result.FinishedAt <= ExecutionMerger.RecordingGracePeriod);

    private async Task<ExecutionView> ConfirmWithSchedulerAsync(RecordedExecution recorded, CancellationToken cancel)
    {
        try
        {
            var lookup = requests.AskSchedulerAsync<OpenFound>(new AskOpen(recorded.Id), cancel);
            var known = await lookup.WaitAsync(SchedulerLookupTimeout, clock, cancel);
            return ExecutionMerger.Merge(recorded, known.Execution, known.Closed, withOutput: false)!;
        }
        catch (Exception e) when (e is TimeoutException or SchedulerUnavailableException)
        {
            const string Reason = "no scheduler is available to confirm whether it has finished";
            return ExecutionViews.FromRecord(recorded, withOutput: false) with { Outcome = null, Reason = Reason };
        }
    }

    private bool IsRecordPending(ExecutionView closed) =>
        closed.Attempts.Any(a => clock.Now() - a.Result!.FinishedAt < 2 * HistoryRecordTimeout);

    /// <summary>Adds to a job's open executions the reasons, from their nodes, why late attempts have not
    /// started.</summary>
    private async Task<ImmutableArray<ExecutionView>> AddWaitReasonsAsync(
        ImmutableArray<ExecutionView> open,
        CancellationToken cancel
    )
    {
        var now = clock.Now();
        var overdue = open.SelectMany(o => o.Attempts).Where(a => ExecutionViews.IsOverdueToStart(a, now));
        var late = overdue.Select(a => a.Id.Node).ToHashSet();
        if (late.Count == 0)
            return open;
        var nodes = await ListNodesAsync(cancel);
        var query = new AskAttempts(0) { Job = open[0].Id.Job };
        var lateNodes = nodes.Where(n => n.Status == NodeStatus.Up && late.Contains(n.Name));
        var answers = await Task.WhenAll(lateNodes.Select(n => ReadWaitReasonAsync(n.Name)));
        var reasons = answers.Where(a => a.Reason is not null).ToDictionary(a => a.Node, a => a.Reason!);
        return [.. open.Select(o => ExecutionViews.WithWaitReasons(o, nodes, now, reasons))];

        async Task<(string Node, string? Reason)> ReadWaitReasonAsync(string node) =>
            (node, (await TryAskNodeAsync<NodeAttempts>(peers.FindExecutor(node), query, cancel))?.WaitReason);
    }

    public async Task<bool> DeleteHistoryAsync(JobId job, CancellationToken cancel)
    {
        var reply = await SendAsync(new JobCommand.ResetCounters(job), cancel);
        await requests.AskHistoryAsync<HistoryDeleted>(new DeleteHistory(job), cancel);
        if (!HasSchedulerBeforeRelease4)
            await SendChangeAsync<AlertsShown>(new DeleteAlertOutput(job.Value, ""), cancel);
        return reply is not JobReply.NotFound;
    }

    public IAsyncEnumerable<OutputPart> FollowOutputAsync(AttemptId attempt, long offset, CancellationToken cancel) =>
        OutputReader.ReadAsync(attempt, offset, follow: true, cancel);

    public IAsyncEnumerable<OutputPart> ReadOutputAsync(AttemptId attempt, long offset, CancellationToken cancel) =>
        OutputReader.ReadAsync(attempt, offset, follow: false, cancel);

    // Due times

    public async Task<ImmutableArray<AccountingEntry>?> ListDueTimeOutcomesAsync(
        JobId job,
        DateTimeOffset from,
        DateTimeOffset to,
        CancellationToken cancel,
        bool withCandidates = false
    )
    {
        // Candidates cost the list of all nodes, and a pass over it for each change of the group.
        if (!withCandidates)
            return await FindJobAsync(job, cancel) is { } found
                ? await BuildDueTimeOutcomesAsync(found, candidates: null, from, to, cancel)
                : null;
        if (await FindCandidateNodesAsync(job, cancel) is not var (view, candidates))
            return null;
        return await BuildDueTimeOutcomesAsync(view, candidates, from, to, cancel);
    }

    public async Task<WhyAnswer?> ExplainRunsAsync(JobId job, WhyQuestion question, CancellationToken cancel)
    {
        if (await FindCandidateNodesAsync(job, cancel) is not var (view, candidates))
            return null;
        var now = clock.Now();
        view = view with { OpenExecutions = await AddWaitReasonsAsync(view.OpenExecutions, cancel) };
        var (after, through) = WhyExplainer.GetQueryRange(view, question, now);
        var entries = await BuildDueTimeOutcomesAsync(view, candidates, after, through, cancel);
        var isQueued = view.OpenExecutions.SelectMany(o => o.Attempts).Any(a => a.State == AttemptState.Unplaced);
        var queue = isQueued ? (await GetQueueAsync(MaxQueuePosition, cancel)).Waiting : [];
        var blockers = WhyExplainer.ExplainBlockers(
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
        return new WhyAnswer(view, view.NextDueTimes.IsEmpty ? null : view.NextDueTimes[0], blockers, entries)
        {
            RequestedInstant = question.At,
            Entries = shown,
            NothingDueReasons = question.At is { } asked ? WhyExplainer.ExplainNothingDue(view, entries, asked) : [],
        };
    }

    private async Task<ImmutableArray<JobId>> FindMissingUpstreamJobsAsync(JobDefinition job, CancellationToken cancel)
    {
        if (job.Schedule is not AfterSchedule after)
            return [];
        var found = await Task.WhenAll(after.Jobs.Select(parent => FindJobAsync(parent, cancel)));
        return MissingParentRules.FindMissingParents(job, parent => found.Any(view => view?.Definition.Name == parent));
    }

    private async Task<ImmutableArray<AccountingEntry>> BuildDueTimeOutcomesAsync(
        JobView job,
        CandidateHistory? candidates,
        DateTimeOffset from,
        DateTimeOffset to,
        CancellationToken cancel
    )
    {
        var range = await requests.AskHistoryAsync<RangeRead>(
            new ReadRange(job.Definition.Name, from, to) { Summarized = true },
            cancel
        );
        // Read the job again after the history. Otherwise an execution that started or ended since the job was first
        // read could be missing from both the job and the history.
        var found = await FindJobWithRunsAsync(job.Definition.Name, cancel);
        if (BindCalendars(found) is { } current)
            job = current with { OpenExecutions = await AddWaitReasonsAsync(current.OpenExecutions, cancel) };
        var merged = ExecutionMerger.MergeClosedExecutions(range.Range, found.Closed, from, to);
        return Accounting.BuildEntries(job, merged, from, to, clock.Now(), candidates);
    }

    private Task<JobFound> FindJobWithRunsAsync(JobId job, CancellationToken cancel) =>
        requests.AskSchedulerAsync<JobFound>(new FindJob(job) { WithRuns = true }, cancel);

    private async Task<(JobView, CandidateHistory)?> FindCandidateNodesAsync(JobId job, CancellationToken cancel)
    {
        var found = await requests.AskSchedulerAsync<JobFound>(new FindJob(job) { WithRoster = true }, cancel);
        if (BindCalendars(found) is not { } view)
            return null;
        var nodes = await ListNodesAsync(cancel);
        var nonExecutors = nodes.Where(n => !n.Roles.Contains(NodeRoles.Executor)).Select(n => n.Name);
        return (view, new CandidateHistory(view, found.Roster, [.. nonExecutors]));
    }

    public async Task<BackfillPlan?> PlanBackfillAsync(
        JobId job,
        DateTimeOffset from,
        DateTimeOffset to,
        CancellationToken cancel
    )
    {
        if (await FindJobAsync(job, cancel) is not { } view)
            return null;
        var read = await requests.AskHistoryAsync<RangeRead>(
            new ReadRange(job, from.AddTicks(-1), to) { Summarized = true },
            cancel
        );
        return BackfillPlan.Create(view, read.Range, from, to, clock.Now());
    }

    // Nodes

    public async Task<ClusterView> GetClusterStatusAsync(CancellationToken cancel)
    {
        var shown = await requests.AskSchedulerAsync<SchedulerShown>(new ShowScheduler(), cancel);
        var nodes = await ListNodesAsync(cancel);
        return new ClusterView(shown.Node, shown.Address, shown.Term, shown.Since, shown.Partitions, nodes)
        {
            PartitionsDown = shown.PartitionsDown,
            Pauses = shown.Pauses,
            Stalls = shown.Stalls,
            Problems = shown.Problems,
            AwaitsAlertEvaluation = shown.AwaitsAlertEvaluation,
            Terms = [.. shown.Terms.Select(t => new TermView(t.Term, t.Node, t.At))],
            Journals = shown.Journals,
            List = shown.Members,
            OfflineNodes = shown.OfflineNodes,
        };
    }

    public async Task<ImmutableArray<HistoryHealth>> CheckHistoryHealthAsync(CancellationToken cancel)
    {
        // A node does not answer if it is unreachable, or its release does not support this query.
        Task<HistoryHealth?> AskAsync(ICanTell history) =>
            ClusterRequests.TryAskAsync<HistoryHealth>(history, AskHistoryHealth.Instance, HealthTimeout, cancel);
        return [.. (await Task.WhenAll(peers.GetHistoryActors().Select(AskAsync))).OfType<HistoryHealth>()];
    }

    public Task<ImmutableArray<NodeView>> ListNodesAsync(CancellationToken cancel) => AskNodesAsync(new(), cancel);

    public Task<ImmutableArray<NodeView>> ListMembersAndNodeAsync(string node, CancellationToken cancel) =>
        AskNodesAsync(new(node), cancel);

    private async Task<ImmutableArray<NodeView>> AskNodesAsync(AskNodes query, CancellationToken cancel)
    {
        // Only scheduler nodes know the executors' load. Without one, fall back to this node's own view.
        foreach (var recipient in peers.GetNodeDirectories().Take(1).Append(nodeDirectory))
            if (await TryAskNodeAsync<NodesShown>(recipient, query, cancel) is { } shown)
                return shown.Nodes;
        throw new SchedulerUnavailableException("This node's node directory is not responding; check its log.");
    }

    public Task<NodeAttempts?> GetNodeAttemptsAsync(string node, CancellationToken cancel) =>
        TryAskNodeAsync<NodeAttempts>(peers.FindExecutor(node), new AskAttempts(MaxListedAttempts), cancel);

    public Task<DrainAnswer> DrainNodeAsync(DrainNode drain, CancellationToken cancel) =>
        requests.AskSchedulerAsync<DrainAnswer>(drain, cancel);

    // Checks first, because a scheduler of an earlier release would not reply.
    public async Task<StoreAccepted> AcceptStoreAsync(CancellationToken cancel) =>
        (await GetClusterStatusAsync(cancel)).Problems.Any(one =>
            one.Code == FindingCode.StoreRolledBack.Name || one.Code == FindingCode.StoreEmptied.Name
        )
            ? await requests.AskSchedulerAsync<StoreAccepted>(new AcceptStore(), cancel)
            : new("");

    public Task<DrainAnswer> UndrainNodeAsync(string node, CancellationToken cancel) =>
        requests.AskSchedulerAsync<DrainAnswer>(new UndrainNode(node), cancel);

    public async Task<ImmutableArray<ObservedMemberStatuses>> GetMembershipViewsAsync(CancellationToken cancel)
    {
        var schedulers = (await ListNodesAsync(cancel)).Where(n => n.Roles.Contains(NodeRoles.Scheduler));
        return [.. await Task.WhenAll(schedulers.Select(n => ReadMembersAsync(n.Name)))];

        async Task<ObservedMemberStatuses> ReadMembersAsync(string node)
        {
            var shown = await TryAskNodeAsync<NodesShown>(peers.FindNodeDirectory(node), new AskNodes(), cancel);
            var statuses = shown?.Nodes.ToImmutableSortedDictionary(
                n => n.Name,
                n => n.Status.ToWireName(),
                StringComparer.Ordinal
            );
            return new ObservedMemberStatuses(node, statuses);
        }
    }

    public async Task<bool> RequestNodeLeaveAsync(string node, bool rejoin, string why, CancellationToken cancel)
    {
        // The retirement comes first, because the node may be this one or the active scheduler. Leaving also works
        // without a scheduler that keeps node records, and the node is then absent.
        if (
            !rejoin
            && (await ListMembersAndNodeAsync(node, cancel)).Any(one => one.Name == node && one.Status == NodeStatus.Up)
            && await TryAskNodeAsync<SchedulerShown>(scheduler, new ShowScheduler(), cancel)
                is { OfflineNodes: not null }
        )
            await TryAskNodeAsync<RetireAnswer>(scheduler, new RetireNode(node, why, IsLeaving: true), cancel);
        return await TryAskNodeAsync<Departing>(peers.FindNodeDirectory(node), new LeaveCluster(rejoin, why), cancel)
            is not null;
    }

    public Task<RetireAnswer> RetireNodeAsync(string node, string why, CancellationToken cancel) =>
        requests.AskSchedulerAsync<RetireAnswer>(new RetireNode(node, why), cancel);

    public async Task DownNodesAsync(IReadOnlyCollection<string> nodes, string why, CancellationToken cancel)
    {
        var down = new DownNodes(nodes, why);
        await nodeDirectory.Ask<Departing>(down, NodeTimeout, cancel);
        // Notify the scheduler without waiting for a reply: downing must work without a scheduler, and a scheduler of
        // an earlier release ignores this message.
        scheduler.Tell(down, ActorRefs.NoSender);
    }

    private async Task<T> SendChangeAsync<T>(object command, CancellationToken cancel)
    {
        try
        {
            return await requests.AskSchedulerAsync<T>(command, cancel);
        }
        finally
        {
            projection?.RecordLocalChange();
        }
    }

    private static Task<T?> TryAskNodeAsync<T>(ICanTell? recipient, object message, CancellationToken cancel)
        where T : class => ClusterRequests.TryAskAsync<T>(recipient, message, NodeTimeout, cancel);
}
