using Dcron.Cli.Primitives;
using Dcron.Contracts.Client;
using Dcron.Contracts.Responses;
using Dcron.Core.Nodes;

namespace Dcron.Cli.Doctor;

/// <summary>Looks at a cluster from outside, in the order in which things depend on each other.</summary>
internal sealed class DoctorChecks(DcronApiClient api, TimeProvider clock)
{
    /// <summary>By the checks of <c>/health/ready</c>.</summary>
    private static readonly (string Check, string Remedy)[] Remedies =
    [
        ("cluster", "Check that node's log for the seed nodes that it cannot join."),
        ("scheduler", "Start a node with the scheduler role. After a crash, a standby takes over within seconds."),
        ("journal", "Check the store (disk, database or etcd) and the log of the active scheduler."),
        ("store", "See docs/operate/etcd.md for recovery steps."),
        ("history", "Jobs still run, but their history may be incomplete. See docs/operate/history-retention.md."),
        ("settings", "Use the same values for these settings on all nodes, and reload or restart the nodes that you change."),
        ("format", "Check the store (disk, database or etcd) and this node's connection to it."),
    ];

    private static string Version => typeof(DoctorChecks).Assembly.GetName().Version!.ToString(fieldCount: 3);

    /// <summary>Omits the checks that read every job, which are slow in a large cluster, and those of notification channels.</summary>
    public bool SkipsJobs { get; init; }

    public async IAsyncEnumerable<Finding> RunAsync([System.Runtime.CompilerServices.EnumeratorCancellation] CancellationToken cancel)
    {
        var (answering, health) = await ReachAsync(cancel);
        yield return answering;
        if (health is not { } checks) yield break;

        var nodes = (await api.ListNodesAsync(cancel: cancel)).Select(node => node.Value).ToList();
        foreach (var finding in Health(checks, nodes)) yield return finding;
        var hasScheduler = checks.GetValueOrDefault("scheduler")?.Status == "ok";
        ClusterResponse? cluster = null;
        var work = hasScheduler ? await TryAsync("work", async () => ClusterFindings.Of(cluster = (await api.GetClusterAsync(cancel)).Value)) : [];
        yield return Members(nodes, cluster is null ? null : ClusterFindings.Downed(cluster, clock.GetUtcNow()));
        yield return Clocks(nodes);
        yield return Versions(nodes);
        if (InheritedEnvironment(nodes) is { } inherited) yield return inherited;
        if (Problem(nodes, "reload", names => $"the reloaded configuration is not in effect on {names}") is { } reload) yield return reload;
        if (Problem(nodes, "shim", names => $"the shim that runs the commands has a problem on {names}") is { } shim) yield return shim;
        foreach (var finding in Crontabs(nodes)) yield return finding;
        if (Adoption(nodes) is { } adoption) yield return adoption;
        if (!hasScheduler) yield break;

        foreach (var finding in work) yield return finding;
        if (SkipsJobs) yield break;
        foreach (var finding in await TryAsync("jobs", () => JobsAsync(nodes, cancel))) yield return finding;
        foreach (var finding in await TryAsync("channels", () => ChannelFindings.ReadAsync(api, cancel))) yield return finding;
    }

    private async Task<IEnumerable<Finding>> JobsAsync(List<NodeResponse> nodes, CancellationToken cancel)
    {
        var jobs = new JobFindings(nodes);
        await foreach (var job in api.ListJobsAsync(cancel: cancel)) jobs.Add(new JobOutline(job.Json), job.Value.Warnings);
        return jobs.All();
    }

    // A cluster in trouble may not answer every request, and what was found before must still be shown.
    private static async Task<IEnumerable<Finding>> TryAsync(string check, Func<Task<IEnumerable<Finding>>> look)
    {
        try
        {
            return await look();
        }
        catch (Failure failure)
        {
            return [Finding.Bad(check, failure.Message, "Check the log of the active scheduler.")];
        }
    }

    private async Task<(Finding Finding, IReadOnlyDictionary<string, HealthCheckItem>? Checks)> ReachAsync(CancellationToken cancel)
    {
        var began = clock.GetTimestamp();
        try
        {
            var health = await api.GetHealthAsync(cancel);
            return (Finding.Fine("endpoint", $"{api.Connection.Endpoint} responded in {clock.GetElapsedTime(began).TotalMilliseconds:0} ms"),
                health.Value.Checks);
        }
        catch (Failure failure)
        {
            return (Finding.Bad("endpoint", failure.Message, ""), null);
        }
    }

    private static IEnumerable<Finding> Health(IReadOnlyDictionary<string, HealthCheckItem> checks, List<NodeResponse> nodes)
    {
        foreach (var (check, remedy) in Remedies)
        {
            if (!checks.TryGetValue(check, out var found)) continue;
            var (what, step) = check == "store" ? StoreAdvice(found.Detail, remedy) : (found.Detail, remedy);
            yield return found.Status switch
            {
                "ok" when check == "cluster" && nodes.Exists(IsAway) => Finding.Doubtful(check, found.Detail, ""),
                "ok" => Finding.Fine(check, found.Detail),
                "warning" when !found.Critical => Finding.Doubtful(check, what, step),
                _ => Finding.Bad(check, what, step),
            };
        }
    }

