using System.Net;
using System.Text.Json.Nodes;
using Dcron.Chaos.Checker;
using Dcron.Chaos.Failover;
using Dcron.Chaos.Nemesis;
using Dcron.Chaos.Operation;
using Dcron.Chaos.Topology;
using Dcron.Chaos.Workload;

namespace Dcron.Chaos;

/// <summary>One chaos run, from creating the machines to collecting the evidence. Disposing it removes everything
/// except the logs.</summary>
internal sealed class Run(Options options, Action<string> log) : IAsyncDisposable
{
    // This timeout starts once all nodes are back, so it needs no allowance for the return grace.
    private static readonly TimeSpan SettleTimeout = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan QuietPeriod = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(10);

    private readonly ChaosEnvironment site = new(options.Store, options.Dcrond, options.Loopback, log);
    private ApiClient? api;
    private DateTimeOffset end;

    /// <summary>The directory for logs, ledgers and the report.</summary>
    public string OutputDirectory { get; } = Path.GetFullPath(Path.Combine("artifacts", "chaos", $"{options.Seed}"));

    public IReadOnlyCollection<string> SchedulerNodes => [.. site.Cluster.SchedulerNodes.Select(n => n.Name)];

    public EventLog FaultLog { get; private set; } = new();

    public EventLog ClientLog { get; private set; } = new();

    /// <exception cref="ChaosException">The run cannot be set up on this machine.</exception>
    public async Task<Evidence> ExecuteAsync(CancellationToken stop)
    {
        if (Directory.Exists(OutputDirectory))
            Directory.Delete(OutputDirectory, recursive: true);
        var logs = Directory.CreateDirectory(Path.Combine(OutputDirectory, "logs")).FullName;
        FaultLog = new EventLog(Path.Combine(OutputDirectory, "nemesis.log"));
        ClientLog = new EventLog(Path.Combine(OutputDirectory, "client.log"));

        var layout = options.Storm
            ? Layout.Mixed
            : Layout.WithDedicatedExecutors(executors: 5) with
            {
                SchedulersExecute = options.SchedulersExecute,
            };
        layout = layout with { Tls = !options.WithoutTls, Orphans = options.Orphans, Crontabs = WatchedCrontabs };
        var fakeTime = await site.BuildAsync(layout, logs, IsFaultSelected("clock"), FaultLog);
        api = new ApiClient(site.Cluster);
        await site.StartAsync(api.Http, stop);
        var nodes = (await api.GetAsync("api/nodes"))!.Value.GetProperty("items").EnumerateArray();
        var linked = nodes.Where(n => n.TryGetProperty("linked", out _)).Select(n => n.GetProperty("name").GetString());
        log(
            $"{(options.WithoutTls ? "no TLS" : "TLS")}; orphans = {options.Orphans}; linked executors: {string.Join(' ', linked)}"
        );
        var arena = new FaultContext(site.Cluster, site.Store, site.Network, api, FaultLog)
        {
            IsStorm = options.Storm,
            RunDirectory = OutputDirectory,
        };
        return await RunWorkloadWithFaultsAsync(arena, GetAvailableFaults(site.Network, fakeTime), stop);
    }

    public async ValueTask DisposeAsync()
    {
        await site.DisposeAsync();
        api?.Dispose();
        FaultLog.Dispose();
        ClientLog.Dispose();
    }

    private bool IsAdoptionEnabled => options.Orphans == "adopt";

    private Crontabs? WatchedCrontabs => options.Crontabs ? new(Path.Combine(OutputDirectory, "crontabs")) : null;

    private bool IsFaultSelected(string fault) => options.Only?.Contains(fault) ?? true;

    private IReadOnlyList<Fault> GetAvailableFaults(INetwork network, string? fakeTime)
    {
        var capabilities = new HashSet<string>(network.Faults);
        if (network.UsesNamespaces)
            capabilities.Add("real");
        if (IsAdoptionEnabled)
            capabilities.Add("adopt");
        if (fakeTime is not null)
            capabilities.Add("clock");
        List<Fault> possible =
        [
            .. Faults.All.Where(f =>
                IsFaultSelected(f.Kind) && (f.RequiredCapability is null || capabilities.Contains(f.RequiredCapability))
            ),
        ];
        log($"faults: {string.Join(' ', possible.Select(f => f.Kind).DefaultIfEmpty("none"))}");
        return possible;
    }

