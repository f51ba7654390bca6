namespace Dcron.Benchmarks;

/// <summary>HTTP jobs that are each due once per period. Every fiftieth job gets an error response.</summary>
/// <param name="PeriodSeconds">A divisor of 60.</param>
/// <param name="IsBurst">True if all jobs are due in the first second of the period; false if they are spread
/// evenly.</param>
internal sealed record Workload(string Name, int JobCount, int PeriodSeconds, bool IsBurst)
{
    private const int DefaultHistoryKeep = 1000;
    private const int MaxUsualResponseMillis = 200;
    private const int MaxSlowResponseMillis = 3000;

    /// <summary>The number of the first job, so that several workloads can share a node.</summary>
    public int FirstJobNumber { get; init; }

    /// <summary>The <c>history.keep</c> of every job whose number is a multiple of <see cref="CustomKeepJobStride"/>.
    /// The others have the default.</summary>
    public int CustomHistoryKeep { get; init; } = DefaultHistoryKeep;

    public int CustomKeepJobStride { get; init; } = 1;

    public IEnumerable<int> JobNumbers => Enumerable.Range(FirstJobNumber, JobCount);

    /// <summary>True for <c>spread</c> at its default size, to which the targets apply.</summary>
    public bool IsReference => this is { Name: "spread", JobCount: 120_000 };

    public int MaxResponseMillis => HasSlowResponses ? MaxSlowResponseMillis : MaxUsualResponseMillis;

    // A response that outlasts the period would make its job skip a due time.
    private bool HasSlowResponses => PeriodSeconds * 1000 > MaxSlowResponseMillis;

    public bool ContainsJob(int job) => job >= FirstJobNumber && job < FirstJobNumber + JobCount;

    public int GetHistoryKeep(int job) => job % CustomKeepJobStride == 0 ? CustomHistoryKeep : DefaultHistoryKeep;

    public static string GetJobName(int job) => $"call-{job:000000}";

    /// <summary>The URL tells the receiver how to respond, so every scheduler gets the same responses.</summary>
    public string GetUrlPath(int job) =>
        FormattableString.Invariant(
            $"/{(job % 50 == 49 ? "error" : "ok")}/{job}?wait={GetResponseMillis(job) / 1000m}"
        );

    /// <summary>The second of the period in which the job is due.</summary>
    public int GetDueSecond(int job) => IsBurst ? 0 : job % PeriodSeconds;

    /// <summary>The latest due time of the job at or before this Unix second.</summary>
    public long GetLatestDueTime(int job, long second) => second - ((second - GetDueSecond(job)) % PeriodSeconds);

    /// <summary>A call's lateness in milliseconds. A call does not carry its due time, so a call that is a full period
    /// late is attributed to the next due time.</summary>
    public long GetLateness(Arrival call) =>
        call.ArrivalUnixMillis - (GetLatestDueTime(call.JobNumber, call.ArrivalUnixMillis / 1000) * 1000);

    public long CountDueTimesIn(Window window) =>
        JobNumbers.Sum(job =>
            (GetLatestDueTime(job, window.EndUnixSeconds - 1) - GetLatestDueTime(job, window.StartUnixSeconds - 1))
            / PeriodSeconds
        );

    public string GetCronSecondsField(int job) =>
        PeriodSeconds == 60 ? $"{GetDueSecond(job)}" : $"{GetDueSecond(job)}/{PeriodSeconds}";

    public IEnumerable<(string Name, string Document)> CreateJobDocuments(string receiverUrl) =>
        JobNumbers.Select(job =>
            (
                GetJobName(job),
                $$"""
                {"schedule": "{{GetCronSecondsField(job)}} * * * * *", "timezone": "Europe/Berlin",
                 "labels": {"team": "team-{{job % 20}}"}, "timeout": "30s",
                 "overlap": "skip", "history": {"keep": {{GetHistoryKeep(job)}} },
                 "work": {"kind": "http", "url": "{{receiverUrl}}{{GetUrlPath(job)}}"} }
                """.ReplaceLineEndings("")
            )
        );

    public override string ToString() =>
        $"{JobCount:#,0} HTTP jobs, due {(IsBurst ? "together " : "")}every {PeriodSeconds} s";

    // One job in 101 takes seconds. 101 and 181 are prime, so each due second has the same mix.
    private int GetResponseMillis(int job) =>
        HasSlowResponses && job % 101 == 100
            ? MaxSlowResponseMillis - (job % 2001)
            : MaxUsualResponseMillis - (job % 181);
}
