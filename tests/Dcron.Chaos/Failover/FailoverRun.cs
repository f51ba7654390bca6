using System.Net;
using Dcron.Chaos.Checker;
using Dcron.Chaos.Operation;
using Dcron.Chaos.Topology;
using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Failover;

/// <summary>Repeatedly injects faults into a real cluster and measures each failover. Disposing it removes everything
/// except the logs.</summary>
internal sealed class FailoverRun(FailoverOptions options, Action<string> say) : IAsyncDisposable
{
    // Longer than arm-ahead (15 s), so all upcoming attempts are armed before the steady period begins.
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(18);
    private static readonly TimeSpan SteadyDuration = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan AccountingTimeout = TimeSpan.FromSeconds(60);

    // Shifts each fault's offset within a second, so that faults occur before, at and after a due time.
    private const double PhaseStep = 0.618034;

    private readonly ChaosEnvironment site = new(options.Store, options.Dcrond, options.Loopback, say);
    private readonly List<RoundResult> rounds = [];
    private EventLog events = new();
    private ApiClient? api;
    private MachineLoad? load;

    /// <summary>The directory for logs, the ledger and the round reports.</summary>
    public string OutputDirectory { get; } = Path.GetFullPath(Path.Combine("artifacts", "takeover"));

    private string LogDirectory => Path.Combine(OutputDirectory, "logs");

    public IReadOnlyList<RoundResult> Rounds => rounds;

    /// <summary>Average cores in use since the rounds began: in total, and by other programs.</summary>
    public (double All, double Others) Cores => load?.GetAverageCores() ?? (0, 0);

