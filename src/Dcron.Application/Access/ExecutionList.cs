using System.Collections.Immutable;
using Dcron.Actors.Client;
using Dcron.Actors.Projection;
using Dcron.Core.Executions;
using Dcron.Core.History;

namespace Dcron.Application.Access;

/// <summary>Executions of all jobs as one list: the open ones, which this node knows from the jobs, and behind them those of the history.</summary>
public sealed class ExecutionList(IDcronClient client, IJobProjection jobs)
{
    // A place in the list is the execution before it, among the open ones or in the history.
    private const string AmongOpen = "open ";
    private const string InHistory = "ended ";

    /// <param name="place">As returned in <see cref="Page{T}.Next"/> where the same was asked for; null: from the beginning.</param>
    /// <exception cref="SchedulerUnavailableException">The history does not answer, or no scheduler has told this node of its jobs since it started.</exception>
    public async Task<Page<ExecutionView>> ReadAsync(ExecutionQuery query, bool open, bool ended, string? place, int limit, CancellationToken cancel)
    {
        var all = await jobs.FreshAsync(cancel);
        var found = new List<ExecutionView>();
        if (open && query.Outcomes.IsEmpty && place?.StartsWith(InHistory, StringComparison.Ordinal) != true)
        {
            var behind = place is null ? (ExecutionId?)null : ExecutionId.Parse(place[AmongOpen.Length..]);
            var rest = Open(all, query).Where(o => behind is not { } last || Compare(o.Id, last) > 0)
                .OrderBy(o => o.Id, Comparer<ExecutionId>.Create(Compare)).Take(limit + 1).ToList();
            found.AddRange(rest.Take(limit).Select(o => ExecutionViews.Of(o, recorded: null, withOutput: false)));
            if (rest.Count > limit) return new Page<ExecutionView>([.. found], AmongOpen + found[^1].Id);
            place = null;
        }

        if (!ended) return new Page<ExecutionView>([.. found], null);
        if (found.Count == limit) return new Page<ExecutionView>([.. found], InHistory);
        var cursor = place is null || place.Length == InHistory.Length ? null : place[InHistory.Length..];
        var page = await client.FindExecutionsAsync(query, cursor, limit - found.Count, cancel);

        // One with a retry to come is in the history as well, and has been among the open ones unless it is newer than this node's picture.
        found.AddRange(page.Items.Where(e => !all.IsOpen(e.Id) && (open || e.Outcome is not null)));
        return new Page<ExecutionView>([.. found], page.Next is null ? null : InHistory + page.Next);
    }

    /// <summary>Executions that are armed, running or waiting, in no order.</summary>
    private static IEnumerable<ExecutionView> Open(JobReadModel all, ExecutionQuery query) =>
        from open in query.Job is { } job ? all.OpenOf(job) : all.Open
        where (query.Node is null || open.Attempts.Any(a => a.Id.Node == query.Node))
            && (query.Trigger is not { } trigger || open.Trigger == trigger)
            && !(open.Id.Due < query.From) && !(open.Id.Due > query.To)
        select open;

    /// <summary>The newest first.</summary>
    private static int Compare(ExecutionId a, ExecutionId b)
    {
        var order = b.Due.CompareTo(a.Due);
        if (order == 0) order = a.Job.CompareTo(b.Job);
        return order != 0 ? order : string.CompareOrdinal(a.Suffix, b.Suffix);
    }
}
