using System.Collections.Immutable;
using System.Reflection;
using System.Text.Json;
using Dcron.Actors.Client;
using Dcron.Actors.Projection;
using Dcron.Actors.Protocol;
using Dcron.Application.RunReports;
using Dcron.Core.Definitions;
using Dcron.Core.Documents;
using Dcron.Core.Executions;
using Dcron.Core.History;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.RunReports;
using Dcron.Core.Schedules;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Application.Tests.RunReports;

/// <summary>A fake client backed by a history that the test builds. It uses the real accounting rules for due
/// times.</summary>
public class FakeRunHistory : DispatchProxy, IJobProjection, ILogger<RerunQueue>
{
    public static readonly DateTimeOffset Midnight = DateTimeOffset.Parse("2025-10-20T00:00:00Z");
    public static readonly RunReportQuery AllJobsQuery = new(
        new RunReportWindow("Last night", Midnight, Midnight.AddHours(8), ZoneClock.Utc)
    );

    private readonly Dictionary<JobId, JobView> jobs = [];
    private readonly List<RecordedExecution> runs = [];
    private readonly List<SkipRecord> skips = [];

    public IDcronClient Client => (IDcronClient)this;

    public JobReadModel ReadModel => JobReadModel.Create(jobs.Values, 1, complete: true, staleSince: null);

    public List<JobCommand> SentCommands { get; } = [];

    public int AccountingCallCount { get; private set; }

    /// <summary>Set to false to simulate a scheduler of an earlier release, which cannot summarize
    /// executions.</summary>
    public bool SupportsSummaries { get; set; } = true;

    /// <summary>Executions that were trimmed from the history, but that the scheduler still holds without their
    /// output.</summary>
    public HashSet<ExecutionId> JustTrimmed { get; } = [];

    /// <summary>Executions that only the scheduler has, because the history is behind.</summary>
    public HashSet<ExecutionId> NotYetRecorded { get; } = [];

    public DateTimeOffset? TrimmedThrough { get; set; }

    public bool AllowsNamedNodes { get; set; } = true;

    public bool IsUnavailable { get; set; }

    /// <summary>A frozen clock, so the repair queue advances only when a test calls it.</summary>
    public TimeProvider Clock { get; } = new FakeTimeProvider(Midnight.AddDays(1));

    public RerunQueue Queue => field ??= new RerunQueue(this, Clock, this);

    public RerunService Repair => new(Client, Queue, Clock);

    public List<string> LogMessages { get; } = [];

    JobReadModel IJobProjection.Current => ReadModel;

    public static ExecutionId Id(string job, int hour) =>
        ExecutionId.Scheduled(JobId.Parse(job), Midnight.AddHours(hour));

    public static FakeRunHistory New() => (FakeRunHistory)Create<IDcronClient, FakeRunHistory>();

    /// <param name="when">A schedule, or <c>after a b</c>.</param>
    public FakeRunHistory AddJob(
        string name,
        string when = "0 3 * * *",
        string team = "data",
        Pause? pause = null,
        string overlap = "allow",
        bool isHttp = false
    )
    {
        var after = when.Split(' ') is ["after", .. var parents] ? new { jobs = parents } : null;
        var schedule = after is null ? when : null;
        object work = isHttp ? new { kind = "http", url = "https://example.org/" } : new { kind = "noop" };
        var document = new
        {
            schedule,
            after,
            overlap,
            labels = new { team },
            owner = new { name = team },
            work,
        };
        Assert.True(
            JobDocument.TryRead(
                JsonSerializer.SerializeToElement(document),
                JobId.Parse(name),
                out var job,
                out var wrong
            ),
            string.Join(' ', wrong)
        );
        jobs[job.Name] = new JobView(
            job,
            1,
            Midnight.AddDays(-9),
            Midnight.AddDays(-9),
            pause,
            AllJobsQuery.Window.To,
            [],
            [],
            []
        );
        foreach (var parent in (job.Schedule as AfterSchedule)?.Jobs ?? [])
            jobs[parent] = jobs[parent] with { Dependents = jobs[parent].Dependents.Add(job.Name) };
        return this;
    }

