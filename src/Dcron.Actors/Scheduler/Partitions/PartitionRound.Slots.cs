using Dcron.Core.Jobs;
using Dcron.Core.Rules;

namespace Dcron.Actors.Scheduler.Partitions;

internal sealed partial class PartitionRound
{
    private readonly List<JobSlots> slots = [];
    private long heardGrant;
    private bool tellsAllSlots;

    /// <summary>The slot report to send once the round is durable, if any.</summary>
    public SlotsNoted? Slots
    {
        get
        {
            var limits = partition.Slots.Limits;
            if (tellsAllSlots) return new SlotsNoted(partition.Index, partition.Began, heardGrant, [.. partition.Slots.Told]) { Limits = limits };
            if (slots.Count > 0 || heardGrant > 0) return new SlotsNoted(partition.Index, Began: null, heardGrant, [.. slots]) { Limits = limits };
            return null;
        }
    }

    /// <summary>Places the attempts that were granted a slot. Those that cannot be placed wait again.</summary>
    private void Take(SlotsGranted granted)
    {
        heardGrant = granted.Number;
        foreach (var attempt in granted.Attempts) partition.Slots.Give(attempt);
        TakeDue(granted.Attempts.Select(a => a.Execution.Job).Distinct().ToList());
        partition.Slots.TakeBack();
    }

    private void NoteSlots(JobId id, JobState? after)
    {
        if (!partition.Slots.IsInUse) return;
        if (partition.Slots.Change(id, after, context, stands: partition.Quarantine.FaultOf(id) is not null) is { } changed) slots.Add(changed);
    }
}
