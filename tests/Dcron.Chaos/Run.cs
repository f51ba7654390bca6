using System.Net;
using System.Text.Json.Nodes;
using Dcron.Chaos.Checker;
using Dcron.Chaos.Nemesis;
using Dcron.Chaos.Operation;
using Dcron.Chaos.Takeover;
using Dcron.Chaos.Topology;
using Dcron.Chaos.Workload;

namespace Dcron.Chaos;

/// <summary>One chaos run, from creating the machines to collecting the evidence. Disposing it removes everything except the logs.</summary>
internal sealed class Run(Options options, Action<string> say) : IAsyncDisposable
{
    // Counted from when all nodes are back, so it needs no allowance for the return grace.
    private static readonly TimeSpan SettleWithin = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan AfterEnd = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(10);

    private readonly Site site = new(options.Store, options.Dcrond, options.Loopback, say);
    private ApiClient? api;
    private DateTimeOffset end;

    /// <summary>The directory for logs, ledgers and the report.</summary>
    public string Folder { get; } = Path.GetFullPath(Path.Combine("artifacts", "chaos", $"{options.Seed}"));

    public IReadOnlyCollection<string> SchedulerNodes => [.. site.Cluster.SchedulerNodes.Select(n => n.Name)];

    public EventLog Faulted { get; private set; } = new();

    public EventLog Asked { get; private set; } = new();

    /// <exception cref="ChaosException">The run cannot be set up on this machine.</exception>
    public async Task<Evidence> GoAsync(CancellationToken stop)
    {
        if (Directory.Exists(Folder)) Directory.Delete(Folder, recursive: true);
        var logs = Directory.CreateDirectory(Path.Combine(Folder, "logs")).FullName;
        (Faulted, Asked) = (new EventLog(Path.Combine(Folder, "nemesis.log")), new EventLog(Path.Combine(Folder, "client.log")));

        var layout = options.Storm ? Layout.Mixed : Layout.Apart(executors: 5) with { SchedulersExecute = options.Together };
        layout = layout with { Tls = !options.Open, Orphans = options.Orphans, Crontabs = Lines };
        var fakeTime = await site.BuildAsync(layout, logs, Wants("clock"), Faulted);
        api = new ApiClient(site.Cluster);
        await site.StartAsync(api.Http, stop);
        var nodes = (await api.GetAsync("api/nodes"))!.Value.GetProperty("items").EnumerateArray();
        var linked = nodes.Where(n => n.TryGetProperty("linked", out _)).Select(n => n.GetProperty("name").GetString());
        say($"{(options.Open ? "no TLS" : "TLS")}; orphans = {options.Orphans}; linked executors: {string.Join(' ', linked)}");
        var arena = new Arena(site.Cluster, site.Store, site.Network, api, Faulted) { IsStorm = options.Storm, Folder = Folder };
        return await TroubleAsync(arena, FaultsHere(site.Network, fakeTime), stop);
    }

    public async ValueTask DisposeAsync()
    {
        await site.DisposeAsync();
        api?.Dispose();
        Faulted.Dispose();
        Asked.Dispose();
    }

    private bool Adopts => options.Orphans == "adopt";

    private Crontabs? Lines => options.Crontabs ? new(Path.Combine(Folder, "crontabs")) : null;

    private bool Wants(string fault) => options.Only?.Contains(fault) ?? true;

    private IReadOnlyList<Fault> FaultsHere(INetwork network, string? fakeTime)
    {
        var can = new HashSet<string>(network.Faults);
        if (network.IsReal) can.Add("real");
        if (Adopts) can.Add("adopt");
        if (fakeTime is not null) can.Add("clock");
        List<Fault> possible = [.. Faults.All.Where(f => Wants(f.Kind) && (f.Needs is null || can.Contains(f.Needs)))];
        say($"faults: {string.Join(' ', possible.Select(f => f.Kind).DefaultIfEmpty("none"))}");
        return possible;
    }

