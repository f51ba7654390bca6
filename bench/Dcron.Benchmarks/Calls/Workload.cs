namespace Dcron.Benchmarks;

/// <summary>HTTP jobs that are each due once per period. Every fiftieth job gets an error response.</summary>
/// <param name="Period">In seconds; a divisor of 60.</param>
/// <param name="IsBurst">True if all jobs are due in the first second of the period; false if they are spread evenly.</param>
internal sealed record Workload(string Name, int Jobs, int Period, bool IsBurst)
{
    private const int DefaultKeep = 1000;

    /// <summary>The number of the first job, so that several workloads can share a node.</summary>
    public int First { get; init; }

    /// <summary>The <c>history.keep</c> of every job whose number is a multiple of <see cref="KeepEvery"/>. The others have the default.</summary>
    public int Keep { get; init; } = DefaultKeep;

    public int KeepEvery { get; init; } = 1;

    public IEnumerable<int> Numbers => Enumerable.Range(First, Jobs);

    public bool Has(int job) => job >= First && job < First + Jobs;

    public int KeepOf(int job) => job % KeepEvery == 0 ? Keep : DefaultKeep;

    public static string JobName(int job) => $"call-{job:000000}";

    public static string PathOf(int job) => $"/{(job % 50 == 49 ? "error" : "ok")}/{job}";

    /// <summary>The second of the period in which the job is due.</summary>
    public int SecondOf(int job) => IsBurst ? 0 : job % Period;

    /// <summary>The latest due time of the job at or before this Unix second.</summary>
    public long DueOf(int job, long second) => second - ((second - SecondOf(job)) % Period);

    /// <summary>In milliseconds. A call does not carry its due time, so one that is a full period late is attributed to the next.</summary>
    public long LatenessOf(Arrival call) => call.Millis - (DueOf(call.Job, call.Millis / 1000) * 1000);

    public long CountIn(Window window) => Numbers.Sum(job => (DueOf(job, window.To - 1) - DueOf(job, window.From - 1)) / Period);

    /// <summary>The seconds field of a cron expression.</summary>
    public string CronSeconds(int job) => Period == 60 ? $"{SecondOf(job)}" : $"{SecondOf(job)}/{Period}";

    public override string ToString() => $"{Jobs:#,0} HTTP jobs, due {(IsBurst ? "together " : "")}every {Period} s";
}
