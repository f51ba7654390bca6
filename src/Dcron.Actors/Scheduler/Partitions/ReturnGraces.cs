using System.Collections.Immutable;
using Dcron.Core.Nodes;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>
/// The return grace of each executor process that has one. Durable, because a later scheduler may never hear from the process: a record is
/// written with the next events, so at the latest with those that place work there. Releases up to 0.2.0 ignore the records.
/// </summary>
internal sealed class ReturnGraces
{
    private readonly Dictionary<Incarnation, AdoptingProcess> known = [];
    private readonly Dictionary<Incarnation, AdoptingProcess> unsaved = [];

    // A subset of what is known: a walk through all of it for each of thousands of executors that leave would cost too much.
    private readonly HashSet<Incarnation> inherited = [];

    /// <summary>An unsaved change concerns open attempts, so it must not wait for the next events.</summary>
    public bool MustSave { get; private set; }

    /// <summary>Zero: its attempts are not awaited.</summary>
    public TimeSpan Of(Incarnation process) => known.GetValueOrDefault(process)?.ReturnGrace ?? TimeSpan.Zero;

    public AdoptingProcess? Find(Incarnation process) => known.GetValueOrDefault(process);

    public Incarnation SupervisorOf(Incarnation process) => known.GetValueOrDefault(process)?.Supervisor ?? process;

    /// <summary>The earlier processes for which this one was the last to answer.</summary>
    public IEnumerable<Incarnation> InheritedBy(Incarnation supervisor) => inherited.Where(process => known[process].Supervisor == supervisor);

    public IReadOnlyList<AdoptingProcess> OfNodes(IReadOnlyCollection<string> names) => [.. known.Values.Where(record => names.Contains(record.Node))];

    /// <summary>
    /// A node has reported, and answers for <paramref name="process"/>: its own or a predecessor. A grace never shrinks, because a shim
    /// may still count by the one that it was started with.
    /// </summary>
    public void Note(Incarnation process, NodeInfo reporter, TimeSpan grace, bool hasWork)
    {
        var longest = grace > Of(process) ? grace : Of(process);
        if (longest > TimeSpan.Zero) Change(new AdoptingProcess(process, reporter.Name, longest, reporter.Incarnation), hasWork);
    }

    /// <summary>An operator has declared it dead.</summary>
    public void Withdraw(AdoptingProcess record) => Change(record with { ReturnGrace = TimeSpan.Zero }, isUrgent: true);

    /// <summary>It is gone and has no open attempt. The journal needs no entry: a record without attempts has no effect.</summary>
    public void Forget(Incarnation process)
    {
        // A withdrawal is still to be saved.
        if (known.Remove(process)) unsaved.Remove(process);
        inherited.Remove(process);
    }

    public void Recover(ImmutableArray<AdoptingProcess> records)
    {
        foreach (var record in records) Apply(record);
    }

    public ImmutableArray<AdoptingProcess> TakeUnsaved()
    {
        MustSave = false;
        if (unsaved.Count == 0) return [];
        ImmutableArray<AdoptingProcess> taken = [.. unsaved.Values];
        unsaved.Clear();
        return taken;
    }

    /// <summary>Forgets the processes that are not connected and have no open attempt. One that still lives reports again before it gets work.</summary>
    public ImmutableArray<AdoptingProcess> Snapshot(KnownNodes nodes, JobTable jobs)
    {
        var absent = known.Keys.Where(process => !nodes.Knows(process)).ToHashSet();
        if (absent.Count > 0) absent.ExceptWith(jobs.Placements.Select(placement => placement.On));
        foreach (var process in absent) Forget(process);
        return [.. known.Values];
    }

    private void Change(AdoptingProcess record, bool isUrgent)
    {
        if (known.GetValueOrDefault(record.Process) == record) return;
        Apply(record);
        unsaved[record.Process] = record;
        MustSave |= isUrgent;
    }

    private void Apply(AdoptingProcess record)
    {
        Forget(record.Process);
        if (record.ReturnGrace <= TimeSpan.Zero) return;
        known[record.Process] = record;
        if (record.Supervisor != record.Process) inherited.Add(record.Process);
    }
}