    public FakeRunHistory AddRun(
        string name,
        Outcome outcome,
        string output = "",
        int hour = 3,
        string suffix = "",
        string reason = "exit code 1"
    )
    {
        var id = new ExecutionId(JobId.Parse(name), Midnight.AddHours(hour), suffix);
        var at = id.Due.AddHours(suffix.Length);
        var result = new AttemptResult(
            outcome,
            1,
            outcome == Outcome.Succeeded ? "" : reason,
            outcome == Outcome.Skipped ? null : at,
            at.AddSeconds(5)
        );
        runs.Add(
            new(
                id,
                [
                    new(
                        new(id, "n1", 1),
                        suffix == "" ? Trigger.Schedule : Trigger.Backfill,
                        1,
                        result,
                        output,
                        0,
                        HistoryPolicy.Default
                    ),
                ]
            )
        );
        jobs[id.Job] = jobs[id.Job] with
        {
            LastOutcomes =
            [
                new LastOutcome(id, outcome, result.Reason, at),
                .. jobs[id.Job].LastOutcomes.Take(JobState.MaxLastOutcomes - 1),
            ],
        };
        return this;
    }

    /// <summary>Declares a text input with an empty default, and gives the value to all runs of the job so
    /// far.</summary>
    public FakeRunHistory WithInput(string name, string input, string value)
    {
        var id = JobId.Parse(name);
        var declared = new JobInput(input, InputKind.Text) { Default = "" };
        var request = new RunRequest(
            false,
            RunOverrides.None with
            {
                Environment = RunOverrides.None.Environment.Add(declared.Variable, value),
            }
        );
        jobs[id] = jobs[id] with { Definition = jobs[id].Definition with { Inputs = [declared] } };
        for (var i = 0; i < runs.Count; i++)
            if (runs[i].Id.Job == id)
                runs[i] = new(
                    runs[i].Id,
                    [.. runs[i].Attempts.Select(attempt => attempt with { ManualRunRequest = request })]
                );
        return this;
    }

    /// <summary>Records an execution as finished now, replacing any earlier record with the same ID.</summary>
    public FakeRunHistory FinishExecution(
        ExecutionId id,
        Outcome outcome,
        Trigger trigger = Trigger.Backfill,
        string? inPlaceOf = null,
        string reason = ""
    )
    {
        var at = Clock.GetUtcNow();
        var result = new AttemptResult(outcome, 1, reason, at, at);
        var request = RunRequest.None with { InPlaceOf = inPlaceOf };
        runs.RemoveAll(run => run.Id == id);
        runs.Add(
            new(
                id,
                [new(new(id, "n1", 1), trigger, 1, result, "", 0, HistoryPolicy.Default) { ManualRunRequest = request }]
            )
        );
        jobs[id.Job] = jobs[id.Job] with
        {
            LastOutcomes =
            [
                new LastOutcome(id, outcome, reason, at),
                .. jobs[id.Job].LastOutcomes.Take(JobState.MaxLastOutcomes - 1),
            ],
        };
        return this;
    }

    /// <summary>Adds a node to the latest run, whose job then targets all nodes.</summary>
    public FakeRunHistory AddNode(string node, Outcome outcome, string reason, string output = "")
    {
        var first = runs[^1].Attempts[0];
        var added = first with
        {
            Id = first.Id with { Node = node },
            Result = first.Result with { Outcome = outcome, Reason = reason },
            Output = output,
        };
        runs[^1] = runs[^1] with { Attempts = runs[^1].Attempts.Add(added) };
        var job = jobs[runs[^1].Id.Job];
        jobs[job.Definition.Name] = job with
        {
            Definition = job.Definition with { Target = job.Definition.Target with { Nodes = null } },
            LastOutcomes = [],
        };
        return this;
    }

    /// <summary>Keeps the latest run open for one more node.</summary>
    public FakeRunHistory AddUnfinishedNode(string node, AttemptState state)
    {
        var run = ExecutionViews.FromRecord(runs[^1], withOutput: false);
        var added = new AttemptView(new(run.Id, node, 1), state, run.Id.Due, null, null)
        {
            Reason = state == AttemptState.Unplaced ? StoredReason.FormatAwaited(node) : "",
        };
        jobs[run.Id.Job] = jobs[run.Id.Job] with
        {
            OpenExecutions = [new(run.Id, run.Trigger, 1, run.Attempts.Add(added))],
        };
        return this;
    }

    /// <summary>Deletes the job and creates it again. Its runs stay in the history.</summary>
    public FakeRunHistory RecreateJob(string name, int hour)
    {
        var (id, at) = (JobId.Parse(name), Midnight.AddHours(hour));
        jobs[id] = jobs[id] with { CreatedAt = at, UpdatedAt = at, LastOutcomes = [] };
        return this;
    }

    public FakeRunHistory PauseJob(string name)
    {
        jobs[JobId.Parse(name)] = jobs[JobId.Parse(name)] with { Pause = new Pause(Clock.GetUtcNow(), "") };
        return this;
    }

    public FakeRunHistory AddUpstreamFailureSkip(string name, string by, int hour = 3) =>
        AddRun(
            name,
            Outcome.Skipped,
            hour: hour,
            reason: $"after: {Cause.FromUpstreamOutcome(JobId.Parse(by), Outcome.Failed).Text}, so '{name}' did not run"
        );

