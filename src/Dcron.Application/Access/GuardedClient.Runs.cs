using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Dcron.Core.Access;
using Dcron.Core.Executions;
using Dcron.Core.History;
using Dcron.Core.Identity;
using Dcron.Core.Jobs;

namespace Dcron.Application.Access;

// Reads of executions. The history has no labels, so an execution is visible to callers who can see its job's current definition.
public sealed partial class GuardedClient
{
    private const int MaxPagesSearched = 20;

    public async Task<ExecutionView?> FindExecutionAsync(ExecutionId id, CancellationToken cancel)
    {
        var caller = Reader;
        return caller.Sees(await whole.FindExecutionAsync(id, cancel), caller.IsLimited ? await FindJobAsync(id.Job, cancel) : null);
    }

    public async Task<Page<ExecutionView>> ListExecutionsAsync(JobId job, string? cursor, int limit, CancellationToken cancel)
    {
        var (caller, page) = (Reader, await whole.ListExecutionsAsync(job, cursor, limit, cancel));
        var view = caller.IsLimited ? await FindJobAsync(job, cancel) : null;
        if (caller.IsLimited && view is null) return new Page<ExecutionView>([], null);
        return page with { Items = [.. page.Items.Select(run => caller.Sees(run, view)).OfType<ExecutionView>()] };
    }

    public async Task<Page<ExecutionView>> FindExecutionsAsync(ExecutionQuery query, string? cursor, int limit, CancellationToken cancel)
    {
        var (caller, found) = (Reader, new List<ExecutionView>());
        if (query.Job is { } job && !await MaySeeAsync(job, cancel)) return new Page<ExecutionView>([], null);
        var seen = caller.IsLimited ? await jobs.FreshAsync(cancel) : null;
        for (var pages = 1; ; pages++)
        {
            var page = await whole.FindExecutionsAsync(query, cursor, limit - found.Count, cancel);
            found.AddRange(page.Items.Select(run => caller.Sees(run, seen?.Find(run.Id.Job))).OfType<ExecutionView>());
            cursor = page.Next;
            if (!caller.IsLimited || cursor is null || found.Count >= limit || pages == MaxPagesSearched) return new Page<ExecutionView>([.. found], cursor);
        }
    }

    public IAsyncEnumerable<OutputPart> FollowOutputAsync(AttemptId attempt, long offset, CancellationToken cancel) =>
        OutputAsync(attempt, () => whole.FollowOutputAsync(attempt, offset, cancel), cancel);

    public IAsyncEnumerable<OutputPart> ReadOutputAsync(AttemptId attempt, long offset, CancellationToken cancel) =>
        OutputAsync(attempt, () => whole.ReadOutputAsync(attempt, offset, cancel), cancel);

    public async Task<ImmutableArray<AccountingEntry>?> AccountAsync(JobId job, DateTimeOffset from, DateTimeOffset to, CancellationToken cancel)
    {
        if (!Reader.IsLimited) return await whole.AccountAsync(job, from, to, cancel);
        return await FindJobAsync(job, cancel) is { } view && await whole.AccountAsync(job, from, to, cancel) is { } all ? Reader.Sees(all, view) : null;
    }

    public async Task<ImmutableArray<JobSummary>?> SummarizeAsync(DateTimeOffset after, DateTimeOffset through, CancellationToken cancel)
    {
        if (!Reader.IsLimited) return await whole.SummarizeAsync(after, through, cancel);
        if (await whole.SummarizeAsync(after, through, cancel) is not { } all) return null;
        var (caller, seen) = (Reader, await jobs.FreshAsync(cancel));
        return [.. all.Select(summary => caller.Sees(summary, seen.Find(summary.Job))).OfType<JobSummary>()];
    }

    public async Task<WhyAnswer?> WhyAsync(JobId job, WhyQuestion question, CancellationToken cancel) =>
        await MaySeeAsync(job, cancel) && await whole.WhyAsync(job, question, cancel) is { } answer && Reader.Sees(answer.Job) is { } view
            ? answer with { Job = view, Entries = Reader.Sees(answer.Entries, view) }
            : null;

    public async Task<BackfillPlan?> PlanBackfillAsync(JobId job, DateTimeOffset from, DateTimeOffset to, CancellationToken cancel) =>
        await MaySeeAsync(job, cancel) ? await whole.PlanBackfillAsync(job, from, to, cancel) : null;

    private async IAsyncEnumerable<OutputPart> OutputAsync(
        AttemptId attempt, Func<IAsyncEnumerable<OutputPart>> read, [EnumeratorCancellation] CancellationToken cancel)
    {
        var job = Reader.IsLimited ? await FindJobAsync(attempt.Execution.Job, cancel) : null;
        if (Reader.IsLimited && (job is null || await FindExecutionAsync(attempt.Execution, cancel) is null)) yield break;
        await foreach (var part in read().WithCancellation(cancel))
        {
            access.Demand(Right.See);
            if (job is not null && !await IsStillVisibleAsync(job, cancel))
                throw access.Refuse(new Change("request", "output"), $"Job '{job.Definition.Name}' is outside the label scope of '{Reader.Name}'.");
            yield return part;
        }
    }

    // The read model avoids a scheduler request, but may not have a new job yet. A deleted job's output can be followed to its end.
    private async Task<bool> IsStillVisibleAsync(JobView job, CancellationToken cancel)
    {
        var name = job.Definition.Name;
        if (jobs.Current.Find(name)?.CreatedAt == job.CreatedAt) return true;
        if (await whole.FindJobAsync(name, cancel) is { } present) return Reader.Covers(present.Definition);
        return await whole.FindDeletedAsync(name, cancel) is not { } deleted || Reader.Covers(deleted.Definitions[0]);
    }
}
