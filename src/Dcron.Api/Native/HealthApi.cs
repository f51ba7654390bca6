using System.Collections.Immutable;
using Dcron.Actors.Client;
using Dcron.Actors.Protocol;
using Dcron.Actors.Upgrades;
using Dcron.Api.Authentication;
using Dcron.Api.Description;
using Dcron.Api.Http;
using Dcron.Application.Access;
using Dcron.Contracts.Responses;
using Dcron.Core.Health;

namespace Dcron.Api.Native;

/// <summary>
/// Health for load balancers and supervisors. Live: the process answers. Ready: this node sees itself in a cluster, a scheduler
/// answers it, and the journal takes what it writes, so that what it is asked can be done. The history is told of, too.
/// </summary>
internal static class HealthApi
{
    // A probe that waits longer has usually given up already.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    private static readonly string[] Methods = [HttpMethods.Get, HttpMethods.Head];

    public static void Map(IEndpointRouteBuilder app)
    {
        app.MapMethods("/health/live", Methods, Live).Open()
            .Describe("showLive", "Liveness probe. Succeeds as long as the process responds.")
            .Answers(200, "Health");
        app.MapMethods("/health/ready", Methods, ReadyAsync).Open()
            .Describe("showReady", """
                Readiness probe. The node is ready if it is a cluster member, and the active scheduler responds within 2 s and can write to the
                journal. Warnings do not affect readiness.
                """)
            .Answers(200, "Health")
            .Answers(503, "Health", "The node is not ready. See `checks` for the reason.");
    }

    private static IResult Live() => Answer([]);

    private static async Task<IResult> ReadyAsync(HttpContext http, [FromKeyedServices(Unguarded.Key)] IDcronClient client, TimeProvider clock)
    {
        using var patience = new CancellationTokenSource(Patience, clock);
        using var cancel = CancellationTokenSource.CreateLinkedTokenSource(patience.Token, http.RequestAborted);
        var cluster = CheckAsync("cluster", () => SeeClusterAsync(client, cancel.Token));
        var shown = client.ShowClusterAsync(cancel.Token);
        var scheduler = CheckAsync("scheduler", () => SeeSchedulerAsync(shown));
        var journal = CheckAsync("journal", () => SeeJournalAsync(shown));
        var history = CheckAsync("history", () => SeeHistoryAsync(client, cancel.Token));
        var settings = CheckAsync("settings", () => SeeSettingsAsync(client, cancel.Token));
        var format = http.RequestServices.GetService<FormatGate>() is { } gate ? SeeFormatAsync(gate, clock, http.RequestAborted) : null;
        Check[] checks = [await cluster, await scheduler, await journal, await history, await settings];
        if (shown.IsCompletedSuccessfully && (await shown).Stalls is { } stalls) checks = [.. checks, See(stalls)];
        if (http.RequestServices.GetService<StoreHealth>()?.Latest is { } store) checks = [.. checks, See(store)];
        if (format is not null) checks = [.. checks, await format];
        return Answer(await IsKnownAsync(http) ? checks : [.. checks.Select(check => check with { Detail = "" })]);
    }

    // This read is the only check that touches the store, so it is how an idle cluster notices an outage. A probe does not wait long for it.
    private static async Task<Check> SeeFormatAsync(FormatGate gate, TimeProvider clock, CancellationToken cancel)
    {
        try
        {
            return new Check("format", Passed: true, await gate.DescribeAsync(cancel).WaitAsync(Patience / 4, clock, cancel));
        }
        catch (Exception e) when (e is StoreUnavailableException or TimeoutException or OperationCanceledException)
        {
            var why = e is StoreUnavailableException ? "is unreachable" : "did not respond in time";
            return new Check("format", Passed: true, $"The store {why}, so its format is unknown") { Warns = true };
        }
    }

    // A balancer has no token, and is told no names.
    private static async Task<bool> IsKnownAsync(HttpContext http)
    {
        try
        {
            return (await http.RequestServices.GetRequiredService<RequestAuthentication>().IdentifyAsync(http))?.Caller is not null;
        }
        catch (SchedulerUnavailableException)
        {
            return false;
        }
    }

    private static async Task<Check> SeeClusterAsync(IDcronClient client, CancellationToken cancel)
    {
        var nodes = await client.ListNodesAsync(cancel);
        var up = nodes.Count(n => n.Status == "up");
        return new Check("cluster", up > 0, $"{up} of {nodes.Length} nodes are up");
    }