    private async Task<Evidence> RunWorkloadWithFaultsAsync(
        FaultContext arena,
        IReadOnlyList<Fault> faults,
        CancellationToken stop
    )
    {
        var ledger = new Ledger(Path.Combine(OutputDirectory, "ledger"));
        var requests = new Requests(api!, ClientLog);
        var client = new Operator(api!, requests, ledger, options.Seed);
        var began = TimeProvider.System.GetUtcNow();
        log($"all nodes are up; putting {options.Jobs} jobs");
        var mix = Mix.Generate(options.Jobs, options.Seed);
        await client.PutAllAsync(mix, stop);
        await Wait.ForAsync(WarmUp, stop);

        log($"{options.Minutes} minutes of faults");
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stop);
        over.CancelAfter(TimeSpan.FromMinutes(options.Minutes));
        var handouts = new ArmedAttemptWatcher(site.Cluster, api!.Http);
        await Task.WhenAll(
            new FaultLoop(arena, faults, options.Seed).RunAsync(over.Token),
            client.RunRandomActionsAsync(over.Token),
            new GroupPauser(requests, options.Seed, arena.JobFaultLock).RunAsync(over.Token),
            WatchedCrontabs?.RedeployAsync(options.Seed, over.Token) ?? Task.CompletedTask,
            ReportProgressAsync(arena, ledger, over.Token),
            handouts.WatchAsync(over.Token)
        );
        stop.ThrowIfCancellationRequested();
        await SettleAsync(client, ledger, stop);
        var evidence = await CollectEvidenceAsync(mix, began, stop) with
        {
            Ledger = ledger.Read(),
            Calls = requests.Calls,
            Deaths = site.Cluster.Deaths,
            Shifts = arena.Shifts,
            Faults = arena.Spans,
            Lives = site.Cluster.Lives,
            Terms = ReadTerms(began),
            ArmedNodes = handouts.ArmedNodes,
            Probes = arena.Probes,
            ReturnGrace = IsAdoptionEnabled ? Survival.ReturnGrace : null,
        };
        var survivors = new EvidenceIndex(evidence)
            .Survival.ProtectedCommands.Select(start => start.Execution)
            .Distinct();
        return evidence with { Outputs = await new Collector(api!).GetOutputsAsync(survivors) };
    }

    private List<TermBegan> ReadTerms(DateTimeOffset near) =>
        [
            .. site
                .Cluster.SchedulerNodes.SelectMany(n =>
                    NodeLog.FindTerms(
                        NodeLog.Parse(
                            n.Name,
                            File.ReadLines(Path.Combine(OutputDirectory, "logs", $"{n.Name}.log")),
                            near
                        )
                    )
                )
                .OrderBy(t => t.At),
        ];

    private async Task ReportProgressAsync(FaultContext arena, Ledger ledger, CancellationToken stop)
    {
        var began = TimeProvider.System.GetUtcNow();
        var before = ledger.CountStarts();
        while (!stop.IsCancellationRequested)
        {
            await Wait.ForAsync(ProgressInterval, stop);
            var now = ledger.CountStarts();
            var scheduler = stop.IsCancellationRequested ? null : await api!.FindActiveSchedulerAsync(stop);
            log(
                $"{(TimeProvider.System.GetUtcNow() - began).TotalSeconds, 4:0} s  {now} launches ({(now - before) / ProgressInterval.TotalSeconds:0.0}/s)  "
                    + $"{(scheduler is { } s ? $"{s.Node} term {s.Term}" : "no scheduler")}  {arena.Spans.Count} faults{(arena.ActiveFaults.Length == 0 ? "" : ", now: " + arena.ActiveFaults)}"
            );
            before = now;
        }
    }

    // Waits for all nodes, lets the jobs run briefly and then pauses them. Every earlier due time must reach a final
    // outcome.
    private async Task SettleAsync(Operator client, Ledger ledger, CancellationToken stop)
    {
        log("faults are over; waiting for all nodes");
        var whole = await Wait.TryUntilAsync(
            ChaosEnvironment.StartupTimeout,
            () => site.Cluster.AreAllNodesUpAsync(api!.Http),
            stop
        );
        if (!whole)
            throw new ClusterBrokenException(
                $"{ChaosEnvironment.StartupTimeout.TotalMinutes:0} minutes after the last fault the nodes are not a whole cluster."
            );
        await client.ResumeAllAsync(stop);
        await Wait.ForAsync(WarmUp, stop);
        end = TimeProvider.System.GetUtcNow();
        await client.PauseAllAsync(stop);
        log($"all jobs are paused after {ledger.CountStarts()} launches; waiting for what runs");
        if (WatchedCrontabs is { } lines)
            await SettleCrontabsAsync(lines, stop);
    }

    private async Task SettleCrontabsAsync(Crontabs lines, CancellationToken stop)
    {
        var before = lines.ReadRuns().Count;
        var jobs = () => lines.ReadRuns().Skip(before).Select(run => run.Job).Distinct().ToList();
        if (
            !await Wait.TryUntilAsync(
                SettleTimeout,
                () => Task.FromResult(jobs().Count == Crontabs.Nodes.Length + 1),
                stop
            )
        )
            throw new ClusterBrokenException(
                $"After the last fault, only these crontab lines run: {string.Join(' ', jobs())}"
            );
        foreach (var job in jobs())
            await Wait.UntilAsync($"{job} is paused", SettleTimeout, async () => await IsPausedAsync(job), stop);
        log($"all crontab lines are paused after {lines.ReadRuns().Count} launches");

        async Task<bool> IsPausedAsync(string job) =>
            await api!.TrySendAsync(HttpMethod.Post, $"api/jobs/{job}/pause", null, stop)
                is (HttpStatusCode.OK, var body)
            && JsonNode.Parse(body)!["unreached"] is null or JsonArray { Count: 0 };
    }

    // A job that queues overlapping runs may have minutes of backlog, so the timeout applies only while there is no
    // progress.
    private static async Task<IReadOnlyList<string>> WaitForOpenExecutionsAsync(
        Collector collector,
        CancellationToken stop
    )
    {
        IReadOnlyList<string> open = [];
        var fewest = int.MaxValue;
        while (fewest > 0 && await Wait.TryUntilAsync(SettleTimeout, HasAdvancedAsync, stop))
            fewest = open.Count;
        return open;

        async Task<bool> HasAdvancedAsync()
        {
            if ((open = (await collector.GetJobsAsync()).Open).Count > 0)
                return open.Count < fewest;
            // Wait and check again, because dependent jobs start and history records are written shortly after an
            // execution ends.
            await Wait.ForAsync(QuietPeriod, stop);
            return (open = (await collector.GetJobsAsync()).Open).Count < fewest;
        }
    }

    private async Task<Evidence> CollectEvidenceAsync(
        IReadOnlyList<ChaosJob> mix,
        DateTimeOffset began,
        CancellationToken stop
    )
    {
        var collector = new Collector(api!);
        var open = await WaitForOpenExecutionsAsync(collector, stop);
        log(
            open.Count == 0
                ? "all attempts have ended; reading the history"
                : $"{open.Count} executions are open still; reading the history"
        );
        var (present, _) = await collector.GetJobsAsync();
        List<string> names = [.. mix.Select(j => j.Name)];
        var lineRuns = WatchedCrontabs?.ReadRuns() ?? [];
        return new Evidence
        {
            LineRuns = lineRuns,
            LineHistory = await collector.GetHistoryAsync(lineRuns.Select(run => run.Job).Distinct()),
            Jobs = mix.ToDictionary(j => j.Name),
            JobsAtEnd = present,
            Ledger = [],
            StillOpen = open,
            End = end,
            History = await collector.GetHistoryAsync(names),
            Accounting = await collector.GetAccountingAsync(names.Where(present.Contains), began.AddMinutes(-1), end),
            StartTimes = await collector.GetStartTimesAsync(
                mix.Where(j => j.Jitter > TimeSpan.Zero && present.Contains(j.Name)).Select(j => j.Name),
                began.AddMinutes(-1),
                end
            ),
        };
    }
}

/// <summary>The cluster did not recover after the last fault, which counts as a violation.</summary>
internal sealed class ClusterBrokenException(string message) : Exception(message);
