namespace Dcron.Core.RunReports;

/// <param name="Cells">One per column. A cell is null if the job was not due then, or its workflow has not reached
/// it.</param>
public sealed record RunGridRow(JobId Job, ImmutableArray<DueFate?> Cells);

/// <summary>A grid of outcomes, with a row per job and a column per recent due time.</summary>
/// <param name="ColumnDueTimes">Newest first.</param>
/// <param name="HasOlderDueTimes">There are due times before the last column.</param>
public sealed record RunGrid(
    ImmutableArray<DateTimeOffset> ColumnDueTimes,
    ImmutableArray<RunGridRow> Rows,
    bool HasOlderDueTimes
)
{
    public const int MaxRows = 50;
    public const int MaxColumns = 24;

    /// <summary>Jobs whose history could not be read. Their rows are empty.</summary>
    public ImmutableArray<JobId> JobsWithUnreadableHistory { get; init; } = [];

    public static RunGrid Create(IEnumerable<JobId> jobs, IEnumerable<DueFate> fates)
    {
        var cells = fates.ToLookup(fate => (fate.Job, fate.Due));
        var dueTimes = cells.Select(cell => cell.Key.Due).Distinct().OrderDescending().ToList();
        ImmutableArray<DateTimeOffset> columns = [.. dueTimes.Take(MaxColumns)];
        ImmutableArray<DueFate?> CellsOf(JobId job) => [.. columns.Select(due => cells[(job, due)].FirstOrDefault())];
        var rows = jobs.Select(job => new RunGridRow(job, CellsOf(job)));
        return new RunGrid(columns, [.. rows], dueTimes.Count > MaxColumns);
    }
}
