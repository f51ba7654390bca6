namespace Dcron.Benchmarks;

/// <summary>All scenarios, by their command-line names.</summary>
internal static class Catalogue
{
    private const string TimedScenarioOptions = "--jobs --seconds --settle";

    public static readonly IReadOnlyList<Entry> All =
    [
        new(
            "spread",
            "120,000 HTTP jobs, each due once a minute: lateness at nginx, CPU, bytes, memory, response times",
            $"{TimedScenarioOptions} --store",
            s => CreateHttpScenarios(s, CreateSpreadWorkloads(s), GetHttpScenarioTiming(s))
        ),
        new(
            "burst",
            "20,000 HTTP jobs, all due in the first second of each minute",
            $"{TimedScenarioOptions} --store",
            s => CreateHttpScenarios(s, CreateBurstWorkloads(s), GetHttpScenarioTiming(s))
        ),
        new(
            "typical",
            "500 shell jobs, minutes or hours apart: CPU and bytes of a lone run, lateness, memory",
            "--seconds --settle",
            s => [new Typical(s.GetTiming(30, 120, shortSeconds: Typical.SecondsBetweenRuns))],
            IsExcludedFromAll: true
        ),
        new(
            "aged",
            "1,000 HTTP jobs, each due every second, once the history has a million runs and is being trimmed",
            $"{TimedScenarioOptions} --store",
            s =>
                CreateHttpScenarios(
                    s,
                    s.GetJobCounts(20, 1000)
                        .Select(jobs => new Workload("aged", jobs, PeriodSeconds: 1, IsBurst: false)),
                    s.GetTiming(1100, 300)
                ),
            IsExcludedFromAll: true
        ),
        new(
            "trimming",
            "spread, with every job trimmed after each of its runs: the worst case for the history",
            $"{TimedScenarioOptions} --store",
            s =>
                CreateHttpScenarios(
                    s,
                    CreateSpreadWorkloads(s).Select(work => work with { Name = "trimming", CustomKeepJobStride = 1 }),
                    GetHttpScenarioTiming(s)
                ),
            IsExcludedFromAll: true
        ),
        new(
            "soak",
            "30 minutes of spread, burst, aged and shell jobs: whether memory, descriptors, disk and lateness level off",
            "--seconds --settle",
            s => [new Soak(s.IsShortRun, s.GetTiming(15, 1800, shortSeconds: 3))],
            IsExcludedFromAll: true
        ),
        new(
            "fires",
            "1,000, 10,000 and 20,000 no-op jobs, each due every second: lateness, CPU, bytes, memory",
            $"{TimedScenarioOptions} --store",
            s =>
                s.Stores.SelectMany(store =>
                    s.GetJobCounts(20, 1000, 10_000, 20_000).Select(jobs => new Fires(store, jobs, s.GetTiming(20, 30)))
                )
        ),
        new(
            "rate",
            "ever more of them: the most of which 99 % start within 1 s and all are in the history",
            $"{TimedScenarioOptions} --store",
            s =>
                s.Stores.Select(store => new HighestRate(
                    store,
                    s.GetJobCounts(20, HighestRate.DefaultJobCountSteps),
                    s.GetTiming(20, 15)
                ))
        ),
        new(
            "shell",
            "shells a second with their output captured, beside a bare loop of posix_spawn",
            TimedScenarioOptions,
            s => s.GetJobCounts(20, int.MaxValue).Select(jobs => new Shells(jobs, s.GetTiming(20, 15)))
        ),
        new("import", "10,000 jobs from a crontab by dcron, and by plain HTTP", "--jobs", s =>
            s.GetJobCounts(20, 10_000).Select(jobs => new Import(jobs))
        ),
        new(
            "many",
            "100,000 jobs due once a day: apply, memory, recovery after SIGTERM and after kill -9",
            "--jobs --settle",
            s => s.GetJobCounts(20, 100_000).Select(jobs => new ManyJobsScenario(jobs, s.GetTiming(10, 0).WarmUpTime))
        ),
        // The idle scenario has a longer warm-up, which keeps JIT compilation out of the measurement. The JIT
        // recompiles code after 30 calls, which takes ten minutes for a timer with a period of 20 s.
        new(
            "idle",
            "a node with ten crontab lines, of which none is due: wake-ups, CPU, private memory",
            TimedScenarioOptions,
            s => s.GetJobCounts(10, 10).Select(lines => new Idle(lines, s.GetTiming(660, 60)))
        ),
        new("apply", "100,000 jobs in one request, and once more", "--jobs --store", s =>
            s.Stores.SelectMany(store => s.GetJobCounts(20, 100_000).Select(jobs => new Apply(jobs, store)))
        ),
        new(
            "watchers",
            "1,000 watchers of the event stream: what they cost the active scheduler",
            "--seconds --settle",
            s => [new Watchers(s.IsShortRun ? 5 : 1000, s.GetTiming(60, 60))]
        ),
        new(
            "lists",
            "100,000 jobs: a page by filter and order; 50,000 jobs: 200 readers at once",
            "--jobs --seconds",
            s =>
                [
                    .. s.GetJobCounts(20, 100_000).Select(jobs => new Lists(jobs)),
                    .. s.GetJobCounts(20, 50_000)
                        .Select(jobs => new Readers(jobs, s.GetTiming(0, 15).MeasurementSeconds)),
                ]
        ),
        new("feed", "1,000 fires a second: what an api node costs the scheduler's node", TimedScenarioOptions, s =>
            s.GetJobCounts(20, 1000).Select(jobs => new Feed(jobs, s.GetTiming(20, 30)))
        ),
        new("tls", "1,000 fires a second between two nodes: what certificates cost", TimedScenarioOptions, s =>
            s.GetJobCounts(20, 1000).Select(jobs => new Tls(jobs, s.GetTiming(20, 30)))
        ),
        new(
            "peers",
            "spread and burst on Quartz.NET, Graphile Worker and Dcron; with --store postgresql, also Quartz.NET on that",
            $"{TimedScenarioOptions} --store",
            s =>
                CreateSpreadWorkloads(s)
                    .Concat(CreateBurstWorkloads(s))
                    .Select(work => new PeerCalls(work, s.Stores, GetHttpScenarioTiming(s))),
            IsExcludedFromAll: true
        ),
        new(
            "peers-spread",
            "only spread, on Quartz.NET and Dcron",
            $"{TimedScenarioOptions} --store",
            s =>
                CreateSpreadWorkloads(s)
                    .Select(work => new PeerCalls(work, s.Stores, GetHttpScenarioTiming(s), onlyQuartz: true)),
            IsExcludedFromAll: true
        ),
        new(
            "peers-burst",
            "only burst, on Quartz.NET and Dcron",
            $"{TimedScenarioOptions} --store",
            s =>
                CreateBurstWorkloads(s)
                    .Select(work => new PeerCalls(work, s.Stores, GetHttpScenarioTiming(s), onlyQuartz: true)),
            IsExcludedFromAll: true
        ),
        new(
            "peers-noop",
            "Quartz.NET, Hangfire and Dcron in turn: CPU a fire, the highest rate on PostgreSQL (--jobs: Dcron's steps)",
            TimedScenarioOptions,
            s => [new Peers(s.GetJobCounts(20, HighestRate.DefaultJobCountSteps), s.GetTiming(20, 15), s.IsShortRun)],
            IsExcludedFromAll: true
        ),
        new(
            "faults",
            "five nodes with adoption, and a kill, stop or freeze every 7 s: the runs that are more than 10 s late",
            TimedScenarioOptions,
            s => s.GetJobCounts(2, 20).Select(jobs => new FaultDelays(jobs, s.GetTiming(25, 105))),
            IsExcludedFromAll: true
        ),
        new(
            "executors",
            "2,000 fires a second on 3, 10 and 100 executor processes, with three scheduler nodes",
            $"{TimedScenarioOptions} --nodes",
            s =>
                s.GetJobCounts(20, 2000)
                    .Select(jobs => new Executors(s.GetNodeCounts(1, 3, 10, 100), jobs, s.GetTiming(16, 8))),
            IsExcludedFromAll: true
        ),
        new(
            "links",
            "5,000 simulated executors on real links: memory and CPU of the scheduler nodes, lists, a takeover",
            $"{TimedScenarioOptions} --nodes",
            s =>
                s.GetNodeCounts(20, 5000)
                    .SelectMany(nodes =>
                        s.GetJobCounts(20, 500).Select(jobs => new LinkedExecutors(nodes, jobs, s.GetTiming(16, 10)))
                    ),
            IsExcludedFromAll: true
        ),
        new(
            "fleet",
            "1,000 simulated executors with TLS, crontabs, replacements and a failover: bytes, CPU, memory, due times",
            "--nodes --seconds --settle",
            s => s.GetNodeCounts(20, 1000).Select(nodes => new Fleet(nodes, s.GetTiming(60, 900))),
            IsExcludedFromAll: true
        ),
        new(
            "day",
            "500 shell jobs, due each minute: the timeline and the run report for a day",
            "--jobs --settle --store",
            s =>
                s.GetJobCounts(10, 500)
                    .SelectMany(jobs => s.Stores.Select(store => new BusyDay(jobs, store, s.GetTiming(70, 1)))),
            IsExcludedFromAll: true
        ),
        new(
            "fleet-history",
            "50 runs on 1,000 simulated executors: job history, run report and job page",
            "--nodes",
            s => s.GetNodeCounts(20, 1000).Select(nodes => new FleetHistory(nodes, s.IsShortRun ? 3 : 50)),
            IsExcludedFromAll: true
        ),
        new(
            "fleet-retries",
            "5,000 simulated executors that all fail and retry once, beside all succeeding: CPU",
            "--nodes --seconds --settle",
            s => s.GetNodeCounts(20, 5000).Select(nodes => new FleetRetries(nodes, s.GetTiming(15, 8))),
            IsExcludedFromAll: true
        ),
        new(
            "pages",
            "the web UI with 100,000 jobs, and 50 pages open at once",
            TimedScenarioOptions,
            s =>
                s.GetJobCounts(2000, 100_000)
                    .Select(jobs => new Pages(
                        jobs,
                        s.IsShortRun ? 20 : 1000,
                        s.IsShortRun ? 2 : 50,
                        s.GetTiming(30, 30)
                    )),
            IsExcludedFromAll: true
        ),
        new(
            "apply-etcd",
            "apply --store etcd",
            "--jobs",
            s => s.GetJobCounts(20, 100_000).Select(jobs => new Apply(jobs, Store.Etcd)),
            IsExcludedFromAll: true
        ),
        new(
            "etcd",
            "the etcd plugin beside bare transactions: writing, replay, snapshots, memory an event",
            "--events",
            s => [new EtcdSpeed((int)(s.EventCount ?? (s.IsShortRun ? 20_000 : 300_000)))],
            IsExcludedFromAll: true
        ),
        new(
            "etcd-bounded",
            "10,000,000 events with snapshots, deletes and compaction: the size of etcd's database over time",
            "--events",
            s => [new EtcdBounded(s.EventCount ?? (s.IsShortRun ? 200_000 : 10_000_000))],
            IsExcludedFromAll: true
        ),
    ];

