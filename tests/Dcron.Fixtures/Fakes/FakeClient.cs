using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Akka.Persistence.Etcd.Housekeeping;
using Dcron.Actors.Client;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Application.Access;
using Dcron.Core.Calendars;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Health;
using Dcron.Core.History;
using Dcron.Core.Jobs;
using Dcron.Core.Membership;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;

namespace Dcron.Fixtures;

/// <summary>An in-memory cluster that stores jobs, records every command, and can inject failures.</summary>
internal sealed class FakeClient : IDcronClient
{
    public static readonly DateTimeOffset Now = new(2026, 11, 24, 7, 0, 0, TimeSpan.Zero);

    private readonly ConcurrentDictionary<JobId, JobView> jobs = new();

    public FakeClient() => Projection = new FakeProjection(() => jobs.Values.Select(WithDependents));

    public AccessSettings Access { get; init; } = AccessSettings.NoAuthentication;

    public FakeTokens Tokens { get; } = new();

    public FakeChanges Changes => LazyInitializer.EnsureInitialized(ref field, () => new FakeChanges(Tokens.Clock));

    public ConcurrentQueue<JobCommand> Commands { get; } = new();

    /// <summary>If set, calls throw this exception.</summary>
    public Exception? Fault { get; set; }

    /// <summary>If set, job commands return this reply and are not executed.</summary>
    public JobReply? Reply { get; set; }

    /// <summary>The nodes that each reply lists as not having confirmed the change.</summary>
    public IReadOnlyList<string> Unreached { get; set; } = [];

    public ConcurrentDictionary<ExecutionId, ExecutionView> Executions { get; } = new();

    public ImmutableArray<AccountingEntry> Entries { get; set; } = [];

    /// <summary>Longer time ranges are rejected as having too many due times.</summary>
    public TimeSpan MaxAccountingRange { get; set; } = TimeSpan.MaxValue;

    public (DateTimeOffset From, DateTimeOffset To)? LastAccountingRange { get; private set; }

    public ImmutableArray<NodeView> Nodes { get; set; } =
    [
        new(
            "a",
            "127.0.0.1:4053",
            ["api", "executor", "scheduler"],
            ImmutableSortedDictionary<string, string>.Empty.Add("dc", "eu"),
            NodeStatus.Up,
            1,
            2,
            0,
            TimeSpan.FromMilliseconds(-12)
        )
        {
            MaxRunning = 200,
            Version = "0.1.0",
        },
        new(
            "b",
            "127.0.0.1:4054",
            ["scheduler"],
            ImmutableSortedDictionary<string, string>.Empty,
            NodeStatus.Unreachable,
            null,
            null,
            null,
            null
        ),
    ];

    public ConcurrentDictionary<CalendarId, CalendarDefinition> Calendars { get; } = new();

    public ConcurrentQueue<CalendarCommand> CalendarCommands { get; } = new();

    /// <summary>If set, calendar commands return this reply and are not executed.</summary>
    public CalendarReply? CalendarReply { get; set; }

    /// <summary>The read model of the same jobs, as the API uses it.</summary>
    public FakeProjection Projection { get; }

    public CallerContext AnonymousCaller() => new(AccessSettings.NoAuthentication, Tokens.Copy, Tokens.Clock);

    public GuardedClient CreateGuardedClient() => new(this, Projection, Projection, AnonymousCaller());

    public void SetJob(JobView job) => jobs[job.Definition.Name] = job;

    public void RemoveJob(JobId job) => jobs.TryRemove(job, out _);

    /// <summary>Removes all stored data and recorded commands.</summary>
    public void Clear()
    {
        jobs.Clear();
        Commands.Clear();
        CalendarCommands.Clear();
        Executions.Clear();
        ExecutionLookups.Clear();
        Calendars.Clear();
        Pauses.Clear();
        Deleted.Clear();
    }

    /// <summary>Called before a command is executed, to simulate a concurrent change.</summary>
    public Action<JobCommand> BeforeCommand { get; set; } = _ => { };

    /// <summary>Whether the next command is executed but its reply is lost.</summary>
    public bool LosesNextReply { get; set; }

    public Task<JobReply> SendAsync(JobCommand command, CancellationToken cancel)
    {
        Commands.Enqueue(command);
        return RespondAsync(() =>
        {
            BeforeCommand(command);
            JobReply reply;
            lock (Deleted)
                reply = Reply ?? Execute(command);
            if (!LosesNextReply)
                return reply;
            LosesNextReply = false;
            throw new SchedulerUnavailableException("the answer was lost");
        });
    }

