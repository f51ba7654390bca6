using System.Collections.Immutable;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;

namespace Dcron.Core.History;

/// <summary>
/// What may be told of an execution: the one rule for every face. There is an outcome once the scheduler has closed the execution, and then it is that
/// of all its attempts, also of those that the history has not recorded yet.
/// </summary>
/// <remarks>
/// Both are asked one after the other, and the world goes on in between. The history has to be read first: then whatever it lacks of an execution
/// that the scheduler calls closed is among what the scheduler remembers of it.
/// </remarks>
public static class ExecutionFacts
{
    /// <summary>The scheduler remembers what it has closed for so long, and longer where it had several attempts and the history lacks some of them.</summary>
    public static readonly TimeSpan RecordUnderWay = TimeSpan.FromMinutes(1);

    /// <param name="recorded">As the history has it; null: it has nothing of it.</param>
    /// <param name="open">As the scheduler has it, asked after the history; null: it is not open.</param>
    /// <param name="closed">As the scheduler closed it a while ago, every attempt with its result; null: it does not remember it.</param>
    /// <returns>Null: nobody knows of it.</returns>
    public static ExecutionView? Of(RecordedExecution? recorded, ExecutionView? open, ExecutionView? closed, bool withOutput = true)
    {
        if (open is not null) return ExecutionViews.Of(open, recorded, withOutput);
        if (closed is null) return recorded is null ? null : ExecutionViews.Of(recorded, withOutput);
        var view = ExecutionViews.Of(Whole(recorded, closed), withOutput);
        if (!withOutput || IsRecorded(recorded, closed)) return view;
        // What an attempt wrote comes with its record: until then it is not known, which is not the same as nothing.
        AttemptView Known(AttemptView a) => Has(recorded, a.Id) ? a : a with { Output = null };
        return view with { Attempts = [.. view.Attempts.Select(Known)] };
    }

    /// <summary>Whether the history has every attempt of what the scheduler has closed.</summary>
    public static bool IsRecorded(RecordedExecution? recorded, ExecutionView closed) => closed.Attempts.All(a => Has(recorded, a.Id));

    /// <summary>What is recorded of a job's due times, and what will be of those that the scheduler has closed.</summary>
    public static RecordedRange Whole(RecordedRange recorded, IEnumerable<ExecutionView> closed, DateTimeOffset after, DateTimeOffset through)
    {
        var byId = recorded.Executions.ToDictionary(e => e.Id);
        foreach (var execution in closed)
            if (execution.Id.Due > after && execution.Id.Due <= through) byId[execution.Id] = Whole(byId.GetValueOrDefault(execution.Id), execution);
        return recorded with { Executions = [.. byId.Values.OrderBy(e => e.Id.Due).ThenBy(e => e.Id.Suffix, StringComparer.Ordinal)] };
    }

    /// <summary>One page of a job's executions, newest due time first.</summary>
    /// <param name="recorded">As the history has it from the same place on.</param>
    /// <param name="open">All of them.</param>
    /// <param name="closed">All that the scheduler remembers.</param>
    /// <param name="behind">Where the page begins; null: with the newest.</param>
    public static Page<ExecutionView> PageOf(
        Page<RecordedExecution> recorded, IEnumerable<ExecutionView> open, IEnumerable<ExecutionView> closed, ExecutionCursor? behind, int limit)
    {
        // Those that lie beyond the end of this page of the history belong to a later one.
        var end = recorded is { Next: not null, Items: [.., var last] } ? ExecutionCursor.Behind(last.Id) : (ExecutionCursor?)null;
        bool IsHere(ExecutionView e) => behind?.Precedes(e.Id) != false && end?.Precedes(e.Id) != true;
        var records = recorded.Items.ToDictionary(e => e.Id);
        var (opened, ended) = (open.Where(IsHere).ToDictionary(e => e.Id), closed.Where(IsHere).ToDictionary(e => e.Id));
        var all = records.Keys.Union(opened.Keys).Union(ended.Keys)
            .OrderByDescending(id => id.Due).ThenByDescending(id => id.Suffix, StringComparer.Ordinal).ToList();
        ExecutionView Show(ExecutionId id) => Of(records.GetValueOrDefault(id), opened.GetValueOrDefault(id), ended.GetValueOrDefault(id), withOutput: false)!;
        var shown = all.Take(limit).Select(Show).ToImmutableArray();
        var more = all.Count > limit || recorded.Next is not null;
        return new Page<ExecutionView>(shown, more && !shown.IsEmpty ? ExecutionCursor.Behind(shown[^1].Id).ToString() : recorded.Next);
    }

    private static RecordedExecution Whole(RecordedExecution? recorded, ExecutionView closed)
    {
        var all = (recorded?.Attempts ?? []).Concat(closed.Attempts.Where(a => a.Result is not null && !Has(recorded, a.Id)).Select(a =>
            new AttemptRecord(a.Id, closed.Trigger, closed.Revision, a.Result!, "", 0, HistoryPolicy.Default)
            {
                ToStartAt = a.StartAt,
                PlannedAt = a.PlannedAt,
                Request = closed.Request,
            }));
        return new RecordedExecution(closed.Id, [.. all.OrderBy(a => a.Id.Node, StringComparer.Ordinal).ThenBy(a => a.Id.Number)]);
    }

    private static bool Has(RecordedExecution? recorded, AttemptId attempt) => recorded?.Attempts.Any(a => a.Id == attempt) == true;
}
