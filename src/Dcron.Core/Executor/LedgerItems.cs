using System.Runtime.InteropServices;

namespace Dcron.Core.Executor;

/// <summary>A ledger's attempts, as one linked list per job in arming order. A lookup nearly always finds the job's
/// first attempt, or asks for one newer than all. This avoids a table of all attempts, whose lookups would miss the CPU
/// cache.</summary>
internal sealed class LedgerItems
{
    private readonly Dictionary<JobId, (LedgerItem First, LedgerItem Last, long LatestDue)> listsByJob = [];

    public int Count { get; private set; }

    public IEnumerable<LedgerItem> All
    {
        get
        {
            foreach (var chain in listsByJob.Values)
                for (var item = chain.First; item is not null; item = item.NextOfSameJob)
                    yield return item;
        }
    }

    public IEnumerable<LedgerItem> GetByJob(JobId job)
    {
        for (var item = listsByJob.GetValueOrDefault(job).First; item is not null; item = item.NextOfSameJob)
            yield return item;
    }

    public LedgerItem? FindLast(JobId job) => listsByJob.TryGetValue(job, out var chain) ? chain.Last : null;

    public LedgerItem? Find(AttemptId id)
    {
        if (!listsByJob.TryGetValue(id.Execution.Job, out var chain) || id.Execution.Due.UtcTicks > chain.LatestDue)
            return null;
        // Search from both ends: while the history is unavailable, unrecorded attempts pile up before the running ones.
        for (
            var (early, late) = (chain.First, chain.Last);
            ;
            (early, late) = (early.NextOfSameJob!, late.PreviousOfSameJob!)
        )
        {
            if (early.Attempt.Id == id)
                return early;
            if (late.Attempt.Id == id)
                return late;
            if (early == late || early.NextOfSameJob == late)
                return null;
        }
    }

    public void Add(LedgerItem item)
    {
        var execution = item.Attempt.Id.Execution;
        ref var chain = ref CollectionsMarshal.GetValueRefOrAddDefault(listsByJob, execution.Job, out var exists);
        if (exists)
        {
            item.PreviousOfSameJob = chain.Last;
            chain.Last.NextOfSameJob = item;
        }
        else
            chain.First = item;
        chain.Last = item;
        chain.LatestDue = Math.Max(chain.LatestDue, execution.Due.UtcTicks);
        Count++;
    }

    public void Remove(LedgerItem item)
    {
        var job = item.Attempt.Id.Execution.Job;
        var earlier = item.PreviousOfSameJob;
        var later = item.NextOfSameJob;
        item.PreviousOfSameJob = item.NextOfSameJob = null;
        Count--;
        if (earlier is null && later is null)
        {
            listsByJob.Remove(job);
            return;
        }

        ref var chain = ref CollectionsMarshal.GetValueRefOrNullRef(listsByJob, job);
        if (earlier is null)
            chain.First = later!;
        else
            earlier.NextOfSameJob = later;
        if (later is null)
            chain.Last = earlier!;
        else
            later.PreviousOfSameJob = earlier;
    }
}