    // A node that is told to leave the balancer for this would take all others with it.
    private static async Task<Check> SeeSettingsAsync(IDcronClient client, CancellationToken cancel)
    {
        var differing = (await client.ListNodesAsync(cancel)).Where(n => n.Disagreement is not null).ToList();
        return differing.Count == 0
            ? new Check("settings", Passed: true, "Cluster-wide settings match on all nodes")
            : new Check("settings", Passed: true, string.Join("; ", differing.Select(n => $"node {n.Name}: {n.Disagreement}"))) { Warns = true };
    }

    private static async Task<Check> SeeSchedulerAsync(Task<ClusterView> shown)
    {
        var cluster = await shown;
        return new Check("scheduler", Passed: true, $"{cluster.SchedulerNode} is the active scheduler, term {cluster.Term}{Paused(cluster)}");
    }

    private static async Task<Check> SeeJournalAsync(Task<ClusterView> shown)
    {
        var cluster = await shown;
        return cluster.PartitionsDown == 0
            ? new Check("journal", Passed: true, $"All {cluster.Partitions} partitions can write")
            : new Check("journal", Passed: false, $"{cluster.PartitionsDown} of {cluster.Partitions} partitions cannot write to the journal. Armed attempts "
                + "still run, but their jobs make no other progress. Check the store");
    }

    // Whether it takes writes, the journal's check says; here is what will stop it if nobody looks.
    private static Check See(StoreStatus store) => new("store", Passed: true, store.Description)
    {
        Warns = !store.IsHealthy,
        IsCritical = store.IsCritical,
    };

    // The API must stay in the load balancer, since a stall is repaired through it. No job is named: the caller may be limited to labels.
    private static Check See(ImmutableArray<Stall> stalls) => stalls.IsEmpty
        ? new Check("work", Passed: true, "Due work is starting, and results are arriving")
        : new Check("work", Passed: true, $"Stalled: {NameList.Some([.. stalls.Select(stall => $"{stall.Node} ({stall.Cause})")])}")
        {
            Warns = true,
            IsCritical = true,
        };

    // No launch waits for the history, so a node stays ready without it.
    private static async Task<Check> SeeHistoryAsync(IDcronClient client, CancellationToken cancel)
    {
        var found = await client.CheckHistoryAsync(cancel);
        if (found.FirstOrDefault(h => h.Failing is not null) is { } failing)
            return new Check("history", Passed: true, $"History writes have been failing since {failing.Since:u}. {failing.Failing}") { Warns = true };

        // All are shown, since a rejected record or an eviction is reported for long and must not hide a later problem.
        string[] warnings =
        [
            .. First(h => h.CleanupFailure),
            .. First(h => h.Refused > 0 ? $"The store rejected {found.Sum(each => each.Refused)} records. Latest error: {h.LatestRefusal}" : ""),
            .. First(h => h.LowSpace),
            .. First(h => h.Eviction),
        ];
        if (warnings.Length > 0) return new Check("history", Passed: true, warnings.Aggregate((a, b) => $"{a.TrimEnd('.')}. {b}")) { Warns = true };
        return new Check("history", Passed: true, found.IsEmpty ? "No history writer is responding" : "Results are being recorded") { Warns = found.IsEmpty };

        IEnumerable<string> First(Func<HistoryHealth, string> warning) => found.Select(warning).Where(text => text.Length > 0).Take(1);
    }

    // A pause was meant: it is no fault, but whoever wonders why nothing runs may look here first.
    private static string Paused(ClusterView cluster) =>
        cluster.Pauses.IsEmpty ? "" : "; paused: " + string.Join(", ", cluster.Pauses.Select(p => p.Covers));

    private static async Task<Check> CheckAsync(string name, Func<Task<Check>> check)
    {
        try
        {
            return await check();
        }
        catch (SchedulerUnavailableException e)
        {
            return new Check(name, Passed: false, e.Message);
        }
        catch (OperationCanceledException)
        {
            return new Check(name, Passed: false, $"No response within {Patience.TotalSeconds} s");
        }
    }

    private static JsonAnswer Answer(Check[] checks)
    {
        var passed = Array.TrueForAll(checks, c => c.Passed);
        var items = checks.ToDictionary(c => c.Name, c => new HealthCheckItem(c.Warns ? "warning" : Word(c.Passed), c.Detail, c.IsCritical));
        return JsonAnswer.Of(new HealthResponse(Word(passed), items), passed ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable);
    }

    private static string Word(bool passed) => passed ? "ok" : "failed";

    private sealed record Check(string Name, bool Passed, string Detail)
    {
        /// <summary>Somebody should look, though the node can do what it is asked.</summary>
        public bool Warns { get; init; }

        /// <summary>The warning means that jobs are not running, which taking this node out of a load balancer would not repair.</summary>
        public bool IsCritical { get; init; }
    }
}
