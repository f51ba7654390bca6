namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Each executor process's return grace: how long its attempts stay open for its node to return. Durable,
/// because a later scheduler may never hear from the process: a record is written with the next events, so at the
/// latest with those that place work there. Releases up to 0.2.0 ignore the records.</summary>
internal sealed class ReturnGraces
{
    private readonly Dictionary<Incarnation, AdoptingProcess> known = [];
    private readonly Dictionary<Incarnation, AdoptingProcess> unsaved = [];

    // An index into the known processes, to avoid a full scan for each of thousands of departing executors.
    private readonly HashSet<Incarnation> inherited = [];

    /// <summary>True if an unsaved change affects open attempts, and so cannot wait for the next events.</summary>
    public bool MustSave { get; private set; }

    /// <summary>Zero if the process's attempts are not awaited.</summary>
    public TimeSpan GetGrace(Incarnation process) => known.GetValueOrDefault(process)?.ReturnGrace ?? TimeSpan.Zero;

    public AdoptingProcess? Find(Incarnation process) => known.GetValueOrDefault(process);

    public Incarnation SupervisorOf(Incarnation process) => known.GetValueOrDefault(process)?.Supervisor ?? process;

    /// <summary>The earlier processes whose latest supervisor is the given one.</summary>
    public IEnumerable<Incarnation> InheritedBy(Incarnation supervisor) =>
        inherited.Where(process => known[process].Supervisor == supervisor);

    public IReadOnlyList<AdoptingProcess> FindByNodes(IReadOnlyCollection<string> names) =>
        [.. known.Values.Where(record => names.Contains(record.Node))];

    /// <summary>
    /// Records that the reporter supervises <paramref name="process"/>, which is its own process or a predecessor. A
    /// grace never shrinks, because a shim may still use the value that it was started with.
    /// </summary>
    public void Record(Incarnation process, NodeInfo reporter, TimeSpan grace, bool hasWork)
    {
        var longest = grace > GetGrace(process) ? grace : GetGrace(process);
        if (longest > TimeSpan.Zero)
            Change(new AdoptingProcess(process, reporter.Name, longest, reporter.Incarnation), hasWork);
    }

    /// <summary>Cancels the grace of a process that an operator has declared dead.</summary>
    public void Withdraw(AdoptingProcess record) => Change(record with { ReturnGrace = TimeSpan.Zero }, isUrgent: true);

    /// <summary>
    /// Drops a departed process without open attempts. This needs no journal entry, because a record without attempts
    /// has no effect.
    /// </summary>
    public void Forget(Incarnation process)
    {
        // Keep an unsaved cancellation, whose process has already been removed from the records.
        if (known.Remove(process))
            unsaved.Remove(process);
        inherited.Remove(process);
    }

    public void Recover(ImmutableArray<AdoptingProcess> records)
    {
        foreach (var record in records)
            Apply(record);
    }

    public ImmutableArray<AdoptingProcess> TakeUnsaved()
    {
        MustSave = false;
        if (unsaved.Count == 0)
            return [];
        ImmutableArray<AdoptingProcess> taken = [.. unsaved.Values];
        unsaved.Clear();
        return taken;
    }

    /// <summary>
    /// Also drops disconnected processes without open attempts. One that is still alive reports again before it gets
    /// work.
    /// </summary>
    public ImmutableArray<AdoptingProcess> Snapshot(KnownNodes nodes, JobTable jobs)
    {
        var absent = known.Keys.Where(process => !nodes.Knows(process)).ToHashSet();
        if (absent.Count > 0)
            absent.ExceptWith(jobs.Placements.Select(placement => placement.On));
        foreach (var process in absent)
            Forget(process);
        return [.. known.Values];
    }

    private void Change(AdoptingProcess record, bool isUrgent)
    {
        if (known.GetValueOrDefault(record.Process) == record)
            return;
        Apply(record);
        unsaved[record.Process] = record;
        MustSave |= isUrgent;
    }

    private void Apply(AdoptingProcess record)
    {
        Forget(record.Process);
        if (record.ReturnGrace <= TimeSpan.Zero)
            return;
        known[record.Process] = record;
        if (record.Supervisor != record.Process)
            inherited.Add(record.Process);
    }
}
