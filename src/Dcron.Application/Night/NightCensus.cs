using Dcron.Actors.Client;
using Dcron.Core.Definitions;
using Dcron.Core.History;
using Dcron.Core.Jobs;
using Dcron.Core.Night;
using Dcron.Core.Schedules;

namespace Dcron.Application.Night;

/// <summary>
/// Accounts for the due times of many jobs. Asking for each of 20,000 would take a minute, so a job is asked for only where it cannot be shown
/// more cheaply that each of its due times succeeded: by the outcomes that it remembers, or by one pass over the history of all.
/// </summary>
/// <param name="deadline">Jobs that are not counted by then are named as unread.</param>
internal sealed class NightCensus(IDcronClient client, NightQuestion question, TimeProvider clock, DateTimeOffset deadline)
{
    public const int AtOnce = 8;

    private const int PassFrom = 200;
    private const int PageSize = 1000;

    // Each is held in memory.
    private const int MaxOfOneJob = 300_000;
    private const int MaxNotable = 500_000;

    private readonly NightTally tally = new(question, clock.GetUtcNow());
    private readonly NightWindow window = question.Window;

    private bool IsSpent => clock.GetUtcNow() > deadline || tally.Notable.Count > MaxNotable;

    /// <param name="all">How many jobs there are.</param>
    public async Task<NightTally> TakeAsync(IEnumerable<JobView> jobs, int all, CancellationToken cancel)
    {
        var left = jobs.Where(job => job.CreatedAt < window.To && !TryCount(job, Remembered(job)))
            .ToLookup(job => job.Counters.LastFailure >= window.From || job.Recent.Contains(Outcome.Skipped));
        // Trouble first, should time run out.
        await AccountAsync(left[true], cancel);
        var calm = left[false].ToList();
        if (calm.Count(IsRegular) >= Math.Max(PassFrom, all / 4) && await PassAsync(cancel) is { } recorded)
            calm.RemoveAll(job => TryCount(job, recorded.GetValueOrDefault(job.Definition.Name)));
        await AccountAsync(calm, cancel);
        return tally;
    }

    // Its present schedule alone says when it was due. A calendar that moves due times is not in the picture of a job.
    private bool IsRegular(JobView job) =>
        job is { Fault: null, Definition: { Schedule: not AfterSchedule, OnExcluded: OnExcluded.Skip } }
        && (job.UpdatedAt < window.From || job.UpdatedAt == job.CreatedAt)
        && !job.Open.Any(open => IsWithin(open.Id));

    private bool IsWithin(ExecutionId id) => id.Due >= window.From && id.Due < window.To;

    private Successes Remembered(JobView job) =>
        job.Last.Where(last => IsWithin(last.Execution)).Aggregate(default(Successes), (seen, last) => seen.With(last.Execution, last.Outcome));

    private bool TryCount(JobView job, Successes seen)
    {
        if (seen.HasOthers || !IsRegular(job) || seen.First < job.CreatedAt) return false;
        var due = DueTimes.Between(job.Definition, Instants.Later(window.After, job.CreatedAt), window.Through).Take(seen.Count + 1).ToList();
        if (due.Count != seen.Count) return false;
        tally.AddSuccesses(job.Definition, due);
        return true;
    }

    private async Task<Dictionary<JobId, Successes>?> PassAsync(CancellationToken cancel)
    {
        var (query, found) = (new ExecutionQuery { From = window.From, To = window.Through }, new Dictionary<JobId, Successes>());
        for (string? cursor = null; !IsSpent;)
        {
            var page = await client.FindExecutionsAsync(query, cursor, PageSize, cancel);
            foreach (var run in page.Items) found[run.Id.Job] = found.GetValueOrDefault(run.Id.Job).With(run.Id, run.Outcome);
            if ((cursor = page.Next) is null) return found;
        }

        return null;
    }

    private async Task AccountAsync(IEnumerable<JobView> jobs, CancellationToken cancel)
    {
        foreach (var some in jobs.Chunk(AtOnce))
            foreach (var (job, entries) in some.Zip(await Task.WhenAll(some.Select(job => ReadAsync(job.Definition.Name, cancel)))))
            {
                if (entries is null) tally.Unread.Add(job.Definition.Name);
                else tally.Add(job.Definition, DueFate.Of(job, entries, clock.GetUtcNow()));
            }
    }

    private async Task<List<AccountingEntry>?> ReadAsync(JobId job, CancellationToken cancel)
    {
        var entries = new List<AccountingEntry>();
        for (var (after, seconds) = (window.After, (long)(window.Through - window.After).TotalSeconds); after < window.Through;)
        {
            if (IsSpent || seconds == 0 || entries.Count > MaxOfOneJob) return null;
            try
            {
                var through = Instants.Earlier(after.AddSeconds(seconds), window.Through);
                entries.AddRange(await client.AccountAsync(job, after, through, cancel) ?? []);
                after = through;
            }
            catch (TooManyDueTimesException)
            {
                seconds /= 4;
            }
        }

        return entries;
    }

    /// <summary>Executions of one job that its schedule began and that succeeded.</summary>
    private readonly record struct Successes(int Count, DateTimeOffset? First, bool HasOthers)
    {
        public Successes With(ExecutionId id, Outcome? outcome) => outcome == Outcome.Succeeded && string.IsNullOrEmpty(id.Suffix)
            ? this with { Count = Count + 1, First = Instants.Earliest(First, id.Due) }
            : this with { HasOthers = true };
    }
}