    /// <exception cref="ChaosException">The run cannot be set up on this machine, or the cluster does not
    /// recover.</exception>
    public async Task ExecuteAsync(CancellationToken stop)
    {
        if (Directory.Exists(OutputDirectory))
            Directory.Delete(OutputDirectory, recursive: true);
        Directory.CreateDirectory(LogDirectory);
        events = new EventLog(Path.Combine(OutputDirectory, "events.log"));
        var layout =
            options.DedicatedExecutors == 0
                ? Layout.AllRoles
                : Layout.WithDedicatedExecutors(options.DedicatedExecutors);
        await site.BuildAsync(layout with { Orphans = options.Orphans }, LogDirectory, shiftsClocks: false, events);
        api = new ApiClient(site.Cluster);
        await site.StartAsync(api.Http, stop);

        var ledger = new Ledger(Path.Combine(OutputDirectory, "ledger"));
        var lasting = FailoverJobs.CreatePermanentJobs(options.Jobs);
        var edited = FailoverJobs.CreateEditedJobs(1);
        foreach (var job in lasting.Concat(edited))
            await PutAsync(job, ledger, stop);
        var strikes = options
            .SelectedFaults.Where(s => s.Kind != FailoverFaultKind.Cut || site.Network.Faults.Contains("cut"))
            .ToList();
        load = new MachineLoad();
        var number = 0;
        for (var i = 0; i < options.Rounds; i++)
        {
            foreach (var strike in strikes)
            {
                await Wait.UntilAsync(
                    "all nodes are up before the next fault",
                    ChaosEnvironment.StartupTimeout,
                    () => site.Cluster.AreAllNodesUpAsync(api.Http),
                    stop
                );
                await RunRoundAsync(++number, strike, lasting, ledger, stop);
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await site.DisposeAsync();
        api?.Dispose();
        events.Dispose();
    }

    private async Task RunRoundAsync(
        int number,
        FailoverFault strike,
        IReadOnlyList<ChaosJob> lasting,
        Ledger ledger,
        CancellationToken stop
    )
    {
        await Wait.ForAsync(SettleTime, stop);
        var from = TimeProvider.System.GetUtcNow();
        await Wait.ForAsync(SteadyDuration, stop);
        var (victims, term) = await ChooseTargetsAsync(strike, stop);
        var collector = new Collector(api!);
        var armed = await collector.GetArmedAsync();
        var edited = FailoverJobs.CreateEditedJobs(number + 1);
        var fresh = FailoverJobs.CreateTemporaryJobs(number);
        foreach (var job in fresh)
            await PutAsync(job, ledger, stop);
        var made = TimeProvider.System.GetUtcNow();

        await Wait.ForAsync(GetDelayUntilPhase(number * PhaseStep % 1), stop);
        stop.ThrowIfCancellationRequested();
        // These edits are in flight when the fault is injected.
        var edits = Task.WhenAll(edited.Select(job => PutAsync(job, ledger, stop)));
        var struck = DateTimeOffset.MinValue;
        await new FaultInjector(site, events).InjectAsync(strike, victims, at => struck = at, stop);
        var end = struck + RoundResult.PostFaultWindow;
        if (end - TimeProvider.System.GetUtcNow() is var rest && rest > TimeSpan.Zero)
            await Wait.ForAsync(rest, stop);
        await edits;
        stop.ThrowIfCancellationRequested();

        List<DueTime> due =
        [
            .. GetDueTimes(lasting.Concat(edited), from, end),
            .. GetDueTimes(fresh, made.AddSeconds(1), end),
        ];
        await Wait.UntilAsync(
            "all nodes are up after the fault",
            ChaosEnvironment.StartupTimeout,
            () => site.Cluster.AreAllNodesUpAsync(api!.Http),
            stop
        );
        var accounting = await WaitForAccountingAsync(collector, due, ledger, from, end, stop);
        var log = ReadLogs(struck);
        var result = RoundResult.Evaluate(
            new Round
            {
                Strike = strike,
                TargetNodes = [.. victims.Select(v => v.Name)],
                FaultTime = struck,
                Due = due,
                Armed = armed,
                Accounting = accounting,
                TimeToNewTerm = NodeLog.GetTimeToNewTerm(log, term, struck),
                RecentlyChangedJobs = edited.Concat(fresh).Select(j => j.Name).ToHashSet(),
                JobsThatMaySkip = lasting.Where(j => j.ForbidsOverlap).Select(j => j.Name).ToHashSet(),
                Ledger = [.. ledger.Read().Where(l => l.Due >= from)],
            }
        );
        rounds.Add(result);
        say($"{number}: {FailoverReport.FormatSummaryLine(result)}");
        await File.WriteAllLinesAsync(
            Path.Combine(OutputDirectory, $"round-{number:00}-{strike.Name.Replace(' ', '-')}.txt"),
            FailoverReport.FormatDetails(result, log),
            stop
        );
        foreach (var job in fresh)
            await SendWithRetryAsync(HttpMethod.Delete, job.Name, document: null, stop);
    }

    private async Task<(IReadOnlyList<DcronNode> Victims, long Term)> ChooseTargetsAsync(
        FailoverFault strike,
        CancellationToken stop
    )
    {
        (string Node, long Term)? scheduler = null;
        await Wait.UntilAsync(
            "a node schedules",
            ChaosEnvironment.StartupTimeout,
            async () => (scheduler = await api!.FindActiveSchedulerAsync(stop)) is not null,
            stop
        );
        var (name, term) = scheduler!.Value;
        var nodes = site.Cluster.Nodes;
        var schedulers = site.Cluster.SchedulerNodes.OrderByDescending(n => n.Name == name);
        return (
            strike.Kind switch
            {
                // The last node is a dedicated executor, if the cluster has any.
                FailoverFaultKind.KillOther => [nodes.Last(n => n.Name != name)],
                FailoverFaultKind.KillTwo => [.. schedulers.Take(2)],
                FailoverFaultKind.KillAll => [.. schedulers],
                _ => [.. schedulers.Take(1)],
            },
            term
        );
    }

    // Polls until the outcome of every due time is known, or the timeout expires.
    private static async Task<IReadOnlyList<AccountedDue>> WaitForAccountingAsync(
        Collector collector,
        IReadOnlyList<DueTime> due,
        Ledger ledger,
        DateTimeOffset from,
        DateTimeOffset end,
        CancellationToken stop
    )
    {
        IReadOnlyList<AccountedDue> accounting = [];
        await Wait.TryUntilAsync(
            AccountingTimeout,
            async () =>
            {
                accounting = await collector.GetAccountingAsync(due.Select(d => d.Job).Distinct(), from, end);
                var final = accounting
                    .Where(a => a.Outcome is "Succeeded" or "Failed" or "Lost" or "Skipped")
                    .Select(a => ExecutionName.Format(a.Job, a.Due))
                    .ToHashSet();
                var started = ledger.Read().Where(l => l.IsStart).Select(l => l.Execution).ToHashSet();
                return due.All(d => final.Contains(d.Execution) || started.Contains(d.Execution));
            },
            stop
        );
        return accounting;
    }

    private List<LogLine> ReadLogs(DateTimeOffset near) =>
        [
            .. site.Cluster.Nodes.SelectMany(n =>
                NodeLog.Parse(n.Name, File.ReadLines(Path.Combine(LogDirectory, $"{n.Name}.log")), near)
            ),
        ];

    private Task PutAsync(ChaosJob job, Ledger ledger, CancellationToken stop) =>
        SendWithRetryAsync(HttpMethod.Put, job.Name, job.ToDocument(ledger.DirectoryPath), stop);

    private async Task SendWithRetryAsync(HttpMethod method, string job, object? document, CancellationToken stop)
    {
        var last = "";
        var done = await Wait.TryUntilAsync(
            ChaosEnvironment.StartupTimeout,
            async () =>
            {
                var (status, body) = await api!.TrySendAsync(method, $"api/jobs/{job}", document, stop);
                last = $"{(int)status} {body}";
                if (status == HttpStatusCode.BadRequest)
                    throw new ChaosException($"{method} of {job} was refused: {body}");
                return (int)status is >= 200 and < 300
                    || (method == HttpMethod.Delete && status == HttpStatusCode.NotFound);
            },
            stop
        );
        if (!done)
            throw new ChaosException(
                $"{method} of {job} was not acknowledged in {ChaosEnvironment.StartupTimeout.TotalMinutes} minutes: {last}"
            );
    }

    private static IEnumerable<DueTime> GetDueTimes(
        IEnumerable<ChaosJob> jobs,
        DateTimeOffset from,
        DateTimeOffset to
    ) => jobs.SelectMany(j => j.Schedule!.GetDueTimesBetween(from, to).Select(due => new DueTime(j.Name, due)));

    private static TimeSpan GetDelayUntilPhase(double phase)
    {
        var now = TimeProvider.System.GetUtcNow();
        var into = now.Ticks % TimeSpan.TicksPerSecond / (double)TimeSpan.TicksPerSecond;
        return TimeSpan.FromSeconds((phase - into + 1) % 1);
    }
}
