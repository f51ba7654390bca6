using System.Net;
using Dcron.Chaos.Operation;
using Dcron.Chaos.Topology;
using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Rollback;

/// <summary>Takes one real cluster through store failovers. Disposing it removes everything except the logs.</summary>
internal sealed class RollbackRun : IAsyncDisposable
{
    private const int DailyJobsPerRound = 4;

    private static readonly TimeSpan RecoveryTimeout = TimeSpan.FromMinutes(3);

    // How long a round without loss waits for a false alert.
    private static readonly TimeSpan QuietPeriod = TimeSpan.FromSeconds(15);

    // It is not armed ahead, so each of its starts proves a journal write after its due time.
    private static readonly ChaosJob Dependent = new() { Name = "after-upstream", After = new("upstream") };

    private static readonly ChaosJob[] FrequentJobs =
    [
        new() { Name = "second", Schedule = new(1, 0) },
        new()
        {
            Name = "catch-up",
            Schedule = new(1, 0),
            Misfire = "all",
        },
        new()
        {
            Name = "no-overlap",
            Schedule = new(2, 0),
            Overlap = "skip",
        },
        new() { Name = "upstream", Schedule = new(1, 0) },
        Dependent,
    ];

    private readonly List<(StoreFailover Failover, DateTimeOffset At)> failovers = [];
    private readonly string store;
    private readonly Action<string> log;
    private readonly string directory;
    private readonly ChaosEnvironment site;
    private readonly EventLog events;
    private readonly Ledger ledger;
    private readonly RollbackWebhook webhook;

    public RollbackRun(RollbackOptions options, string store, Action<string> log)
    {
        this.store = store;
        this.log = log;
        directory = Directory.CreateDirectory(Path.Combine(options.OutputDirectory, store)).FullName;
        site = new ChaosEnvironment(store, options.Dcrond, loopback: true, log);
        events = new EventLog(Path.Combine(directory, "events.log"));
        ledger = new Ledger(Path.Combine(directory, "ledger"));
        webhook = new RollbackWebhook(Path.Combine(directory, "notifications.log"));
    }

    private static DateTimeOffset Now => TimeProvider.System.GetUtcNow();

    private IRollbackStore Store => (IRollbackStore)site.Store;

    /// <exception cref="ClusterBrokenException">The cluster did not recover from a failover.</exception>
    /// <exception cref="ChaosException">The run cannot be set up on this machine.</exception>
    public async Task ExecuteAsync(IEnumerable<StoreFailover> plan, CancellationToken stop)
    {
        var layout = new Layout(Schedulers: 2, Executors: 1, SchedulersExecute: true)
        {
            Tls = true,
            HasReplica = true,
            SchedulerSettings =
            [
                $"dcron.alerts.webhook.url={RollbackWebhook.Url}",
                "dcron.alerts.group-wait=0",
                "dcron.alerts.per-hour=3600",
                // Shortens each round, and lets a loss include the planning of a due time that then runs.
                "dcron.scheduler.arm-ahead=5s",
            ],
        };
        webhook.Start();
        await site.BuildAsync(layout, directory, shiftsClocks: false, events);
        using var api = new ApiClient(site.Cluster);
        await site.StartAsync(api.Http, stop);
        foreach (var job in FrequentJobs)
            await PutAsync(api, job);
        await WaitForStartsAsync(FrequentJobs, Now, stop);
        foreach (var failover in plan)
            await RunRoundAsync(api, failover, stop);
    }

    public IEnumerable<string> FindViolations() =>
        RollbackRules
            .FindRepeats(ledger.Read())
            .Concat(RollbackRules.FindWrongNotifications(failovers, webhook.Alerts));

    public string Summarize() =>
        $"{store}: {failovers.Count} failovers, {failovers.Count(f => f.Failover.LosesWrites)} with loss, {ledger.CountStarts()} runs";

    public async ValueTask DisposeAsync()
    {
        await site.DisposeAsync();
        await webhook.DisposeAsync();
        events.Dispose();
    }

