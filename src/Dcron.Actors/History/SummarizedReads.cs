using Dcron.Actors.Protocol;

namespace Dcron.Actors.History;

/// <summary>Answers the queries that may ask for condensed executions. Stores keep summaries only of rows, so an
/// execution with packed results is condensed here.</summary>
internal static class SummarizedReads
{
    public static async Task<Page<RecordedExecution>> SearchAsync(
        IExecutionStore store,
        SearchExecutions asked,
        CancellationToken cancel
    )
    {
        var page = await store.SearchAsync(asked.Query, asked.Cursor, asked.Limit, cancel);
        return asked.Query.Summarized
            ? page with
            {
                Items = [.. page.Items.Select(ExecutionSummaries.Condense)],
            }
            : page;
    }

    public static async Task<RecordedRange> ReadRangeAsync(
        IExecutionStore store,
        ReadRange asked,
        CancellationToken cancel
    )
    {
        var range = await store.ReadRangeAsync(asked.Job, asked.After, asked.Through, cancel, asked.Summarized);
        return asked.Summarized
            ? range with
            {
                Executions = [.. range.Executions.Select(ExecutionSummaries.Condense)],
            }
            : range;
    }

    public static async Task<RecordedExecution?> FindAsync(
        IExecutionStore store,
        FindExecution asked,
        CancellationToken cancel
    )
    {
        var id = asked.Id;
        if (!asked.Summarized || id.Due <= DateTimeOffset.UnixEpoch)
            return await store.FindAsync(id, cancel);

        var range = await store.ReadRangeAsync(id.Job, id.Due.AddSeconds(-1), id.Due, cancel, summarized: true);
        if (range.Executions.FirstOrDefault(one => one.Id == id) is not { Summary: not null } found)
        {
            if (await store.FindAsync(id, cancel) is not { } whole)
                return null;
            found = ExecutionSummaries.Condense(whole);
        }
        if (found.Summary is null)
            return found;

        var node = asked.Node.Length > 0 ? asked.Node : found.Summary.PrimaryNode;
        var own = ((await store.FindAsync(id, cancel, node))?.Attempts ?? []).RemoveAll(a => a.Id.Node != node);
        var samples = found.Attempts.Select(a =>
            a with
            {
                Output = own.FirstOrDefault(one => one.Id == a.Id)?.Output ?? "",
            }
        );
        return found with { Attempts = [.. samples.UnionBy(own, a => a.Id)] };
    }
}