    public Task<JobView?> FindJobAsync(JobId job, CancellationToken cancel) =>
        RespondAsync(() => jobs.TryGetValue(job, out var view) ? WithDependents(view) : null);

    public ConcurrentDictionary<JobId, ImmutableArray<EarlierDefinition>> EarlierDefinitions { get; } = new();

    public Task<ImmutableArray<EarlierDefinition>?> ListEarlierDefinitionsAsync(JobId job, CancellationToken cancel) =>
        RespondAsync<ImmutableArray<EarlierDefinition>?>(() =>
            jobs.ContainsKey(job) ? EarlierDefinitions.GetValueOrDefault(job, []) : null
        );

    public Task<Page<JobView>> ListJobsAsync(JobId? after, int limit, CancellationToken cancel) =>
        RespondAsync(() =>
        {
            var rest = jobs
                .Values.Select(WithDependents)
                .OrderBy(j => j.Definition.Name)
                .Where(j => after is null || j.Definition.Name > after.Value)
                .ToList();
            return new Page<JobView>(
                [.. rest.Take(limit)],
                rest.Count > limit ? rest[limit - 1].Definition.Name.Value : null
            );
        });

    public SortedDictionary<JobId, DeletedJob> Deleted { get; } = [];

    public Task<Page<DeletedJob>> ListDeletedJobsAsync(JobId? after, int limit, CancellationToken cancel) =>
        RespondAsync(() =>
        {
            var rest = Deleted.Values.Where(d => after is null || d.Name > after).ToList();
            return new Page<DeletedJob>([.. rest.Take(limit)], rest.Count > limit ? rest[limit - 1].Name.Value : null);
        });

    public Task<DeletedJob?> FindDeletedJobAsync(JobId job, CancellationToken cancel) =>
        RespondAsync(() =>
        {
            lock (Deleted)
                return Deleted.GetValueOrDefault(job);
        });

    public Task<Page<ExecutionView>> ListExecutionsAsync(
        JobId job,
        string? cursor,
        int limit,
        CancellationToken cancel,
        bool summarized = false
    ) =>
        RespondAsync(() =>
        {
            var from = cursor is null ? 0 : int.Parse(cursor);
            var rest = Executions
                .Values.Where(e => e.Id.Job == job)
                .OrderByDescending(e => e.Id.Due)
                .Skip(from)
                .ToList();
            return new Page<ExecutionView>(
                [.. rest.Take(limit)],
                rest.Count > limit ? (from + limit).ToString() : null
            );
        });

    /// <summary>Whether execution lookups hang until they are cancelled.</summary>
    public bool HangsOnExecutionLookup { get; set; }

