using Dcron.Actors.Protocol;
using static Dcron.Actors.Wire.Values;

namespace Dcron.Actors.Wire;

// History records, and the queries of the history.
internal static partial class WireMapper
{
    public static partial Proto.AttemptsRecorded ToProto(this AttemptsRecorded model);

    public static partial AttemptsRecorded ToCore(this Proto.AttemptsRecorded proto);

    public static partial Proto.SchedulerRecorded ToProto(this SchedulerRecorded model);

    public static partial SchedulerRecorded ToCore(this Proto.SchedulerRecorded proto);

    public static partial Proto.FindExecution ToProto(this FindExecution model);

    public static partial FindExecution ToCore(this Proto.FindExecution proto);

    public static partial Proto.ExecutionFound ToProto(this ExecutionFound model);

    public static partial ExecutionFound ToCore(this Proto.ExecutionFound proto);

    public static partial Proto.ReadRange ToProto(this ReadRange model);

    public static partial ReadRange ToCore(this Proto.ReadRange proto);

    public static partial Proto.DeleteHistory ToProto(this DeleteHistory model);

    public static partial DeleteHistory ToCore(this Proto.DeleteHistory proto);

    public static partial Proto.DeleteOutput ToProto(this DeleteOutput model);

    public static DeleteOutput ToCore(this Proto.DeleteOutput asked) =>
        new(ToJobId(asked.Job), asked.Execution?.ToCore(), asked.HasCursor ? asked.Cursor : null, asked.MasksOverrides);

    public static partial Proto.OutputDeleted ToProto(this OutputDeleted model);

    public static OutputDeleted ToCore(this Proto.OutputDeleted done) =>
        new(done.Executions, done.HasNext ? done.Next : null);

    public static partial Proto.HistoryDeleted ToProto(this HistoryDeleted model);

    public static partial HistoryDeleted ToCore(this Proto.HistoryDeleted proto);

    public static partial Proto.HistoryFailed ToProto(this HistoryFailed model);

    public static partial HistoryFailed ToCore(this Proto.HistoryFailed proto);

    public static Proto.RecordFromScheduler ToProto(this RecordFromScheduler record) =>
        new()
        {
            Number = record.BatchNumber,
            Attempts = { record.Attempts.ToProtoItems(ToProto) },
            Skips = { record.Skips.ToProtoItems(ToProto) },
        };

    public static RecordFromScheduler ToCore(this Proto.RecordFromScheduler record) =>
        new(record.Number, record.Attempts.ToCoreItems(ToCore), record.Skips.ToCoreItems(ToCore));

    public static Proto.AttemptRecord ToProto(this AttemptRecord record) => ToProto(record, default);

    public static AttemptRecord ToCore(this Proto.AttemptRecord record) => ToCore(record, default);

    public static partial Proto.SkipRecord ToProto(this SkipRecord model);

    public static SkipRecord ToCore(this Proto.SkipRecord skip) =>
        MapFieldsByName(skip) with
        {
            TimeZone = skip.HasTimeZone ? skip.TimeZone : null,
        };

    [UserMapping(Default = false)]
    private static partial SkipRecord MapFieldsByName(Proto.SkipRecord proto);

    public static partial Proto.ListExecutions ToProto(this ListExecutions model);

    public static ListExecutions ToCore(this Proto.ListExecutions query) =>
        new(ToJobId(query.Job), query.HasCursor ? query.Cursor : null, query.Limit);

    [MapNestedProperties(nameof(ExecutionsListed.Page))]
    public static partial Proto.ExecutionsListed ToProto(this ExecutionsListed model);

    public static ExecutionsListed ToCore(this Proto.ExecutionsListed listed) =>
        new(new Page<RecordedExecution>(listed.Items.ToCoreItems(ToCore), listed.HasNext ? listed.Next : null));

    [MapNestedProperties(nameof(RangeRead.Range))]
    public static partial Proto.RangeRead ToProto(this RangeRead model);

