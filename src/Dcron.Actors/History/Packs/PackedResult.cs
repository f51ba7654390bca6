namespace Dcron.Actors.History.Packs;

/// <summary>A decoded pack entry, linked by <see cref="PreviousEntry"/> to the other entries of its
/// execution.</summary>
internal sealed class PackedResult
{
    public required JobId Job { get; init; }
    public required long DueUnixSeconds { get; init; }
    public required string Node { get; init; }
    public required long WriteOrder { get; init; }
    public required bool IsTombstone { get; init; }
    public required Trigger Trigger { get; init; }
    public required long Revision { get; init; }
    public required int? ExitCode { get; init; }
    public required long? PlannedAtUnixMs { get; init; }
    public required long? IntendedStartUnixMs { get; init; }
    public required long StartedAtUnixMs { get; init; }
    public required long FinishedAtUnixMs { get; init; }
    public required ResourceUsage? Usage { get; init; }

    /// <summary>The previously read entry of the same execution, from another node or a duplicate. Usually
    /// null.</summary>
    public PackedResult? PreviousEntry { get; set; }

    public ExecutionId Id => ExecutionId.Scheduled(Job, DateTimeOffset.FromUnixTimeSeconds(DueUnixSeconds));

    /// <summary>Whether the execution has a result that no tombstone invalidates.</summary>
    public bool HasValidResult =>
        PreviousEntry is null ? !IsTombstone : GetLatestPerNode().Any(end => !end.IsTombstone);

    public IEnumerable<PackedResult> GetLatestPerNode()
    {
        if (PreviousEntry is null)
            return [this];
        var all = new List<PackedResult>();
        for (var end = this; end is not null; end = end.PreviousEntry)
            all.Add(end);
        return all.OrderByDescending(end => end.WriteOrder).DistinctBy(end => end.Node);
    }

    public IEnumerable<AttemptRecord> ToRecords() =>
        GetLatestPerNode().Where(end => !end.IsTombstone).Select(end => end.ToRecord());

    /// <summary>Merges the packed results with the execution's rows.</summary>
    /// <param name="inRows">The execution's rows, or null. They must include output, which affects their evidence
    /// score.</param>
    public RecordedExecution MergeWith(RecordedExecution? inRows)
    {
        if (inRows is null && PreviousEntry is null)
            return new RecordedExecution(Id, [ToRecord()]);
        var best = (inRows?.Attempts ?? [])
            .Concat(ToRecords())
            .GroupBy(a => a.Id, (_, records) => records.Aggregate(Evidence.ChooseMoreReliable));
        var ordered = best.OrderBy(a => a.Id.Node, StringComparer.Ordinal).ThenBy(a => a.Id.Number);
        return new RecordedExecution(Id, [.. ordered]);
    }

    /// <summary>Merges packed results into listed executions, which have no output. The order is undefined.</summary>
    public static async Task<IEnumerable<RecordedExecution>> MergeAllAsync(
        IRowStore rows,
        IEnumerable<PackedResult> packed,
        IEnumerable<RecordedExecution> inRows,
        CancellationToken cancel
    )
    {
        var all = inRows.ToDictionary(e => e.Id);
        foreach (var result in packed)
            all[result.Id] = await result.MergeWithoutOutputAsync(rows, hasRows: all.ContainsKey(result.Id), cancel);
        return all.Values;
    }

    // Merges the packed results with the execution's rows, and omits the output. The extra read is rare: few packed
    // executions also have rows, and only until their job's next trim.
    public async ValueTask<RecordedExecution> MergeWithoutOutputAsync(
        IRowStore rows,
        bool hasRows,
        CancellationToken cancel
    )
    {
        if (!hasRows)
            return MergeWith(null);
        var merged = MergeWith(await rows.FindAsync(Id, cancel));
        return merged with { Attempts = [.. merged.Attempts.Select(a => a with { Output = "" })] };
    }

    private static DateTimeOffset? ToInstant(long? millis) =>
        millis is null ? null : DateTimeOffset.FromUnixTimeMilliseconds(millis.Value);

    private AttemptRecord ToRecord()
    {
        var startedAt = ToInstant(StartedAtUnixMs);
        var finishedAt = DateTimeOffset.FromUnixTimeMilliseconds(FinishedAtUnixMs);
        var result = new AttemptResult(Outcome.Succeeded, ExitCode, "", startedAt, finishedAt) { Usage = Usage };
        return new(new AttemptId(Id, Node, 1), Trigger, Revision, result, "", 0, HistoryPolicy.Default)
        {
            ExpectedStartAt = ToInstant(IntendedStartUnixMs),
            PlannedAt = ToInstant(PlannedAtUnixMs),
        };
    }
}
