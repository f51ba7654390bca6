using System.Runtime.CompilerServices;
using Dcron.Application.Errors;

namespace Dcron.Application.Access;

/// <summary>The client for one <see cref="CallerContext"/>. Every call checks its permission and may throw
/// <see cref="RefusalException"/>. Jobs outside the caller's labels appear not to exist.</summary>
/// <param name="jobs">The jobs that the caller may see.</param>
/// <param name="allJobs">For dry runs only, because the scheduler's rules consider every job.</param>
/// <param name="recorder">If null, commands cannot be undone.</param>
public sealed class GuardedClient(
    [FromKeyedServices(Unguarded.ServiceKey)] IDcronClient unguardedClient,
    [FromKeyedServices(Unguarded.ServiceKey)] IJobProjection allJobs,
    IJobProjection jobs,
    CallerContext access,
    ChangeRecorder? recorder = null
) : IDcronClient
{
    // Page size for label-restricted callers, for whom most items may be filtered out.
    private const int FilteredPageSize = 1000;
    private const int MaxPagesSearched = 20;

    private readonly RecordingSender sender = new(unguardedClient, recorder);
    private SchedulerSimulation? simulation;
    private JobReadModel? dryRunJobs;

    private ChangeGuard Guard => new(this, unguardedClient, jobs, access);

    private Caller CallerWithReadPermission => access.RequirePermission(Right.See);

    /// <summary>Creates a client for one dry run. It changes nothing and writes no audit entries.</summary>
    /// <param name="known">Jobs that need not be read from the scheduler. If null, every job is read.</param>
    public GuardedClient ForDryRun(JobReadModel? known = null) =>
        new(unguardedClient, allJobs, jobs, access.CopyWithoutAuditing())
        {
            simulation = new SchedulerSimulation(unguardedClient, allJobs, access.Now),
            dryRunJobs = known,
        };

    /// <summary>Returns a client whose commands are undone together.</summary>
    public GuardedClient AsOneChange() => WithRecorder(recorder?.AsOneChange());

    /// <param name="other">Null disables recording.</param>
    internal GuardedClient WithRecorder(ChangeRecorder? other) =>
        new(unguardedClient, allJobs, jobs, access, other) { simulation = simulation, dryRunJobs = dryRunJobs };

    // Changes

    /// <summary>Reads a job before a change. If it is outside the caller's labels it is not found, and the attempt is
    /// audited as denied.</summary>
    /// <param name="action">The audit log action, such as <c>job.run</c>.</param>
    public async Task<JobView?> FindJobForChangeAsync(JobId job, string action, CancellationToken cancel)
    {
        var caller = CallerWithReadPermission;
        var found = await FindUnfilteredJobAsync(job, cancel);
        var isOutsideScope = found is null
            ? await Guard.HasOnlyDeletedJobOutsideScopeAsync(caller, job, cancel)
            : !caller.CanAccess(found.Definition);
        if (isOutsideScope)
            Guard.AuditScopeDenial(caller, new Change(action, $"job/{job}"));
        return caller.FilterVisible(found);
    }

    public async Task<JobReply> SendAsync(JobCommand command, CancellationToken cancel)
    {
        var right = RequiredRights.ForCommand(command);
        var change = new Change(GetAuditAction(command), $"job/{command.Job}", command);
        var caller = access.RequirePermission(right, change);
        if (await Guard.CheckCommandAsync(caller, command, change, cancel) is { } reason)
            return new JobReply.Refused(reason);
        var signed = Guard.WithCaller(command, caller);
        var needsJob = caller.IsLimitedToLabels || simulation is not null;
        var present = needsJob ? await FindUnfilteredJobAsync(command.Job, cancel) : null;
        if (await Guard.CheckLabelScopeAsync(signed, present, change, cancel) is { } hidden)
            return hidden;
        return await ApplyOrSimulateAsync(
            right,
            change,
            () => sender.SendAsync(signed, present, cancel),
            dry => dry.SimulateCommandAsync(signed, present, cancel),
            cancel
        );
    }

    public async Task<bool> DeleteHistoryAsync(JobId job, CancellationToken cancel)
    {
        var change = new Change("job.delete-history", $"job/{job}");
        var caller = access.RequirePermission(Right.Edit, change);
        if (!await Guard.MayDeleteHistoryAsync(caller, job, change, cancel))
            return false;
        return await ApplyOrSimulateAsync(Right.Edit, change, DeleteAsync, simulate: null, cancel);

        async Task<bool> DeleteAsync()
        {
            if (access.Caller is not { IsLimitedToLabels: true } by)
                return await unguardedClient.DeleteHistoryAsync(job, cancel);
            if (!await IsOwnAsync(by))
                return false;
            await unguardedClient.DeleteHistoryAsync(job, cancel);
            return true;
        }

        // Whether the job is within the caller's labels. The history has no labels, so the job's partition decides, by
        // accepting or rejecting the counter reset. Also check the trash, because the Dkron API deletes the history
        // right after the job.
        async Task<bool> IsOwnAsync(Caller by) =>
            await unguardedClient.SendAsync(Guard.WithCaller(new JobCommand.ResetCounters(job), by), cancel)
                is JobReply.Accepted
            || (
                await FindDeletedJobAsync(job, cancel) is not null
                && await unguardedClient.FindJobAsync(job, cancel) is null
            );
    }

    public async Task<OutputDeletionResult?> DeleteOutputAsync(
        JobId job,
        ExecutionId? execution,
        CancellationToken cancel,
        bool redacts = false
    )
    {
        var change = new Change(
            redacts ? "job.redact" : "job.delete-output",
            $"job/{job}",
            execution?.ToString() ?? "all executions"
        );
        var caller = access.RequirePermission(Right.Edit, change);
        // Executions of an earlier job with this name may be another team's.
        var isOwn =
            !caller.IsLimitedToLabels
            || (!redacts && execution is { } id && await FindExecutionAsync(id, cancel) is not null);
        if (!isOwn && !await Guard.MayDeleteHistoryAsync(caller, job, change, cancel))
            return null;
        if (caller.IsLimitedToLabels && !await Guard.IsJobOrDeletedJobVisibleAsync(job, cancel))
            return null;
        return await ApplyOrSimulateAsync(Right.Edit, change, DeleteAsync, simulate: null, cancel);

        async Task<OutputDeletionResult?> DeleteAsync()
        {
            try
            {
                return await unguardedClient.DeleteOutputAsync(job, execution, cancel, redacts);
            }
            catch (NotSupportedException e)
            {
                throw new RefusalException(ProblemKind.Refused, e.Message);
            }
        }
    }

    public async Task<PauseAnswer> PauseJobsAsync(SetPause pause, CancellationToken cancel)
    {
        var id = PauseRule.GetId(pause.Label);
        var right = RequiredRights.ForPause(id);
        var change = new Change("pause.set", $"pause/{id}", pause);
        var caller = await Guard.AuthorizePauseAsync(change, id, pause.Label, cancel);
        var signed = pause with
        {
            By = access.WithCallerAsAuthor(new OperatorNote(pause.Reason, pause.By, pause.Until)).Author,
            ByAdministrator = caller.Kind != CallerKind.Anonymous && caller.HasRight(Right.Administer),
        };
        return await ApplyOrSimulateAsync(
            right,
            change,
            () => sender.PauseJobsAsync(signed, cancel),
            dry => dry.SimulatePauseAsync(signed, cancel),
            cancel
        );
    }

    public async Task<PauseAnswer> RemovePauseAsync(string id, CancellationToken cancel)
    {
        var change = new Change("pause.lift", $"pause/{id}");
        await Guard.AuthorizePauseAsync(change, id, label: null, cancel);
        var right = RequiredRights.ForPause(id);
        return await ApplyOrSimulateAsync(
            right,
            change,
            () => sender.RemovePauseAsync(id, cancel),
            SimulateResume,
            cancel
        );
    }

    public Task<CalendarReply> SendAsync(CalendarCommand command, CancellationToken cancel)
    {
        var action = command switch
        {
            CalendarCommand.Delete => "calendar.delete",
            CalendarCommand.Import => "calendar.import",
            _ => "calendar.put",
        };
        var change = new Change(action, $"calendar/{command.Calendar}", command);
        return ApplyOrSimulateAsync(
            Right.EditAll,
            change,
            () => sender.SendAsync(command, cancel),
            dry => dry.SimulateCommandAsync(command, cancel),
            cancel
        );
    }

    public Task<bool> RequestNodeLeaveAsync(string node, bool rejoin, string why, CancellationToken cancel)
    {
        var change = new Change(rejoin ? "node.rejoin" : "node.leave", $"node/{node}", why);
        var leave = () => unguardedClient.RequestNodeLeaveAsync(node, rejoin, why, cancel);
        return ApplyOrSimulateAsync(Right.Administer, change, leave, simulate: null, cancel);
    }

    public Task<RetireAnswer> RetireNodeAsync(string node, string why, CancellationToken cancel)
    {
        var change = new Change("node.retire", $"node/{node}", why);
        var retire = () => unguardedClient.RetireNodeAsync(node, why, cancel);
        return ApplyOrSimulateAsync(Right.Administer, change, retire, simulate: null, cancel);
    }

    public Task DownNodesAsync(IReadOnlyCollection<string> nodes, string why, CancellationToken cancel)
    {
        var change = new Change("node.down", $"node/{string.Join(',', nodes)}", why);
        return ApplyOrSimulateAsync(Right.Administer, change, DownNodesAsync, simulate: null, cancel);

        async Task<bool> DownNodesAsync()
        {
            await unguardedClient.DownNodesAsync(nodes, why, cancel);
            return true;
        }
    }

    public async Task<DrainAnswer> DrainNodeAsync(DrainNode drain, CancellationToken cancel)
    {
        var change = new Change("node.drain", $"node/{drain.Node}", drain);
        access.RequirePermission(Right.Administer, change);
        var signed = drain with { By = access.WithCallerAsAuthor(new OperatorNote(drain.Reason, drain.By)).Author };
        var node = await unguardedClient.GetConnectedNodeAsync(drain.Node, jobs, cancel);
        if (!node.Roles.Contains(NodeRoles.Executor))
            throw new RefusalException(
                ProblemKind.ClusterRefused,
                $"Node '{drain.Node}' cannot be drained because it does not have the executor role."
            );
        var send = () => sender.DrainNodeAsync(signed, node.Drain, cancel);
        return await ApplyOrSimulateAsync(Right.Administer, change, send, SimulateDrain, cancel);
    }

    public Task<DrainAnswer> UndrainNodeAsync(string node, CancellationToken cancel)
    {
        var change = new Change("node.undrain", $"node/{node}");
        return ApplyOrSimulateAsync(
            Right.Administer,
            change,
            () => sender.UndrainNodeAsync(node, cancel),
            SimulateDrain,
            cancel
        );
    }

    public Task<StoreAccepted> AcceptStoreAsync(CancellationToken cancel) =>
        ApplyOrSimulateAsync(
            Right.Administer,
            new Change("store.accept", "cluster"),
            () => unguardedClient.AcceptStoreAsync(cancel),
            simulate: null,
            cancel
        );

    private static string GetAuditAction(JobCommand command) =>
        command switch
        {
            JobCommand.Put { Restores: not null } => "job.restore",
            JobCommand.Put => "job.put",
            JobCommand.Delete => "job.delete",
            JobCommand.Pause => "job.pause",
            JobCommand.Resume => "job.resume",
            JobCommand.Run => "job.run",
            JobCommand.Kill => "job.kill",
            JobCommand.MarkSucceeded => "job.mark-succeeded",
            JobCommand.Backfill => "job.backfill",
            JobCommand.CancelBackfill => "job.cancel-backfill",
            JobCommand.ResetCounters => "job.delete-history",
            JobCommand.ResetClock => "job.reset-clock",
            _ => throw new ArgumentOutOfRangeException(
                nameof(command),
                command.GetType().Name,
                "This command has no name."
            ),
        };

    // A dry run of a pause or a drain always reports success. It does not simulate the scheduler's limit on the total
    // size of label pauses.
    private static Task<PauseAnswer> SimulateResume(SchedulerSimulation _) =>
        Task.FromResult(new PauseAnswer(JobChange.Updated, null, []));

    private static Task<DrainAnswer> SimulateDrain(SchedulerSimulation _) =>
        Task.FromResult(new DrainAnswer(JobChange.Updated, null));

    /// <summary>The last step of a change, and the only one that differs in a dry run.</summary>
    /// <param name="simulate">Null if the change does not support dry runs.</param>
    private Task<T> ApplyOrSimulateAsync<T>(
        Right right,
        Change change,
        Func<Task<T>> act,
        Func<SchedulerSimulation, Task<T>>? simulate,
        CancellationToken cancel
    )
    {
        if (simulation is { } dry)
            act = () =>
                simulate?.Invoke(dry) ?? throw new NotSupportedException($"{change.Action} does not support dry runs.");
        return access.RunAuthorizedChangeAsync(right, change, act, cancel);
    }

    // Reads of jobs, calendars and nodes

    public async Task<JobView?> FindJobAsync(JobId job, CancellationToken cancel) =>
        CallerWithReadPermission.FilterVisible(await FindUnfilteredJobAsync(job, cancel));

    internal async Task<JobView?> FindUnfilteredJobAsync(JobId job, CancellationToken cancel) =>
        dryRunJobs?.Find(job) ?? await unguardedClient.FindJobAsync(job, cancel);

    public async Task<DeletedJob?> FindDeletedJobAsync(JobId job, CancellationToken cancel) =>
        CallerWithReadPermission.FilterVisible(await unguardedClient.FindDeletedJobAsync(job, cancel));

    public async Task<ImmutableArray<EarlierDefinition>?> ListEarlierDefinitionsAsync(
        JobId job,
        CancellationToken cancel
    ) =>
        await IsJobVisibleAsync(job, cancel)
        && await unguardedClient.ListEarlierDefinitionsAsync(job, cancel) is { } earlier
            ? CallerWithReadPermission.FilterVisible(earlier)
            : null;

    public Task<Page<JobView>> ListJobsAsync(JobId? after, int limit, CancellationToken cancel) =>
        ListFilteredAsync(
            unguardedClient.ListJobsAsync,
            Visibility.FilterVisible,
            job => job.Definition.Name,
            after,
            limit,
            cancel
        );

    public Task<Page<DeletedJob>> ListDeletedJobsAsync(JobId? after, int limit, CancellationToken cancel) =>
        ListFilteredAsync(
            unguardedClient.ListDeletedJobsAsync,
            Visibility.FilterVisible,
            job => job.Name,
            after,
            limit,
            cancel
        );

    public async Task<QueueShown> GetQueueAsync(int limit, CancellationToken cancel)
    {
        if (!CallerWithReadPermission.IsLimitedToLabels)
            return await unguardedClient.GetQueueAsync(limit, cancel);
        var queue = await unguardedClient.GetQueueAsync(FilteredPageSize, cancel);
        var visibleJobs = await jobs.GetWithLocalChangesAsync(cancel);
        return queue with
        {
            Waiting = [.. queue.Waiting.Where(one => visibleJobs.IncludesOpenExecution(one.Execution)).Take(limit)],
        };
    }

    public async Task<NodeAttempts?> GetNodeAttemptsAsync(string node, CancellationToken cancel)
    {
        var caller = CallerWithReadPermission;
        var attempts = await unguardedClient.GetNodeAttemptsAsync(node, cancel);
        if (attempts is null || !caller.IsLimitedToLabels)
            return attempts;
        var visibleJobs = jobs.Current;
        return attempts with
        {
            Items = [.. attempts.Items.Where(one => visibleJobs.IncludesOpenExecution(one.Id.Execution))],
        };
    }

    public Task<ImmutableArray<PauseRule>> ListPausesAsync(CancellationToken cancel) =>
        ReadUnfilteredAsync(unguardedClient.ListPausesAsync, cancel);

    public Task<CalendarDefinition?> FindCalendarAsync(CalendarId calendar, CancellationToken cancel) =>
        ReadUnfilteredAsync(stop => unguardedClient.FindCalendarAsync(calendar, stop), cancel);

    public Task<ImmutableArray<CalendarSummary>> ListCalendarsAsync(CancellationToken cancel) =>
        ReadUnfilteredAsync(unguardedClient.ListCalendarsAsync, cancel);

    public async Task<ClusterView> GetClusterStatusAsync(CancellationToken cancel)
    {
        var caller = CallerWithReadPermission;
        var cluster = await unguardedClient.GetClusterStatusAsync(cancel);
        if (!caller.IsLimitedToLabels)
            return cluster;
        cluster = cluster with { Members = caller.FilterVisible(cluster.Members) };
        if (cluster.Stalls is not { IsEmpty: false } stalls)
            return cluster;
        var visibleJobs = jobs.Current;
        var filtered = stalls.Select(stall => stall with { Jobs = stall.Jobs.RemoveAll(IsHidden) });
        return cluster with { Stalls = [.. filtered] };

        bool IsHidden(JobId job) => visibleJobs.Find(job) is null;
    }

    public Task<ImmutableArray<HistoryHealth>> CheckHistoryHealthAsync(CancellationToken cancel) =>
        ReadUnfilteredAsync(unguardedClient.CheckHistoryHealthAsync, cancel);

    public bool CanRunOnNamedNodes()
    {
        access.RequirePermission(Right.See);
        return unguardedClient.CanRunOnNamedNodes();
    }

    public async Task<ImmutableArray<NodeView>> ListNodesAsync(CancellationToken cancel) =>
        CallerWithReadPermission.FilterVisible(await unguardedClient.ListNodesAsync(cancel));

    public async Task<ImmutableArray<NodeView>> ListMembersAndNodeAsync(string node, CancellationToken cancel) =>
        CallerWithReadPermission.FilterVisible(await unguardedClient.ListMembersAndNodeAsync(node, cancel));

    public Task<ImmutableArray<ObservedMemberStatuses>> GetMembershipViewsAsync(CancellationToken cancel) =>
        ReadUnfilteredAsync(unguardedClient.GetMembershipViewsAsync, cancel);

    // For data that needs no filtering, only read permission.
    private async Task<T> ReadUnfilteredAsync<T>(Func<CancellationToken, Task<T>> read, CancellationToken cancel)
    {
        access.RequirePermission(Right.See);
        return await read(cancel);
    }

    private async Task<bool> IsJobVisibleAsync(JobId job, CancellationToken cancel) =>
        !CallerWithReadPermission.IsLimitedToLabels || await FindJobAsync(job, cancel) is not null;

    // Reads until the page is full, because consumers treat an empty page as the end and continue after a page's last
    // name.
    private async Task<Page<T>> ListFilteredAsync<T>(
        Func<JobId?, int, CancellationToken, Task<Page<T>>> list,
        Func<Caller, T?, T?> filter,
        Func<T, JobId> name,
        JobId? after,
        int limit,
        CancellationToken cancel
    )
        where T : class
    {
        var caller = CallerWithReadPermission;
        var found = new List<T>();
        while (true)
        {
            var page = await list(after, caller.IsLimitedToLabels ? FilteredPageSize : limit, cancel);
            found.AddRange(page.Items.Select(one => filter(caller, one)).OfType<T>());
            if (found.Count > limit)
                return new Page<T>([.. found.Take(limit)], name(found[limit - 1]).Value);
            if (page.Next is null || !caller.IsLimitedToLabels)
                return new Page<T>([.. found], page.Next);
            after = name(page.Items[^1]);
        }
    }

    // Reads of executions. The history has no labels, so the job's current definition decides what is visible.

    public async Task<ExecutionView?> FindExecutionAsync(
        ExecutionId id,
        CancellationToken cancel,
        OutputScope? scope = null
    )
    {
        var caller = CallerWithReadPermission;
        var execution = await unguardedClient.FindExecutionAsync(id, cancel, scope);
        return caller.FilterVisible(execution, caller.IsLimitedToLabels ? await FindJobAsync(id.Job, cancel) : null);
    }

    public async Task<Page<ExecutionView>> ListExecutionsAsync(
        JobId job,
        string? cursor,
        int limit,
        CancellationToken cancel,
        bool summarized = false
    )
    {
        var caller = CallerWithReadPermission;
        var page = await unguardedClient.ListExecutionsAsync(job, cursor, limit, cancel, summarized);
        var view = caller.IsLimitedToLabels ? await FindJobAsync(job, cancel) : null;
        if (caller.IsLimitedToLabels && view is null)
            return new Page<ExecutionView>([], null);
        var visible = page.Items.Select(run => caller.FilterVisible(run, view)).OfType<ExecutionView>();
        return page with { Items = [.. visible] };
    }

    public async Task<Page<ExecutionView>> SearchExecutionsAsync(
        ExecutionQuery query,
        string? cursor,
        int limit,
        CancellationToken cancel
    )
    {
        var caller = CallerWithReadPermission;
        var found = new List<ExecutionView>();
        if (query.Job is { } job && !await IsJobVisibleAsync(job, cancel))
            return new Page<ExecutionView>([], null);
        var visibleJobs = caller.IsLimitedToLabels ? await jobs.GetWithLocalChangesAsync(cancel) : null;
        for (var pages = 1; ; pages++)
        {
            var page = await unguardedClient.SearchExecutionsAsync(query, cursor, limit - found.Count, cancel);
            var visible = page.Items.Select(run => caller.FilterVisible(run, visibleJobs?.Find(run.Id.Job)));
            found.AddRange(visible.OfType<ExecutionView>());
            cursor = page.Next;
            if (!caller.IsLimitedToLabels || cursor is null || found.Count >= limit || pages == MaxPagesSearched)
                return new Page<ExecutionView>([.. found], cursor);
        }
    }

    public async Task<HistoryChart> GetHistoryChartAsync(
        DateTimeOffset from,
        DateTimeOffset to,
        TimeSpan step,
        JobId? job,
        CancellationToken cancel
    )
    {
        if (!CallerWithReadPermission.IsLimitedToLabels)
            return await unguardedClient.GetHistoryChartAsync(from, to, step, job, cancel);
        var charts = new ScopedChartReader(unguardedClient, access, from, to, step);
        if (job is not { } name)
            return await charts.ReadCombinedChartAsync(jobs, cancel);
        return await FindJobAsync(name, cancel) is { } view
            ? await charts.ReadJobChartAsync(view, cancel)
            : new ChartBuilder(from, to, step).Build();
    }

    public IAsyncEnumerable<OutputPart> FollowOutputAsync(AttemptId attempt, long offset, CancellationToken cancel) =>
        StreamVisibleOutputAsync(attempt, () => unguardedClient.FollowOutputAsync(attempt, offset, cancel), cancel);

    public IAsyncEnumerable<OutputPart> ReadOutputAsync(AttemptId attempt, long offset, CancellationToken cancel) =>
        StreamVisibleOutputAsync(attempt, () => unguardedClient.ReadOutputAsync(attempt, offset, cancel), cancel);

    public async Task<ImmutableArray<AccountingEntry>?> ListDueTimeOutcomesAsync(
        JobId job,
        DateTimeOffset from,
        DateTimeOffset to,
        CancellationToken cancel,
        bool withCandidates = false
    )
    {
        if (!CallerWithReadPermission.IsLimitedToLabels)
            return await unguardedClient.ListDueTimeOutcomesAsync(job, from, to, cancel, withCandidates);
        return
            await FindJobAsync(job, cancel) is { } view
            && await unguardedClient.ListDueTimeOutcomesAsync(job, from, to, cancel, withCandidates) is { } all
            ? CallerWithReadPermission.FilterVisible(all, view)
            : null;
    }

    public async Task<ImmutableArray<JobSummary>?> SummarizeExecutionsAsync(
        DateTimeOffset after,
        DateTimeOffset through,
        CancellationToken cancel
    )
    {
        if (!CallerWithReadPermission.IsLimitedToLabels)
            return await unguardedClient.SummarizeExecutionsAsync(after, through, cancel);
        if (await unguardedClient.SummarizeExecutionsAsync(after, through, cancel) is not { } all)
            return null;
        var caller = CallerWithReadPermission;
        var visibleJobs = await jobs.GetWithLocalChangesAsync(cancel);
        var visible = all.Select(summary => caller.FilterVisible(summary, visibleJobs.Find(summary.Job)));
        return [.. visible.OfType<JobSummary>()];
    }

    public async Task<WhyAnswer?> ExplainRunsAsync(JobId job, WhyQuestion question, CancellationToken cancel) =>
        await IsJobVisibleAsync(job, cancel)
        && await unguardedClient.ExplainRunsAsync(job, question, cancel) is { } answer
        && CallerWithReadPermission.FilterVisible(answer.Job) is { } view
            ? answer with
            {
                Job = view,
                Entries = CallerWithReadPermission.FilterVisible(answer.Entries, view),
            }
            : null;

    public async Task<BackfillPlan?> PlanBackfillAsync(
        JobId job,
        DateTimeOffset from,
        DateTimeOffset to,
        CancellationToken cancel
    ) => await IsJobVisibleAsync(job, cancel) ? await unguardedClient.PlanBackfillAsync(job, from, to, cancel) : null;

    private async IAsyncEnumerable<OutputPart> StreamVisibleOutputAsync(
        AttemptId attempt,
        Func<IAsyncEnumerable<OutputPart>> read,
        [EnumeratorCancellation] CancellationToken cancel
    )
    {
        var job = CallerWithReadPermission.IsLimitedToLabels ? await FindJobAsync(attempt.Execution.Job, cancel) : null;
        if (
            CallerWithReadPermission.IsLimitedToLabels
            && (job is null || await FindExecutionAsync(attempt.Execution, cancel, new(attempt.Node)) is null)
        )
            yield break;
        await foreach (var part in read().WithCancellation(cancel))
        {
            access.RequirePermission(Right.See);
            if (job is not null && !await IsStillVisibleAsync(job, cancel))
                throw access.RecordDenial(
                    new Change("request", "output"),
                    $"Job '{job.Definition.Name}' is outside the label scope of '{CallerWithReadPermission.Name}'."
                );
            yield return part;
        }
    }

    // Checks the read model first to avoid a scheduler request, but the read model may not have a new job yet. A
    // deleted job stays visible, so that its output can be followed to the end.
    private async Task<bool> IsStillVisibleAsync(JobView job, CancellationToken cancel)
    {
        var name = job.Definition.Name;
        if (jobs.Current.Find(name)?.CreatedAt == job.CreatedAt)
            return true;
        if (await unguardedClient.FindJobAsync(name, cancel) is { } present)
            return CallerWithReadPermission.CanAccess(present.Definition);
        return await unguardedClient.FindDeletedJobAsync(name, cancel) is not { } deleted
            || CallerWithReadPermission.CanAccessRevision(deleted.Definitions[0]);
    }
}