    public static RangeRead ToCore(this Proto.RangeRead read)
    {
        var executions = read.Executions.ToCoreItems(ToCore);
        var skips = read.Skips.ToCoreItems(ToCore);
        return new(new RecordedRange(executions, skips, ToInstant(read.HasTrimmedThrough, read.TrimmedThrough)));
    }

    public static partial Proto.ReadSummary ToProto(this ReadSummary model);

    public static ReadSummary ToCore(this Proto.ReadSummary query) =>
        new(ToInstant(query.After), ToInstant(query.Through), query.HasBehind ? ToJobId(query.Behind) : null);

    public static Proto.SummaryRead ToProto(this SummaryRead read)
    {
        var proto = new Proto.SummaryRead { Jobs = { read.Jobs.ToProtoItems(ToProto) } };
        if (read.NextCursor is { } next)
            proto.Next = next.Value;
        return proto;
    }

    public static SummaryRead ToCore(this Proto.SummaryRead read) =>
        new(read.Jobs.ToCoreItems(ToCore), read.HasNext ? ToJobId(read.Next) : null);

    public static Proto.JobSummary ToProto(this JobSummary summary)
    {
        var others =
            summary.OtherRecords == JobSummary.NoOtherRecords ? null : new RangeRead(summary.OtherRecords).ToProto();
        var proto = new Proto.JobSummary
        {
            Job = summary.Job.Value,
            Others = others,
            IsOmitted = summary.RequiresSeparateRead,
        };
        foreach (var series in summary.SuccessfulDueTimes)
            proto.Successes.AddRange([series.FirstUnixSeconds, series.StepSeconds, series.Count]);
        return proto;
    }

    public static JobSummary ToCore(this Proto.JobSummary summary)
    {
        var successes = summary
            .Successes.Chunk(3)
            .Where(three => three.Length == 3)
            .Select(three => new DueSeries(three[0], three[1], (int)three[2]));
        var job = ToJobId(summary.Job);
        var others = summary.Others?.ToCore().Range ?? JobSummary.NoOtherRecords;
        return new JobSummary(job, [.. successes], others) { RequiresSeparateRead = summary.IsOmitted };
    }

    public static Proto.AskHistoryHealth ToProto(this AskHistoryHealth _) => new();

    public static AskHistoryHealth ToCore(this Proto.AskHistoryHealth _) => AskHistoryHealth.Instance;

    public static partial Proto.HistoryHealth ToProto(this HistoryHealth model);

    public static HistoryHealth ToCore(this Proto.HistoryHealth health) =>
        MapFieldsByName(health) with
        {
            Failing = health.HasFailing ? health.Failing : null,
            Since = ToInstant(health.HasSince, health.Since),
        };

    [UserMapping(Default = false)]
    private static partial HistoryHealth MapFieldsByName(Proto.HistoryHealth proto);

    public static Proto.RecordedExecution ToProto(this RecordedExecution execution)
    {
        var job = execution.Id.Job;
        return new()
        {
            Id = execution.Id.ToProto(),
            Attempts = { execution.Attempts.ToProtoItems(a => ToProto(a, job)) },
            Summary = execution.Summary?.ToProto(),
        };
    }

    private static RecordedExecution ToCore(Proto.RecordedExecution execution)
    {
        var id = execution.Id.ToCore();
        return new RecordedExecution(id, execution.Attempts.ToCoreItems(a => ToCore(a, id.Job)))
        {
            Summary = execution.Summary?.ToCore(),
        };
    }

    public static Proto.ExecutionSummary ToProto(this ExecutionSummary summary) =>
        new() { AttemptCount = summary.AttemptCount, Groups = { summary.Groups.ToProtoItems(ToProto) } };

    public static ExecutionSummary ToCore(this Proto.ExecutionSummary summary) =>
        new(summary.AttemptCount, summary.Groups.ToCoreItems(ToCore));

    private static partial Proto.NodeResultGroup ToProto(NodeResultGroup model);

    private static NodeResultGroup ToCore(Proto.NodeResultGroup group) =>
        new(group.HasOutcome ? MapEnum(group.Outcome) : null, group.Reason, group.Error, [.. group.Nodes]);

