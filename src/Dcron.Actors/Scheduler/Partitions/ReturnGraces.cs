namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Each executor process's return grace: how long its attempts stay open for its node to return. Durable,
/// because a later scheduler may never hear from the process: a record is written with the next events, so at the
/// latest with those that place work there. Releases up to 0.2.0 ignore the records.</summary>
internal sealed class ReturnGraces
{
    private readonly Dictionary<Incarnation, AdoptingProcess> recordsByProcess = [];
    private readonly Dictionary<Incarnation, AdoptingProcess> unsavedRecords = [];

    // The processes whose commands a successor has adopted. This index avoids a scan of all records for each of
    // thousands of departing executors.
    private readonly HashSet<Incarnation> inheritedProcesses = [];

    /// <summary>True if an unsaved change affects open attempts, and so cannot wait for the next events.</summary>
    public bool NeedsImmediateSave { get; private set; }

    /// <summary>Zero if the process's attempts are not awaited.</summary>
    public TimeSpan GetGracePeriod(Incarnation process) =>
        recordsByProcess.GetValueOrDefault(process)?.ReturnGrace ?? TimeSpan.Zero;

    public AdoptingProcess? Find(Incarnation process) => recordsByProcess.GetValueOrDefault(process);

    public Incarnation GetSupervisingProcess(Incarnation process) =>
        recordsByProcess.GetValueOrDefault(process)?.Supervisor ?? process;

    /// <summary>The earlier processes whose latest supervisor is the given one.</summary>
    public IEnumerable<Incarnation> GetProcessesInheritedBy(Incarnation supervisor) =>
        inheritedProcesses.Where(process => recordsByProcess[process].Supervisor == supervisor);

    public IReadOnlyList<AdoptingProcess> FindByNodes(IReadOnlyCollection<string> names) =>
        [.. recordsByProcess.Values.Where(record => names.Contains(record.Node))];

    /// <summary>
    /// Records that the reporter supervises <paramref name="process"/>, which is its own process or a predecessor. A
    /// grace never shrinks, because a shim may still use the value that it was started with.
    /// </summary>
    public void RecordGracePeriod(Incarnation process, NodeInfo reporter, TimeSpan grace, bool hasWork)
    {
        var longest = grace > GetGracePeriod(process) ? grace : GetGracePeriod(process);
        if (longest > TimeSpan.Zero)
            ApplyAndMarkUnsaved(new AdoptingProcess(process, reporter.Name, longest, reporter.Incarnation), hasWork);
    }

    /// <summary>Cancels the grace of a process that an operator has declared dead.</summary>
    public void CancelGracePeriod(AdoptingProcess record) =>
        ApplyAndMarkUnsaved(record with { ReturnGrace = TimeSpan.Zero }, isUrgent: true);

    /// <summary>Drops a departed process without open attempts. This needs no journal entry, because a record without
    /// attempts has no effect.</summary>
    public void RemoveProcess(Incarnation process)
    {
        // Drop the unsaved change only if the process still had a record. A cancelled grace period has no record any
        // more, but the cancellation must still be saved.
        if (recordsByProcess.Remove(process))
            unsavedRecords.Remove(process);
        inheritedProcesses.Remove(process);
    }

    public void Recover(ImmutableArray<AdoptingProcess> records)
    {
        foreach (var record in records)
            ApplyRecord(record);
    }

    public ImmutableArray<AdoptingProcess> TakeUnsavedRecords()
    {
        NeedsImmediateSave = false;
        if (unsavedRecords.Count == 0)
            return [];
        ImmutableArray<AdoptingProcess> taken = [.. unsavedRecords.Values];
        unsavedRecords.Clear();
        return taken;
    }

    /// <summary>Also drops disconnected processes without open attempts. One that is still alive reports again before
    /// it gets work.</summary>
    public ImmutableArray<AdoptingProcess> Snapshot(KnownNodes nodes, JobTable jobs)
    {
        var absent = recordsByProcess.Keys.Where(process => !nodes.ContainsProcess(process)).ToHashSet();
        if (absent.Count > 0)
            absent.ExceptWith(jobs.OpenAttemptPlacements.Select(placement => placement.On));
        foreach (var process in absent)
            RemoveProcess(process);
        return [.. recordsByProcess.Values];
    }

    private void ApplyAndMarkUnsaved(AdoptingProcess record, bool isUrgent)
    {
        if (recordsByProcess.GetValueOrDefault(record.Process) == record)
            return;
        ApplyRecord(record);
        unsavedRecords[record.Process] = record;
        NeedsImmediateSave |= isUrgent;
    }

    private void ApplyRecord(AdoptingProcess record)
    {
        RemoveProcess(record.Process);
        if (record.ReturnGrace <= TimeSpan.Zero)
            return;
        recordsByProcess[record.Process] = record;
        if (record.Supervisor != record.Process)
            inheritedProcesses.Add(record.Process);
    }
}