    private async Task RunRoundAsync(ApiClient api, StoreFailover failover, CancellationToken stop)
    {
        var due = DateTimeOffset.FromUnixTimeSeconds(Now.ToUnixTimeSeconds() + 3);
        await Task.WhenAll(
            Enumerable
                .Range(0, DailyJobsPerRound)
                .Select(i => CreateDailyJobAsync(api, $"daily-{failover.Number}-{i}", due))
        );
        await WaitUntilAsync(due.AddMilliseconds(-300), stop);
        var frozenAt = failover.LosesWrites ? await FallBehindAsync(failover.Loss, stop) : (DateTimeOffset?)null;

        var restartBlocks = await StopNodesAsync(failover.Nodes, stop);
        var failedAt = Now;
        events.Write($"{failover}");
        failovers.Add((failover, failedAt));
        await (failover.LosesWrites ? Store.RollBackAsync() : Store.FailOverWithoutLossAsync());
        foreach (var block in restartBlocks)
            await block.DisposeAsync();

        await WaitForStartsAsync([Dependent], Now, stop);
        if (failover.LosesWrites)
            await Wait.TryUntilAsync(
                RecoveryTimeout,
                () => Task.FromResult(webhook.Alerts.Any(at => at >= failedAt)),
                stop
            );
        else
            await WaitUntilAsync(Now + QuietPeriod, stop);
        await ExpectAsync("all nodes are up", () => site.Cluster.AreAllNodesUpAsync(api.Http), stop);
        await WaitForStartsAsync(FrequentJobs, Now, stop);
        // The next rollback must notify whether or not this one was accepted.
        if (failover.LosesWrites && failovers.Count % 2 == 0)
            await ExpectAsync("the rollback is accepted", () => TryAcceptAsync(api, stop), stop);
        var loss = frozenAt is { } from ? DescribeLoss(from, failedAt) : "nothing";
        log($"{failover} lost {loss}; checked after {(Now - failedAt).TotalSeconds:0} s");
    }

    // Returns the time of the copy, once the copy is certain to lack an acknowledged journal entry.
    private async Task<DateTimeOffset> FallBehindAsync(TimeSpan loss, CancellationToken stop)
    {
        await Store.FreezeCopyAsync();
        var frozenAt = Now;
        events.Write("the copy of the store is frozen");
        await WaitForStartsAsync([Dependent], frozenAt, stop);
        await WaitUntilAsync(frozenAt + loss, stop);
        return frozenAt;
    }

    private async Task<IAsyncDisposable[]> StopNodesAsync(NodeState state, CancellationToken stop)
    {
        if (state == NodeState.Running)
            return [];
        var (signal, reason) = state == NodeState.Killed ? (Signal.Kill, "killed") : (Signal.Terminate, "stopped");
        var processes = site.Cluster.Nodes.Select(node => node.Process).ToList();
        var restartBlocks = await Task.WhenAll(processes.Select(process => process.BlockRestartAsync(reason)));
        processes.ForEach(process => process.Send(signal));
        await Task.WhenAll(processes.Select(process => process.WaitForExitAsync(stop)));
        return restartBlocks;
    }

    private string DescribeLoss(DateTimeOffset from, DateTimeOffset to)
    {
        var starts = ledger.Read().Where(line => line.IsStart && line.At > from && line.At < to).ToList();
        var daily = starts.Count(line => line.Job.Contains("daily", StringComparison.Ordinal));
        return $"{(to - from).TotalSeconds:0.0} s with {starts.Count} runs, {daily} of them daily";
    }

    // The jobs stay for the whole run, because a repeat may come only with a later restart.
    private async Task CreateDailyJobAsync(ApiClient api, string name, DateTimeOffset due)
    {
        await PutAsync(api, new ChaosJob { Name = name, Schedule = PeriodicSchedule.DailyAt(due) });
        await PutAsync(api, new ChaosJob { Name = $"after-{name}", After = new(name) });
    }

    private Task PutAsync(ApiClient api, ChaosJob job) =>
        api.PutAsync($"api/jobs/{job.Name}", job.ToDocument(ledger.DirectoryPath));

    private Task WaitForStartsAsync(IEnumerable<ChaosJob> jobs, DateTimeOffset dueAfter, CancellationToken stop)
    {
        var names = jobs.Select(job => job.Name).ToHashSet();
        return ExpectAsync($"{string.Join(", ", names)} ran after {dueAfter:HH:mm:ss}", HaveStarted, stop);

        Task<bool> HaveStarted() =>
            Task.FromResult(
                names.IsSubsetOf(ledger.Read().Where(line => line.Due > dueAfter).Select(line => line.Job))
            );
    }

    private static async Task<bool> TryAcceptAsync(ApiClient api, CancellationToken stop) =>
        (await api.TrySendAsync(HttpMethod.Post, "api/cluster/accept-store", new { }, stop)).Status
        == HttpStatusCode.OK;

    private static async Task ExpectAsync(string expected, Func<Task<bool>> condition, CancellationToken stop)
    {
        if (!await Wait.TryUntilAsync(RecoveryTimeout, condition, stop))
            throw new ClusterBrokenException($"Timed out waiting for: {expected}.");
    }

    private static Task WaitUntilAsync(DateTimeOffset time, CancellationToken stop) =>
        Task.Delay(TimeSpan.FromTicks(Math.Max(0, (time - Now).Ticks)), TimeProvider.System, stop);
}
