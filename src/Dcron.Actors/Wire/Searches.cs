using System.Collections.Immutable;
using Dcron.Actors.Protocol;
using Dcron.Core.History;
using static Dcron.Actors.Wire.Values;

namespace Dcron.Actors.Wire;

/// <summary>What the history is asked across jobs, and how it counts.</summary>
internal static class Searches
{
    public static Proto.SearchExecutions ToProto(this SearchExecutions search)
    {
        var query = search.Query;
        var proto = new Proto.SearchExecutions { Outcomes = { query.Outcomes.Write(Word) }, Limit = search.Limit };
        if (query.Job is { } job) proto.Job = job.Value;
        if (query.Node is { } node) proto.Node = node;
        if (query.Trigger is { } trigger) proto.Trigger = Word(trigger);
        if (query.From is { } from) proto.FromAt = Millis(from);
        if (query.To is { } to) proto.ToAt = Millis(to);
        if (query.Output is { } output) proto.Output = output;
        if (search.Cursor is { } cursor) proto.Cursor = cursor;
        return proto;
    }

    public static SearchExecutions ToCore(this Proto.SearchExecutions search)
    {
        var query = new ExecutionQuery
        {
            Job = search.HasJob ? Job(search.Job) : null,
            Node = search.HasNode ? search.Node : null,
            Outcomes = search.Outcomes.Read(Word),
            Trigger = search.Trigger == Proto.Trigger.Unspecified ? null : Word(search.Trigger),
            From = Instant(search.HasFromAt, search.FromAt),
            To = Instant(search.HasToAt, search.ToAt),
            Output = search.HasOutput ? search.Output : null,
        };
        return new SearchExecutions(query, search.HasCursor ? search.Cursor : null, search.Limit);
    }

    public static Proto.ReadChart ToProto(this ReadChart query)
    {
        var proto = new Proto.ReadChart { FromAt = Millis(query.From), ToAt = Millis(query.To), Step = Millis(query.Step), Except = { query.Except.Write(id => id.ToProto()) } };
        if (query.Job is { } job) proto.Job = job.Value;
        return proto;
    }

    public static ReadChart ToCore(this Proto.ReadChart query) =>
        new(Instant(query.FromAt), Instant(query.ToAt), Duration(query.Step), query.HasJob ? Job(query.Job) : null) { Except = query.Except.Read(id => id.ToCore()) };

    public static Proto.ChartRead ToProto(this ChartRead read)
    {
        var chart = read.Chart;
        var proto = new Proto.ChartRead { Step = Millis(chart.Step), Steps = { chart.Steps.Write(ToProto) } };
        if (!chart.Steps.IsEmpty) proto.FromAt = Millis(chart.Steps[0].From);
        return proto;
    }

    public static ChartRead ToCore(this Proto.ChartRead read)
    {
        var (from, step) = (Instant(read.FromAt), Duration(read.Step));
        return new ChartRead(new HistoryChart(step, [.. read.Steps.Select((s, i) => ToCore(s, from + (step * i)))]));
    }

    private static Proto.ChartStep ToProto(ChartStep step) => new()
    {
        Outcomes = { step.Outcomes.Select(o => new Proto.OutcomeCount { Outcome = Word(o.Key), Count = o.Value }) },
        Lateness = step.Lateness is { } late ? new Proto.ChartLateness { Median = Millis(late.Median), P99 = Millis(late.P99), Worst = Millis(late.Worst) } : null,
    };

    private static ChartStep ToCore(Proto.ChartStep step, DateTimeOffset from) => new(
        from,
        step.Outcomes.ToImmutableSortedDictionary(o => Word(o.Outcome), o => o.Count),
        step.Lateness is { } late ? new ChartLateness(Duration(late.Median), Duration(late.P99), Duration(late.Worst)) : null);
}