    public FakeRunHistory SkipAllDueTimes(string name, string reason)
    {
        var job = jobs[JobId.Parse(name)].Definition;
        skips.Add(
            new SkipRecord(
                job.Name,
                AllJobsQuery.Window.SecondBeforeStart,
                AllJobsQuery.Window.To,
                reason,
                job.Schedule.Text,
                job.Schedule.TimeZone,
                Midnight
            )
        );
        return this;
    }

    public Task<RunReport> ReadAsync(RunReportQuery? question = null, int timeoutSeconds = 600) =>
        new RunReportReader(Client, null, TimeProvider.System)
        {
            DueTimeCountTimeout = TimeSpan.FromSeconds(timeoutSeconds),
        }.ReadAsync(question ?? AllJobsQuery, ReadModel, default);

    Task<JobReadModel> IJobProjection.GetWithLocalChangesAsync(CancellationToken cancel) => Task.FromResult(ReadModel);

    Task<JobReadModel> IJobProjection.GetSyncedWithSchedulerAsync(CancellationToken cancel) =>
        Task.FromResult(ReadModel);

    Task<JobReadModel> IJobProjection.WaitForNewerAsync(JobReadModel seen, CancellationToken cancel) =>
        throw new NotSupportedException();

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => true;

    void ILogger.Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter
    ) => LogMessages.Add(formatter(state, exception));

    private ImmutableArray<JobSummary> Summarize(SummaryBuilder summary)
    {
        foreach (
            var same in runs.Where(run => run.Id.Due > summary.StartExclusive && run.Id.Due <= summary.EndInclusive)
                .Where(run => !NotYetRecorded.Contains(run.Id))
                .GroupBy(run => (run.Id.Job, run.Id.Due))
        )
        {
            if (same.ToList() is [{ Id.Suffix: "", Attempts: [{ Result.Outcome: Outcome.Succeeded }] }])
                summary.RecordSuccess(same.Key.Job.Value, same.Key.Due.ToUnixTimeSeconds());
            else
                foreach (var run in same)
                    summary.Add(run);
        }

        skips.ForEach(summary.Add);
        return summary.Build();
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        if (IsUnavailable)
            throw new SchedulerUnavailableException("No scheduler answers.");
        switch (targetMethod!.Name, args)
        {
            case (
                nameof(IDcronClient.ListDueTimeOutcomesAsync),
                [JobId job, DateTimeOffset from, DateTimeOffset to, ..]
            ):
                AccountingCallCount++;
                var range = new RecordedRange(
                    [.. runs.Where(run => run.Id.Job == job)],
                    [.. skips.Where(skip => skip.Job == job)],
                    TrimmedThrough
                );
                return Task.FromResult<ImmutableArray<AccountingEntry>?>(
                    Accounting.BuildEntries(jobs[job], range, from, to, Midnight.AddDays(1))
                );
            case (nameof(IDcronClient.SummarizeExecutionsAsync), [DateTimeOffset after, DateTimeOffset through, _]):
                return Task.FromResult<ImmutableArray<JobSummary>?>(
                    SupportsSummaries ? Summarize(new SummaryBuilder(after, through)) : null
                );
            case (nameof(IDcronClient.SearchExecutionsAsync), [ExecutionQuery query, ..]):
                return Task.FromResult(
                    new Page<ExecutionView>(
                        [.. runs.Where(query.Matches).Reverse().Select(run => ExecutionViews.FromRecord(run))],
                        null
                    )
                );
            case (nameof(IDcronClient.FindExecutionAsync), [ExecutionId id, ..]):
                if (jobs[id.Job].OpenExecutions.FirstOrDefault(one => one.Id == id) is { } open)
                    return Task.FromResult(ExecutionMerger.Merge(runs.Find(run => run.Id == id), open, closed: null));
                var found = ExecutionViews.FromRecord(runs.Single(run => run.Id == id));
                return Task.FromResult(
                    JustTrimmed.Contains(id) ? ExecutionMerger.Merge(recorded: null, open: null, closed: found) : found
                );
            case (nameof(IDcronClient.CanRunOnNamedNodes), _):
                return AllowsNamedNodes;
            case (nameof(IDcronClient.FindJobAsync), [JobId job, _]):
                return Task.FromResult(jobs.GetValueOrDefault(job));
            case (nameof(IDcronClient.SendAsync), [JobCommand command, _]):
                SentCommands.Add(command);
                return Task.FromResult<JobReply>(new JobReply.Accepted(JobChange.Updated, 1, []));
            default:
                throw new NotSupportedException(targetMethod.Name);
        }
    }
}