    private async Task<Evidence> TroubleAsync(Arena arena, IReadOnlyList<Fault> faults, CancellationToken stop)
    {
        var ledger = new Ledger(Path.Combine(Folder, "ledger"));
        var requests = new Requests(api!, Asked);
        var client = new Operator(api!, requests, ledger, options.Seed);
        var began = TimeProvider.System.GetUtcNow();
        say($"all nodes are up; putting {options.Jobs} jobs");
        var mix = Mix.Draw(options.Jobs, options.Seed);
        await client.PutAllAsync(mix, stop);
        await Wait.ForAsync(WarmUp, stop);

        say($"{options.Minutes} minutes of faults");
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stop);
        over.CancelAfter(TimeSpan.FromMinutes(options.Minutes));
        var handouts = new HandoutWatch(site.Cluster, api!.Http);
        await Task.WhenAll(
            new FaultLoop(arena, faults, options.Seed).RageAsync(over.Token), client.WorkAsync(over.Token),
            new Foreman(requests, options.Seed, arena.JobFaultLock).WorkAsync(over.Token),
            Lines?.RedeployAsync(options.Seed, over.Token) ?? Task.CompletedTask,
            ReportProgressAsync(arena, ledger, over.Token), handouts.WatchAsync(over.Token));
        stop.ThrowIfCancellationRequested();
        await SettleAsync(client, ledger, stop);
        var evidence = await GatherAsync(mix, began, stop) with
        {
            Ledger = ledger.Read(), Calls = requests.Calls, Deaths = site.Cluster.Deaths, Shifts = arena.Shifts, Faults = arena.Spans,
            Lives = site.Cluster.Lives, Terms = ReadTerms(began), Handouts = handouts.Seen, Probes = arena.Probes,
            ReturnGrace = Adopts ? Survival.ReturnGrace : null,
        };
        var survivors = new CaseFile(evidence).Survival.Protected.Select(start => start.Execution).Distinct();
        return evidence with { Outputs = await new Collector(api!).OutputsAsync(survivors) };
    }

    private List<TermBegan> ReadTerms(DateTimeOffset near) =>
        [.. site.Cluster.SchedulerNodes.SelectMany(n => NodeLog.Terms(NodeLog.Parse(n.Name, File.ReadLines(Path.Combine(Folder, "logs", $"{n.Name}.log")), near))).OrderBy(t => t.At)];

    private async Task ReportProgressAsync(Arena arena, Ledger ledger, CancellationToken stop)
    {
        var began = TimeProvider.System.GetUtcNow();
        var before = ledger.CountStarts();
        while (!stop.IsCancellationRequested)
        {
            await Wait.ForAsync(Tick, stop);
            var now = ledger.CountStarts();
            var scheduler = stop.IsCancellationRequested ? null : await api!.SchedulerAsync(stop);
            say($"{(TimeProvider.System.GetUtcNow() - began).TotalSeconds,4:0} s  {now} launches ({(now - before) / Tick.TotalSeconds:0.0}/s)  "
                + $"{(scheduler is { } s ? $"{s.Node} term {s.Term}" : "no scheduler")}  {arena.Spans.Count} faults{(arena.Current.Length == 0 ? "" : ", now: " + arena.Current)}");
            before = now;
        }
    }

    // Waits for all nodes, lets the jobs run briefly and then pauses them. Every earlier due time must reach a final outcome.
    private async Task SettleAsync(Operator client, Ledger ledger, CancellationToken stop)
    {
        say("faults are over; waiting for all nodes");
        var whole = await Wait.TryUntilAsync(Site.StartWithin, () => site.Cluster.IsWholeAsync(api!.Http), stop);
        if (!whole) throw new ClusterBrokenException($"{Site.StartWithin.TotalMinutes:0} minutes after the last fault the nodes are not a whole cluster.");
        await client.ResumeAllAsync(stop);
        await Wait.ForAsync(WarmUp, stop);
        end = TimeProvider.System.GetUtcNow();
        await client.PauseAllAsync(stop);
        say($"all jobs are paused after {ledger.CountStarts()} launches; waiting for what runs");
        if (Lines is { } lines) await SettleAsync(lines, stop);
    }

    private async Task SettleAsync(Crontabs lines, CancellationToken stop)
    {
        var before = lines.ReadRuns().Count;
        var jobs = () => lines.ReadRuns().Skip(before).Select(run => run.Job).Distinct().ToList();
        if (!await Wait.TryUntilAsync(SettleWithin, () => Task.FromResult(jobs().Count == Crontabs.Nodes.Length + 1), stop))
            throw new ClusterBrokenException($"After the last fault, only these crontab lines run: {string.Join(' ', jobs())}");
        foreach (var job in jobs())
            await Wait.UntilAsync($"{job} is paused", SettleWithin, async () => await IsPausedAsync(job), stop);
        say($"all crontab lines are paused after {lines.ReadRuns().Count} launches");

        async Task<bool> IsPausedAsync(string job) =>
            await api!.TryAsync(HttpMethod.Post, $"api/jobs/{job}/pause", null, stop) is (HttpStatusCode.OK, var body)
            && JsonNode.Parse(body)!["unreached"] is null or JsonArray { Count: 0 };
    }

    // A job that queues its overlapping runs may have minutes of backlog, so only a wait without progress counts against the cluster.
    private static async Task<IReadOnlyList<string>> StillOpenAsync(Collector collector, CancellationToken stop)
    {
        IReadOnlyList<string> open = [];
        var fewest = int.MaxValue;
        while (fewest > 0 && await Wait.TryUntilAsync(SettleWithin, HasAdvancedAsync, stop)) fewest = open.Count;
        return open;

        async Task<bool> HasAdvancedAsync()
        {
            if ((open = (await collector.JobsAsync()).Open).Count > 0) return open.Count < fewest;
            // A dependent job may start a moment after its upstream job has ended, and a record may follow the end by a moment.
            await Wait.ForAsync(AfterEnd, stop);
            return (open = (await collector.JobsAsync()).Open).Count < fewest;
        }
    }

    private async Task<Evidence> GatherAsync(IReadOnlyList<ChaosJob> mix, DateTimeOffset began, CancellationToken stop)
    {
        var collector = new Collector(api!);
        var open = await StillOpenAsync(collector, stop);
        say(open.Count == 0 ? "all attempts have ended; reading the history" : $"{open.Count} executions are open still; reading the history");
        var (present, _) = await collector.JobsAsync();
        List<string> names = [.. mix.Select(j => j.Name)];
        var lineRuns = Lines?.ReadRuns() ?? [];
        return new Evidence
        {
            LineRuns = lineRuns,
            LineHistory = await collector.HistoryAsync(lineRuns.Select(run => run.Job).Distinct()),
            Jobs = mix.ToDictionary(j => j.Name), Present = present, Ledger = [], StillOpen = open, End = end,
            History = await collector.HistoryAsync(names),
            Accounting = await collector.AccountingAsync(names.Where(present.Contains), began.AddMinutes(-1), end),
            StartTimes = await collector.StartTimesAsync(mix.Where(j => j.Jitter > TimeSpan.Zero && present.Contains(j.Name)).Select(j => j.Name), began.AddMinutes(-1), end),
        };
    }
}

/// <summary>The cluster did not recover after the last fault, which counts as a violation.</summary>
internal sealed class ClusterBrokenException(string message) : Exception(message);
