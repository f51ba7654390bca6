namespace Dcron.Benchmarks;

/// <summary>HTTP jobs that are each due once per period. Every fiftieth job gets an error response.</summary>
/// <param name="Period">A divisor of 60.</param>
/// <param name="IsBurst">True if all jobs are due in the first second of the period; false if they are spread
/// evenly.</param>
internal sealed record Workload(string Name, int Jobs, int Period, bool IsBurst)
{
    private const int DefaultKeep = 1000;

    /// <summary>The number of the first job, so that several workloads can share a node.</summary>
    public int FirstJobNumber { get; init; }

    /// <summary>
    /// The <c>history.keep</c> of every job whose number is a multiple of <see cref="KeepEvery"/>. The others have the
    /// default.
    /// </summary>
    public int Keep { get; init; } = DefaultKeep;

    public int KeepEvery { get; init; } = 1;

    public IEnumerable<int> JobNumbers => Enumerable.Range(FirstJobNumber, Jobs);

    public bool ContainsJob(int job) => job >= FirstJobNumber && job < FirstJobNumber + Jobs;

    public int GetHistoryKeep(int job) => job % KeepEvery == 0 ? Keep : DefaultKeep;

    public static string JobName(int job) => $"call-{job:000000}";

    public static string GetUrlPath(int job) => $"/{(job % 50 == 49 ? "error" : "ok")}/{job}";

    /// <summary>The second of the period in which the job is due.</summary>
    public int GetDueSecond(int job) => IsBurst ? 0 : job % Period;

    /// <summary>The latest due time of the job at or before this Unix second.</summary>
    public long GetLatestDueTime(int job, long second) => second - ((second - GetDueSecond(job)) % Period);

    /// <summary>
    /// In milliseconds. A call does not carry its due time, so one that is a full period late is attributed to the
    /// next.
    /// </summary>
    public long GetLateness(Arrival call) => call.Millis - (GetLatestDueTime(call.Job, call.Millis / 1000) * 1000);

    public long CountDueTimesIn(Window window) =>
        JobNumbers.Sum(job => (GetLatestDueTime(job, window.To - 1) - GetLatestDueTime(job, window.From - 1)) / Period);

    public string CronSeconds(int job) => Period == 60 ? $"{GetDueSecond(job)}" : $"{GetDueSecond(job)}/{Period}";

    public override string ToString() => $"{Jobs:#,0} HTTP jobs, due {(IsBurst ? "together " : "")}every {Period} s";
}