    // The built-in store reports its state and then the commands to run. The manual's section is about an external etcd.
    private static (string What, string Step) StoreAdvice(string detail, string remedy) =>
        detail.Contains("dcrond", StringComparison.Ordinal) && detail.Split(". ", 2) is [var state, var steps] ? (state, steps) : (detail, remedy);

    private static bool IsAway(NodeResponse node) => node.Status is "unreachable" or "down";

    private static Finding Members(List<NodeResponse> nodes, Finding? downed)
    {
        var away = nodes.FindAll(IsAway);
        if (away.Count > 0)
        {
            const string remedy = "Restart them, or check the network between the nodes.";
            return Finding.Doubtful("nodes", $"{Names(away)} cannot be reached", remedy);
        }

        return nodes.Exists(IsExecutor)
            ? downed ?? Finding.Fine("nodes", $"{nodes.Count} of {nodes.Count} reachable")
            : Finding.Bad("nodes", "no node has the executor role, so jobs cannot run", "Start a node with the executor role (akka.cluster.roles).");
    }

    private static Finding Clocks(List<NodeResponse> nodes)
    {
        var wrong = nodes.Where(node => node.Warning?.Contains("clock", StringComparison.Ordinal) == true).ToList();
        if (wrong.Count > 0)
        {
            var each = wrong.Select(node => $"{node.Name} is off by {node.ClockOffset}");
            return Finding.Doubtful("clocks", string.Join("; ", each), "Synchronize the clocks with NTP. Each node starts jobs by its own clock.");
        }

        // Only executors tell their time, and only once they have found the scheduler's node. A single node has no clock to differ from.
        var unknown = nodes.Where(node => nodes.Count > 1 && IsExecutor(node) && string.IsNullOrEmpty(node.ClockOffset)).ToList();
        return unknown.Count == 0
            ? Finding.Fine("clocks", "all executor clocks agree within half a second")
            : Finding.Doubtful("clocks", $"not measured on {Names(unknown)}",
                "A new node is measured within seconds. If this persists, check that the node is reachable.");
    }

    private static Finding Versions(List<NodeResponse> nodes)
    {
        var versions = nodes.Select(node => node.Version ?? "").Where(version => version.Length > 0).Distinct().Order(StringComparer.Ordinal).ToList();
        if (versions.Count > 1)
        {
            var each = versions.Select(version => $"{version} on {Names([.. nodes.Where(node => node.Version == version)])}");
            return Finding.Doubtful("versions", string.Join("; ", each), "This is expected during an upgrade. Otherwise, upgrade the remaining nodes.");
        }

        return versions.Count == 0 || versions[0] == Version
            ? Finding.Fine("versions", $"{Version} on all nodes")
            : Finding.Doubtful("versions", $"the nodes run {versions[0]}, but this dcron is {Version}", "Install the dcron version that matches the nodes.");
    }

    private static Finding? InheritedEnvironment(List<NodeResponse> nodes) =>
        nodes.FindAll(node => node.InheritsAllVariables) is { Count: > 0 } open
            ? Finding.Doubtful(
                "environment",
                $"jobs on {Names(open)} inherit the node's environment, including any passwords in it",
                "List the variables that they need in dcron.executor.inherit-environment.") with { IsAdvice = true }
            : null;

    private static Finding? Problem(List<NodeResponse> nodes, string check, Func<string, string> summary)
    {
        var affected = nodes.FindAll(node => node.Problems?.ContainsKey(check) == true);
        if (affected.Count == 0) return null;
        var example = affected.Find(node => node.Problems![check].Length > 0);
        return Finding.Doubtful(check, summary(Names(affected)), example is null ? "Check their logs." : $"On {example.Name}: {example.Problems![check]}");
    }

    // Each machine has its own files, so one example is not enough.
    private static IEnumerable<Finding> Crontabs(List<NodeResponse> nodes) =>
        from same in NodeProblems.ByProblem(nodes.Select(node => (node.Name, node.Problems?.GetValueOrDefault("crontabs"))))
        select Finding.Doubtful("crontabs", $"on {NameList.Some([.. same])}: {same.Key}", "");

    private static Finding? Adoption(List<NodeResponse> nodes) =>
        nodes.FindAll(node => node.CouldAdopt) is { Count: > 0 } exposed
            ? Finding.Doubtful(
                "adoption",
                $"running commands on {Names(exposed)} lose their results when the node crashes or restarts",
                "Set dcron.executor.orphans = adopt there, and restart the node.") with { IsAdvice = true }
            : null;

    private static bool IsExecutor(NodeResponse node) => node.Roles.Contains("executor");

    private static string Names(List<NodeResponse> nodes) => NameList.Some([.. nodes.Select(node => node.Name)]);
}
