using Dcron.Core.Executions;

namespace Dcron.Core.History;

/// <summary>
/// A job's history in a time range. Successes make up nearly all of it, so only their due times are kept.
/// </summary>
/// <param name="SuccessfulDueTimes">Due times whose only execution is the scheduled one, with all attempts successful. Oldest
/// first.</param>
/// <param name="OtherRecords">All other executions (without output and overrides), the skips, and the retention
/// cutoff.</param>
public sealed record JobSummary(JobId Job, ImmutableArray<DueSeries> SuccessfulDueTimes, RecordedRange OtherRecords)
{
    public static readonly RecordedRange NoOtherRecords = new([], []);

    /// <summary>Whether the job was left out of the summaries. If true, this summary is empty and the job's history
    /// must be read separately.</summary>
    public bool RequiresSeparateRead { get; init; }

    public static JobSummary Empty(JobId job) => new(job, [], NoOtherRecords);

    public static JobSummary Omitted(JobId job) => new(job, [], NoOtherRecords) { RequiresSeparateRead = true };

    /// <summary>Adds unsuccessful executions of due times that have no record.</summary>
    public JobSummary WithExecutions(IEnumerable<RecordedExecution> added) =>
        this with
        {
            OtherRecords = OtherRecords with
            {
                Executions = [.. OtherRecords.Executions.Concat(added).OrderBy(one => one.Id.Due)],
            },
        };

    /// <summary>Joins this summary with that of the range that follows it.</summary>
    public JobSummary Append(JobSummary later)
    {
        if (RequiresSeparateRead || later.RequiresSeparateRead)
            return Omitted(Job);
        var successes = SuccessfulDueTimes.AddRange(later.SuccessfulDueTimes);
        if (OtherRecords == NoOtherRecords)
            return new JobSummary(Job, successes, later.OtherRecords);
        var executions = OtherRecords.Executions.AddRange(later.OtherRecords.Executions);
        var skips = OtherRecords.Skips.Union(later.OtherRecords.Skips);
        var sortedSkips = skips.OrderBy(skip => skip.Through).ThenBy(skip => skip.After);
        var trimmed = Instants.Latest(OtherRecords.TrimmedThrough, later.OtherRecords.TrimmedThrough);
        return new JobSummary(Job, successes, new RecordedRange(executions, [.. sortedSkips], trimmed));
    }
}

/// <summary>Evenly spaced due times, in Unix seconds.</summary>
public readonly record struct DueSeries(long FirstUnixSeconds, long StepSeconds, int Count)
{
    public long LastUnixSeconds => FirstUnixSeconds + (StepSeconds * (Count - 1));

    public void CopyTo(List<long> dueTimes)
    {
        for (var i = 0; i < Count; i++)
            dueTimes.Add(FirstUnixSeconds + (StepSeconds * i));
    }

    /// <summary>Returns false if the due time does not continue the series.</summary>
    internal static bool TryExtend(ref DueSeries series, long due)
    {
        if (series.Count == 0)
            series = new DueSeries(due, 0, 1);
        else if (due == series.LastUnixSeconds)
            return true;
        else if (series.Count == 1)
            series = new DueSeries(series.FirstUnixSeconds, due - series.FirstUnixSeconds, 2);
        else if (due == series.LastUnixSeconds + series.StepSeconds)
            series = new DueSeries(series.FirstUnixSeconds, series.StepSeconds, series.Count + 1);
        else
            return false;
        return true;
    }
}