    public async Task<ExecutionView?> FindExecutionAsync(
        ExecutionId id,
        CancellationToken cancel,
        OutputScope? scope = null
    )
    {
        if (HangsOnExecutionLookup)
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, cancel);
        var found = await RespondAsync(() => Executions.GetValueOrDefault(id));
        ExecutionLookups.Enqueue(id);
        return found;
    }

    public ConcurrentQueue<ExecutionId> ExecutionLookups { get; } = new();

    /// <summary>The last query passed to <see cref="SearchExecutionsAsync"/>.</summary>
    public ExecutionQuery? LastQuery { get; private set; }

    public Task<Page<ExecutionView>> SearchExecutionsAsync(
        ExecutionQuery query,
        string? cursor,
        int limit,
        CancellationToken cancel
    ) =>
        RespondAsync(() =>
        {
            LastQuery = query;
            var from = cursor is null ? 0 : int.Parse(cursor);
            var rest = Executions
                .Values.Where(e =>
                    e.Outcome is { } outcome
                    && (query.Outcomes.IsEmpty || query.Outcomes.Contains(outcome))
                    && (query.Job is not { } job || e.Id.Job == job)
                )
                .OrderByDescending(e => e.Id.Due)
                .Skip(from)
                .ToList();
            return new Page<ExecutionView>(
                [.. rest.Take(limit)],
                rest.Count > limit ? (from + limit).ToString() : null
            );
        });

    public Task<ImmutableArray<JobSummary>?> SummarizeExecutionsAsync(
        DateTimeOffset after,
        DateTimeOffset through,
        CancellationToken cancel
    ) => RespondAsync<ImmutableArray<JobSummary>?>(() => null);

    /// <summary>Fills the chart that <see cref="GetHistoryChartAsync"/> returns. By default, all steps are
    /// empty.</summary>
    public Action<ChartBuilder> FillChart { get; set; } = _ => { };

    public Task<HistoryChart> GetHistoryChartAsync(
        DateTimeOffset from,
        DateTimeOffset to,
        TimeSpan step,
        JobId? job,
        CancellationToken cancel
    ) =>
        RespondAsync(() =>
        {
            var chart = new ChartBuilder(from, to, step);
            FillChart(chart);
            return chart.Build();
        });

    public Task<bool> DeleteHistoryAsync(JobId job, CancellationToken cancel) =>
        RespondAsync(() =>
        {
            if (!jobs.TryGetValue(job, out var view))
                return false;
            SetJob(view with { Counters = Counters.None });
            foreach (var id in Executions.Keys.Where(id => id.Job == job))
                Executions.TryRemove(id, out _);
            return true;
        });

    public Task<OutputDeletionResult?> DeleteOutputAsync(
        JobId job,
        ExecutionId? execution,
        CancellationToken cancel,
        bool redacts = false
    ) =>
        RespondAsync(() =>
        {
            var found = Executions.Values.Where(run => run.Id.Job == job && run.Id == (execution ?? run.Id)).ToList();
            foreach (var run in found)
                Executions[run.Id] = run with
                {
                    Attempts = [.. run.Attempts.Select(one => one with { Output = OutputNotes.DeletedNote })],
                };
            return found.Count > 0 || (execution is null && jobs.ContainsKey(job))
                ? new OutputDeletionResult(found.Count, [])
                : null;
        });

    /// <summary>The output of each attempt. An attempt without an entry has no output.</summary>
    public ConcurrentDictionary<AttemptId, Channel<OutputPart>> Outputs { get; } = new();

    public async IAsyncEnumerable<OutputPart> FollowOutputAsync(
        AttemptId attempt,
        long offset,
        [EnumeratorCancellation] CancellationToken cancel
    )
    {
        if (!Outputs.TryGetValue(attempt, out var output))
            yield break;
        await foreach (var part in output.Reader.ReadAllAsync(cancel))
            if (part.Next > offset)
                yield return part;
    }

    public async IAsyncEnumerable<OutputPart> ReadOutputAsync(
        AttemptId attempt,
        long offset,
        [EnumeratorCancellation] CancellationToken cancel
    )
    {
        await Task.Yield();
        while (Outputs.TryGetValue(attempt, out var output) && output.Reader.TryRead(out var part))
            if (part.Next > offset)
                yield return part;
    }

    public Task<ImmutableArray<AccountingEntry>?> ListDueTimeOutcomesAsync(
        JobId job,
        DateTimeOffset from,
        DateTimeOffset to,
        CancellationToken cancel,
        bool withCandidates = false
    ) =>
        RespondAsync(() =>
        {
            if (to - from > MaxAccountingRange)
                throw new TooManyDueTimesException(job, from, to);
            LastAccountingRange = (from, to);
            return jobs.ContainsKey(job) ? Entries : (ImmutableArray<AccountingEntry>?)null;
        });

    public bool CanRunOnNamedNodes() => true;

    /// <summary>The last question passed to <see cref="ExplainRunsAsync"/>.</summary>
    public WhyQuestion? LastWhyQuestion { get; private set; }

    /// <summary>Creates the result of <see cref="ExplainRunsAsync"/> for a job.</summary>
    public Func<JobView, WhyAnswer> CreateWhyAnswer { get; set; } = job => new WhyAnswer(job, null, [], []);

    public Task<WhyAnswer?> ExplainRunsAsync(JobId job, WhyQuestion question, CancellationToken cancel) =>
        RespondAsync(() =>
        {
            if (question.To - question.From > MaxAccountingRange)
                throw new TooManyDueTimesException(job, question.From!.Value, question.To!.Value);
            LastWhyQuestion = question;
            return jobs.TryGetValue(job, out var view) ? CreateWhyAnswer(view) : null;
        });

    public Task<CalendarReply> SendAsync(CalendarCommand command, CancellationToken cancel)
    {
        CalendarCommands.Enqueue(command);
        return RespondAsync(() => CalendarReply ?? Execute(command));
    }

    public Task<CalendarDefinition?> FindCalendarAsync(CalendarId calendar, CancellationToken cancel) =>
        RespondAsync(() => Calendars.GetValueOrDefault(calendar));

    public Task<ImmutableArray<CalendarSummary>> ListCalendarsAsync(CancellationToken cancel) =>
        RespondAsync(() =>
            Calendars.Values.OrderBy(c => c.Name).Select(CalendarSummary.FromDefinition).ToImmutableArray()
        );

    public BackfillPlan? Plan { get; set; }

    public Task<BackfillPlan?> PlanBackfillAsync(
        JobId job,
        DateTimeOffset from,
        DateTimeOffset to,
        CancellationToken cancel
    ) => RespondAsync(() => jobs.ContainsKey(job) ? Plan : null);

    /// <summary>The health of the etcd store. Null if the node does not use etcd.</summary>
    public EtcdHealth? Store { get; set; }

    /// <summary>The gate that decides which storage format may be written. Null if the node has no scheduler
    /// role.</summary>
    public Dcron.Actors.Upgrades.FormatGate? Formats { get; set; }

    public ImmutableArray<HistoryHealth> Histories { get; set; } = [new(null, null, 0, 0)];

    public Task<ImmutableArray<HistoryHealth>> CheckHistoryHealthAsync(CancellationToken cancel) =>
        Task.FromResult(Histories);

    /// <summary>If set, replaces the default cluster view.</summary>
    public Func<CancellationToken, Task<ClusterView>>? ShowCluster { get; set; }

    public Task<ClusterView> GetClusterStatusAsync(CancellationToken cancel) =>
        ShowCluster?.Invoke(cancel) ?? GetDefaultClusterViewAsync();

    public ImmutableArray<Stall>? Stalls { get; set; }

    public MemberList? MembershipTable { get; set; }

    public int PartitionsDown { get; set; }

    // Like the real client, this method works without a scheduler.
    public async Task<ImmutableArray<NodeView>> ListNodesAsync(CancellationToken cancel)
    {
        await Task.Yield();
        return Nodes;
    }

    /// <summary>One line for each leave or down request.</summary>
    public ConcurrentQueue<string> Departures { get; } = new();

    public HashSet<string> UnresponsiveNodes { get; } = [];

    public Task<ImmutableArray<ObservedMemberStatuses>> GetMembershipViewsAsync(CancellationToken cancel) =>
        Task.FromResult<ImmutableArray<ObservedMemberStatuses>>([
            new("a", ImmutableSortedDictionary<string, string>.Empty.Add("a", "up").Add("b", "unreachable")),
            new("b", null),
        ]);

    public Task<bool> RequestNodeLeaveAsync(string node, bool rejoin, string why, CancellationToken cancel) =>
        RespondAsync(() =>
        {
            if (UnresponsiveNodes.Contains(node))
                return false;
            Departures.Enqueue($"{node} {(rejoin ? "rejoins" : "leaves")}: {why}");
            return true;
        });

    public ImmutableArray<NodeRecord>? NodeRecords { get; set; }

    public Task<RetireAnswer> RetireNodeAsync(string node, string why, CancellationToken cancel) =>
        RespondAsync(() =>
        {
            NodeRecords =
            [
                .. (NodeRecords ?? []).Select(one =>
                    one.Name == node ? NodeRecordRules.Retire(one, why, isLeaving: false, Now) : one
                ),
            ];
            return new RetireAnswer(NodeRecords.Value.FirstOrDefault(one => one.Name == node));
        });

    public static NodeRecord CreateAbsentNode(string name) =>
        new(name, default, $"{name}:4053", [NodeRoles.Executor], ImmutableSortedDictionary<string, string>.Empty)
        {
            State = NodeState.Absent,
            Since = Now.AddHours(-1),
            Reason = "it has crashed",
        };

    public async Task<ImmutableArray<NodeView>> ListMembersAndNodeAsync(string node, CancellationToken cancel) =>
        (await ListNodesAsync(cancel)).RemoveAll(one => one.IsLinked && one.Name != node);

    public Task DownNodesAsync(IReadOnlyCollection<string> nodes, string why, CancellationToken cancel) =>
        RespondAsync(() =>
        {
            Departures.Enqueue($"{string.Join(", ", nodes)} downed: {why}");
            return true;
        });

    public Dictionary<string, NodeAttempts> Attempts { get; } = [];

    public Task<NodeAttempts?> GetNodeAttemptsAsync(string node, CancellationToken cancel) =>
        Task.FromResult(Attempts.GetValueOrDefault(node));

    public Task<DrainAnswer> DrainNodeAsync(DrainNode drain, CancellationToken cancel) =>
        RespondAsync(() =>
        {
            var known = Nodes.First(n => n.Name == drain.Node);
            var next = new Drain(drain.Node, drain.Reason, drain.By, Now);
            Nodes = Nodes.Replace(known, known with { Drain = next });
            return new DrainAnswer(
                known.Drain is null ? JobChange.Created
                    : known.Drain == next ? JobChange.None
                    : JobChange.Updated,
                next
            );
        });

    public Task<StoreAccepted> AcceptStoreAsync(CancellationToken cancel) => RespondAsync(() => new StoreAccepted(""));

    public Task<DrainAnswer> UndrainNodeAsync(string node, CancellationToken cancel) =>
        RespondAsync(() =>
        {
            if (Nodes.FirstOrDefault(n => n.Name == node) is not { Drain: { } drain } known)
                return new DrainAnswer(JobChange.None, null);
            Nodes = Nodes.Replace(known, known with { Drain = null });
            return new DrainAnswer(JobChange.Deleted, drain);
        });

    public QueueShown Queue { get; set; } = new([], []);

    public Task<QueueShown> GetQueueAsync(int limit, CancellationToken cancel) =>
        RespondAsync(() => Queue with { Waiting = [.. Queue.Waiting.Take(limit)] });

    public List<PauseRule> Pauses { get; } = [];

    public Task<PauseAnswer> PauseJobsAsync(SetPause pause, CancellationToken cancel) =>
        RespondAsync(() =>
        {
            var rule = new PauseRule(pause.Label, pause.Reason, pause.By, Now, pause.Until);
            if (!PauseSizeLimit.Allows(new PauseRules(0, [.. Pauses]), rule))
                throw new SchedulerUnavailableException(PauseSizeLimit.RefusalReason);
            var change = Pauses.RemoveAll(p => p.Id == rule.Id) > 0 ? JobChange.Updated : JobChange.Created;
            Pauses.Add(rule);
            return new PauseAnswer(change, rule, [.. Unreached]);
        });

    public Task<PauseAnswer> RemovePauseAsync(string id, CancellationToken cancel) =>
        RespondAsync(() =>
        {
            var rule = Pauses.Find(p => p.Id == id);
            if (rule is null)
                return new PauseAnswer(JobChange.None, null, []);
            Pauses.Remove(rule);
            return new PauseAnswer(JobChange.Deleted, rule, []);
        });

    public Task<ImmutableArray<PauseRule>> ListPausesAsync(CancellationToken cancel) =>
        RespondAsync(() => Pauses.ToImmutableArray());

    private Task<ClusterView> GetDefaultClusterViewAsync() =>
        RespondAsync(() =>
            new ClusterView("a", "127.0.0.1:4053", 7, Now, 8, Nodes)
            {
                PartitionsDown = PartitionsDown,
                Pauses = [.. Pauses],
                Stalls = Stalls,
                Terms = [new(6, "b", Now.AddDays(-1)), new(7, "a", Now)],
                Journals = [new("scheduler", 9, 8, TimeSpan.FromMilliseconds(3)), new("partition-0", 12, 0, null)],
                List = MembershipTable,
                OfflineNodes = NodeRecords?.RemoveAll(node => !node.IsOffline),
            }
        );

    private JobView WithDependents(JobView view) =>
        view with
        {
            Dependents =
            [
                .. jobs
                    .Values.Where(j =>
                        j.Definition.Schedule is AfterSchedule after && after.Jobs.Contains(view.Definition.Name)
                    )
                    .Select(j => j.Definition.Name)
                    .Order(),
            ],
        };

    private async Task<T> RespondAsync<T>(Func<T> answer)
    {
        await Task.Yield();
        return Fault is { } fault ? throw fault : answer();
    }

    private CalendarReply Execute(CalendarCommand command)
    {
        var decision = CalendarRules.Decide(CalendarCatalogue.Create(1, Calendars.Values), command);
        if (decision.CalendarToSave is { } put)
            Calendars[put.Name] = put;
        if (decision.Change == JobChange.Deleted)
            Calendars.TryRemove(command.Calendar, out _);
        return decision.Reply ?? new CalendarReply.Accepted(decision.Change, [.. Unreached]);
    }

    private JobReply Execute(JobCommand command)
    {
        var known = jobs.GetValueOrDefault(command.Job);
        if (command is JobCommand.Kill kill)
            return ExecuteKill(kill);
        var present = known is null ? JobVersion.Absent : JobVersion.FromView(known);
        if (command is JobCommand.Put { Expected: { } expected } && expected != present)
            return new JobReply.Changed(command.Job, present);
        if (command is JobCommand.Delete { Expected: { } seen } && known is not null && seen != present)
            return new JobReply.Changed(command.Job, present);
        if (command is JobCommand.Put put)
            return ExecutePut(put, known);
        if (known is null)
            return new JobReply.NotFound(command.Job);
        switch (command)
        {
            case JobCommand.Delete:
                Deleted[command.Job] = new DeletedJob(
                    command.Job,
                    Now,
                    known.Pause,
                    [EarlierDefinition.Create(known.Revision, Now, known.Definition)]
                );
                RemoveJob(command.Job);
                return new JobReply.Accepted(JobChange.Deleted, known.Revision, Unreached);
            case JobCommand.Pause pause:
                SetJob(
                    known with
                    {
                        Pause = new Pause(Now, pause.Reason) { By = pause.By, Until = pause.Until },
                    }
                );
                return new JobReply.Accepted(JobChange.Updated, known.Revision, Unreached);
            case JobCommand.Resume:
                SetJob(known with { Pause = null });
                return new JobReply.Accepted(JobChange.Updated, known.Revision, Unreached);
            case JobCommand.Backfill fill:
                SetJob(
                    known with
                    {
                        Backfill = new Backfill(
                            fill.Id,
                            fill.From,
                            fill.To,
                            fill.MaxParallel,
                            Now,
                            fill.DueTimes.Length,
                            fill.DueTimes
                        ),
                    }
                );
                return new JobReply.Accepted(JobChange.Updated, known.Revision, []);
            case JobCommand.CancelBackfill when known.Backfill is { } running:
                SetJob(
                    known with
                    {
                        Backfill = running with { Left = [], Cancelled = running.Left.Length, EndedAt = Now },
                    }
                );
                return new JobReply.Accepted(JobChange.Updated, known.Revision, []);
            case JobCommand.CancelBackfill:
                return new JobReply.Refused("no backfill is under way");
            case JobCommand.MarkSucceeded:
                return new JobReply.Accepted(JobChange.Updated, known.Revision, []);
            case JobCommand.Run run:
                var id = new ExecutionId(run.Job, Now, run.Suffix);
                Executions.TryAdd(
                    id,
                    new ExecutionView(id, Trigger.Manual, known.Revision, []) { Outcome = Outcome.Succeeded }
                );
                return new JobReply.RunAccepted(id);
            default:
                throw new ArgumentOutOfRangeException(nameof(command), command, "The fake does not know this command.");
        }
    }

    private JobReply ExecuteKill(JobCommand.Kill kill) =>
        Executions.TryGetValue(kill.Execution, out var open) && open.Outcome is null
            ? new JobReply.KillAccepted(kill.Execution, [.. open.Attempts.Select(a => a.Id.Node)])
            : new JobReply.NotFound(kill.Job);

    private JobReply.Accepted ExecutePut(JobCommand.Put put, JobView? known)
    {
        var definition = put.Definition;
        if (put.Restores is not null)
            Deleted.Remove(put.Job);
        var pause = known?.Pause ?? (put.Paused is { } requested ? requested with { At = Now } : null);
        if (known is not null && known.Definition == definition && known.Pause == pause)
            return new JobReply.Accepted(JobChange.None, known.Revision, []);
        var revision = (known?.Revision ?? 0) + 1;
        var next = definition.NextDue(Now) is { } due ? ImmutableArray.Create(due) : [];
        if (known is not null)
            EarlierDefinitions[definition.Name] = EarlierDefinitions
                .GetValueOrDefault(definition.Name, [])
                .Insert(0, EarlierDefinition.Create(known.Revision, Now, known.Definition));
        SetJob(
            new JobView(
                definition,
                revision,
                known?.CreatedAt ?? Now,
                Now,
                pause,
                Now,
                next,
                known?.OpenExecutions ?? [],
                known?.LastOutcomes ?? []
            )
            {
                Counters = known?.Counters ?? Counters.None,
            }
        );
        return new JobReply.Accepted(known is null ? JobChange.Created : JobChange.Updated, revision, Unreached);
    }
}