    /// <summary>The scenarios that run when none is named.</summary>
    public static IEnumerable<Entry> DefaultScenarios =>
        All.Where(entry => entry.Name is "spread" or "burst" or "shell");

    private static IEnumerable<Workload> CreateSpreadWorkloads(ScaleOptions s) =>
        s.GetJobCounts(20, 120_000).Select(jobs => CreateMinutelyWorkload(s, "spread", jobs, isBurst: false));

    private static IEnumerable<Workload> CreateBurstWorkloads(ScaleOptions s) =>
        s.GetJobCounts(20, 20_000).Select(jobs => CreateMinutelyWorkload(s, "burst", jobs, isBurst: true));

    // With the default retention, these jobs' history would first be trimmed after 17 hours, and then hourly. To
    // simulate that load, every seventh job keeps only one run, and is trimmed every minute from its second run on.
    // Seven is coprime with 60 and 50, so these jobs are spread evenly over due seconds and error responses.
    private static Workload CreateMinutelyWorkload(ScaleOptions s, string name, int jobs, bool isBurst) =>
        new(name, jobs, s.IsShortRun ? 1 : 60, isBurst) { CustomHistoryKeep = 1, CustomKeepJobStride = 7 };

    private static Timing GetHttpScenarioTiming(ScaleOptions s) => s.GetTiming(125, 60);

