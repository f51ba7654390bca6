using System.Runtime.CompilerServices;

namespace Dcron.Application.Access;

// Reads of executions. The history has no labels, so an execution is visible to callers who can see its job's current
// definition.
public sealed partial class GuardedClient
{
    private const int MaxPagesSearched = 20;

    public async Task<ExecutionView?> FindExecutionAsync(ExecutionId id, CancellationToken cancel)
    {
        var caller = AuthorizedReader;
        return caller.FilterVisible(
            await unguarded.FindExecutionAsync(id, cancel),
            caller.IsLimitedToLabels ? await FindJobAsync(id.Job, cancel) : null
        );
    }

    public async Task<Page<ExecutionView>> ListExecutionsAsync(
        JobId job,
        string? cursor,
        int limit,
        CancellationToken cancel
    )
    {
        var caller = AuthorizedReader;
        var page = await unguarded.ListExecutionsAsync(job, cursor, limit, cancel);
        var view = caller.IsLimitedToLabels ? await FindJobAsync(job, cancel) : null;
        if (caller.IsLimitedToLabels && view is null)
            return new Page<ExecutionView>([], null);
        return page with
        {
            Items = [.. page.Items.Select(run => caller.FilterVisible(run, view)).OfType<ExecutionView>()],
        };
    }

    public async Task<Page<ExecutionView>> FindExecutionsAsync(
        ExecutionQuery query,
        string? cursor,
        int limit,
        CancellationToken cancel
    )
    {
        var caller = AuthorizedReader;
        var found = new List<ExecutionView>();
        if (query.Job is { } job && !await MaySeeAsync(job, cancel))
            return new Page<ExecutionView>([], null);
        var seen = caller.IsLimitedToLabels ? await jobs.FreshAsync(cancel) : null;
        for (var pages = 1; ; pages++)
        {
            var page = await unguarded.FindExecutionsAsync(query, cursor, limit - found.Count, cancel);
            found.AddRange(
                page.Items.Select(run => caller.FilterVisible(run, seen?.Find(run.Id.Job))).OfType<ExecutionView>()
            );
            cursor = page.Next;
            if (!caller.IsLimitedToLabels || cursor is null || found.Count >= limit || pages == MaxPagesSearched)
                return new Page<ExecutionView>([.. found], cursor);
        }
    }

    public IAsyncEnumerable<OutputPart> FollowOutputAsync(AttemptId attempt, long offset, CancellationToken cancel) =>
        StreamVisibleOutputAsync(attempt, () => unguarded.FollowOutputAsync(attempt, offset, cancel), cancel);

    public IAsyncEnumerable<OutputPart> ReadOutputAsync(AttemptId attempt, long offset, CancellationToken cancel) =>
        StreamVisibleOutputAsync(attempt, () => unguarded.ReadOutputAsync(attempt, offset, cancel), cancel);

    public async Task<ImmutableArray<AccountingEntry>?> ListDueTimeOutcomesAsync(
        JobId job,
        DateTimeOffset from,
        DateTimeOffset to,
        CancellationToken cancel
    )
    {
        if (!AuthorizedReader.IsLimitedToLabels)
            return await unguarded.ListDueTimeOutcomesAsync(job, from, to, cancel);
        return
            await FindJobAsync(job, cancel) is { } view
            && await unguarded.ListDueTimeOutcomesAsync(job, from, to, cancel) is { } all
            ? AuthorizedReader.FilterVisible(all, view)
            : null;
    }

    public async Task<ImmutableArray<JobSummary>?> SummarizeAsync(
        DateTimeOffset after,
        DateTimeOffset through,
        CancellationToken cancel
    )
    {
        if (!AuthorizedReader.IsLimitedToLabels)
            return await unguarded.SummarizeAsync(after, through, cancel);
        if (await unguarded.SummarizeAsync(after, through, cancel) is not { } all)
            return null;
        var caller = AuthorizedReader;
        var seen = await jobs.FreshAsync(cancel);
        return [.. all.Select(summary => caller.FilterVisible(summary, seen.Find(summary.Job))).OfType<JobSummary>()];
    }

    public async Task<WhyAnswer?> ExplainRunsAsync(JobId job, WhyQuestion question, CancellationToken cancel) =>
        await MaySeeAsync(job, cancel)
        && await unguarded.ExplainRunsAsync(job, question, cancel) is { } answer
        && AuthorizedReader.FilterVisible(answer.Job) is { } view
            ? answer with
            {
                Job = view,
                Entries = AuthorizedReader.FilterVisible(answer.Entries, view),
            }
            : null;

    public async Task<BackfillPlan?> PlanBackfillAsync(
        JobId job,
        DateTimeOffset from,
        DateTimeOffset to,
        CancellationToken cancel
    ) => await MaySeeAsync(job, cancel) ? await unguarded.PlanBackfillAsync(job, from, to, cancel) : null;

    private async IAsyncEnumerable<OutputPart> StreamVisibleOutputAsync(
        AttemptId attempt,
        Func<IAsyncEnumerable<OutputPart>> read,
        [EnumeratorCancellation] CancellationToken cancel
    )
    {
        var job = AuthorizedReader.IsLimitedToLabels ? await FindJobAsync(attempt.Execution.Job, cancel) : null;
        if (
            AuthorizedReader.IsLimitedToLabels
            && (job is null || await FindExecutionAsync(attempt.Execution, cancel) is null)
        )
            yield break;
        await foreach (var part in read().WithCancellation(cancel))
        {
            access.Demand(Right.See);
            if (job is not null && !await IsStillVisibleAsync(job, cancel))
                throw access.RecordDenial(
                    new Change("request", "output"),
                    $"Job '{job.Definition.Name}' is outside the label scope of '{AuthorizedReader.Name}'."
                );
            yield return part;
        }
    }

    // The read model avoids a scheduler request, but may not have a new job yet. A deleted job's output can be followed
    // to its end.
    private async Task<bool> IsStillVisibleAsync(JobView job, CancellationToken cancel)
    {
        var name = job.Definition.Name;
        if (jobs.Current.Find(name)?.CreatedAt == job.CreatedAt)
            return true;
        if (await unguarded.FindJobAsync(name, cancel) is { } present)
            return AuthorizedReader.CanAccess(present.Definition);
        return await unguarded.FindDeletedAsync(name, cancel) is not { } deleted
            || AuthorizedReader.Covers(deleted.Definitions[0]);
    }
}
