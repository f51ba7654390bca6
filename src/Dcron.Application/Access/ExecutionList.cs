using System.Collections.Immutable;
using Dcron.Actors.Client;
using Dcron.Actors.Projection;
using Dcron.Core.Executions;
using Dcron.Core.History;

namespace Dcron.Application.Access;

/// <summary>Lists the executions of all jobs: first the open ones from the read model, then the finished ones from the history.</summary>
public sealed class ExecutionList(IDcronClient client, IJobProjection jobs)
{
    // A position starts with one of these prefixes, which says which part of the list it points into.
    private const string AmongOpen = "open ";
    private const string InHistory = "ended ";

    /// <param name="place"><see cref="Page{T}.Next"/> of the same query, or null for the first page.</param>
    /// <exception cref="SchedulerUnavailableException">The history does not respond, or this node has not received the job list since it started.</exception>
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

        // An execution that awaits a retry is also in the history. It was already listed as open, unless it is newer than the read model.
        found.AddRange(page.Items.Where(e => !all.IsOpen(e.Id) && (open || e.Outcome is not null)));
        return new Page<ExecutionView>([.. found], page.Next is null ? null : InHistory + page.Next);
    }

    /// <summary>Returns the matching armed, running and waiting executions, unsorted.</summary>
    private static IEnumerable<ExecutionView> Open(JobReadModel all, ExecutionQuery query)
    {
        return (query.Job is { } job ? all.OpenOf(job) : all.Open).Where(open => Matches(open));

        bool Matches(ExecutionView open)
        {
            if (query.Node is not null && !open.Attempts.Any(a => a.Id.Node == query.Node)) return false;
            if (query.Trigger is { } trigger && open.Trigger != trigger) return false;
            return !(open.Id.Due < query.From || open.Id.Due > query.To);
        }
    }

    private static int Compare(ExecutionId a, ExecutionId b)
    {
        var order = b.Due.CompareTo(a.Due);
        if (order == 0) order = a.Job.CompareTo(b.Job);
        return order != 0 ? order : string.CompareOrdinal(a.Suffix, b.Suffix);
    }
}