    private static IEnumerable<Scenario> CreateHttpScenarios(
        ScaleOptions s,
        IEnumerable<Workload> workloads,
        Timing timing
    ) => from store in s.Stores from work in workloads select new HttpCalls(work, store, timing);

    /// <param name="SupportedOptions">The <see cref="ScaleOptions"/> options that the scenario supports.</param>
    /// <param name="IsExcludedFromAll">Excludes the scenario from <c>all</c>, because it is slow or needs more than .NET and
    /// nginx.</param>
    internal sealed record Entry(
        string Name,
        string Description,
        string SupportedOptions,
        Func<ScaleOptions, IEnumerable<Scenario>> CreateScenarios,
        bool IsExcludedFromAll = false
    );
}

/// <summary>Scale overrides from the command line. A null value selects the scenario's default.</summary>
internal sealed record ScaleOptions(
    bool IsShortRun = false,
    int[]? JobCounts = null,
    int? MeasurementSeconds = null,
    int? WarmUpSeconds = null,
    long? EventCount = null
)
{
    public IReadOnlyList<Store> Stores { get; init; } = [Store.SQLite];

    public int[]? NodeCounts { get; init; }

    public int[] GetNodeCounts(int inShort, params int[] inFull) => NodeCounts ?? (IsShortRun ? [inShort] : inFull);

    public int[] GetJobCounts(int inShort, params int[] inFull) => JobCounts ?? (IsShortRun ? [inShort] : inFull);

    public Timing GetTiming(int settle, int seconds, int shortSeconds = 1) =>
        new(
            TimeSpan.FromSeconds(WarmUpSeconds ?? (IsShortRun ? 0 : settle)),
            MeasurementSeconds ?? (IsShortRun ? shortSeconds : seconds)
        );
}