    private static Proto.AttemptRecord ToProto(AttemptRecord record, JobId job)
    {
        var proto = new Proto.AttemptRecord
        {
            Id = record.Id.ToProto(job),
            Trigger = MapEnum(record.Trigger),
            Revision = record.JobRevision,
            Result = record.Result.ToProto(),
            Output = record.Output,
            OutputCut = record.TruncatedOutputBytes,
            Keep = record.RetentionPolicy.ToProto(),
            Request = record.ManualRunRequest.ToProto(),
        };
        if (record.PlannedAt is { } planned)
            proto.PlannedAt = ToMillis(planned);
        if (record.ExpectedStartAt is { } toStart)
            proto.ToStartAt = ToMillis(toStart);
        return proto;
    }

    private static AttemptRecord ToCore(Proto.AttemptRecord record, JobId job) =>
        new(
            record.Id.ToCore(job),
            MapEnum(record.Trigger),
            record.Revision,
            record.Result.ToCore(),
            record.Output,
            record.OutputCut,
            record.Keep.ToCore()
        )
        {
            ExpectedStartAt = ToInstant(record.HasToStartAt, record.ToStartAt),
            PlannedAt = ToInstant(record.HasPlannedAt, record.PlannedAt),
            ManualRunRequest = record.Request.ToCore(),
        };

    [MapNestedProperties(nameof(SearchExecutions.Query))]
    public static partial Proto.SearchExecutions ToProto(this SearchExecutions model);

    public static SearchExecutions ToCore(this Proto.SearchExecutions search)
    {
        var query = new ExecutionQuery
        {
            Job = search.HasJob ? ToJobId(search.Job) : null,
            Node = search.HasNode ? search.Node : null,
            Outcomes = search.Outcomes.ToCoreItems(MapEnum),
            Trigger = search.Trigger == Proto.Trigger.Unspecified ? null : MapEnum(search.Trigger),
            From = ToInstant(search.HasFrom, search.From),
            To = ToInstant(search.HasTo, search.To),
            Output = search.HasOutput ? search.Output : null,
            Summarized = search.Summarized,
        };
        return new SearchExecutions(query, search.HasCursor ? search.Cursor : null, search.Limit);
    }

    public static partial Proto.ReadChart ToProto(this ReadChart model);

    public static ReadChart ToCore(this Proto.ReadChart query) =>
        new(
            ToInstant(query.From),
            ToInstant(query.To),
            ToDuration(query.Step),
            query.HasJob ? ToJobId(query.Job) : null
        )
        {
            Except = query.Except.ToCoreItems(ToCore),
        };

    public static Proto.ChartRead ToProto(this ChartRead read)
    {
        var chart = read.Chart;
        var proto = new Proto.ChartRead
        {
            Step = ToMillis(chart.StepLength),
            Steps = { chart.Steps.ToProtoItems(ToProto) },
        };
        if (!chart.Steps.IsEmpty)
            proto.FromAt = ToMillis(chart.Steps[0].From);
        return proto;
    }

    public static ChartRead ToCore(this Proto.ChartRead read)
    {
        var from = ToInstant(read.FromAt);
        var step = ToDuration(read.Step);
        return new ChartRead(new HistoryChart(step, [.. read.Steps.Select((s, i) => ToCore(s, from + (step * i)))]));
    }

    public static partial Proto.ChartStep ToProto(this ChartStep model);

    public static partial ChartLateness ToCore(this Proto.ChartLateness proto);

    private static Proto.OutcomeCount? ToProto(KeyValuePair<Outcome, int> count) =>
        new() { Outcome = MapEnum(count.Key), Count = count.Value };

    private static ChartStep ToCore(Proto.ChartStep step, DateTimeOffset from)
    {
        var outcomes = step.Outcomes.ToImmutableSortedDictionary(o => MapEnum(o.Outcome), o => o.Count);
        return new(from, outcomes, step.Lateness?.ToCore());
    }
}
