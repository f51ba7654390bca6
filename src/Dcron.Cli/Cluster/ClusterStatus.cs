using Dcron.Cli.Commands;
using Dcron.Cli.Events;
using Dcron.Cli.Nodes;
using Dcron.Cli.Output;
using Dcron.Core.Health;

namespace Dcron.Cli.Cluster;

/// <summary><c>dcron cluster status</c> and <c>dcron cluster tail</c>.</summary>
internal static class ClusterStatus
{
    public static Verb BuildStatusVerb(GlobalOptions options)
    {
        var watching = new WatchOption();
        return new Verb(
            "status",
            "Shows the active scheduler, whether all nodes are reachable and agree on membership, and the journal's write latency.",
            "dcron cluster status --watch",
            options,
            (parsed, session, cancel) =>
                watching.RunAsync(parsed, session, on => FetchAndPrintAsync(on, cancel), cancel)
        )
        {
            watching.Option,
        };
    }

    public static Verb BuildTailVerb(GlobalOptions options) =>
        new(
            "tail",
            "Streams membership changes and scheduler failovers until interrupted.",
            "dcron cluster tail",
            options,
            (_, session, cancel) =>
            {
                const string types = "node-up,node-gone,term-began,scheduler-silent";
                return EventsCommands.StreamEventsAsync(session, types, job: null, int.MaxValue, cancel);
            }
        );

    private static async Task<bool> FetchAndPrintAsync(Session session, CancellationToken cancel)
    {
        var answer = await session.Api.GetClusterAsync(cancel);
        session.Print(answer, cluster => [cluster.Scheduler.Node], cluster => Print(session.Terminal, cluster));
        return false;
    }

    private static void Print(Terminal terminal, ClusterResponse cluster)
    {
        var scheduler = cluster.Scheduler;
        var members = cluster.Members;
        var previous = cluster.Terms.SkipLast(1).TakeLast(3).Reverse();
        var away = members.Where(node => node.Status != "up");
        var drained = members.Where(node => node.Drained is not null);
        var warned = members.Where(node => node.Warning is { Length: > 0 });
        var facts = new KeyValueList();
        facts.Add("scheduler", $"{scheduler.Node}, term {scheduler.Term} since {scheduler.Since.ToDisplayText()}");
        facts.Add(
            "previous",
            piped: "before",
            string.Join(", ", previous.Select(one => $"{one.Node} (term {one.Term})"))
        );
        var total = NodeCommands.ListCountedNodes(cluster, terminal).Count;
        facts.Add("nodes", $"{members.Count(node => node.Status == "up")} of {total} up");
        facts.Add("absent", string.Join('\n', NodeCommands.DescribeOffline(cluster.Absent ?? [])));
        facts.Add("stalled", string.Join('\n', (cluster.Stalls ?? []).Select(SummarizeStall)));
        facts.Add("not up", piped: "away", string.Join('\n', away.Select(node => $"{node.Name} is {node.Status}")));
        facts.Add("downed", piped: "taken out", string.Join('\n', DescribeDownedNodes(cluster)));
        facts.Add("drained", string.Join(", ", drained.Select(node => node.Name)));
        facts.Add("journal", DescribeJournalLatency(cluster));
        facts.Add("mismatch", piped: "disagree", string.Join('\n', DescribeMembershipMismatches(cluster)));
        facts.Add("paused", string.Join('\n', DescribePauses(cluster)));
        facts.Add("warning", string.Join('\n', warned.Select(node => $"{node.Name}: {node.Warning}")));
        facts.Print(terminal);
    }

    private static IEnumerable<string> DescribePauses(ClusterResponse cluster) =>
        from pause in cluster.Pauses
        let scope = pause.Label is { Length: > 0 } ? $"jobs with label {pause.Label}" : "all jobs"
        select $"{scope}, {PauseOptions.Describe(pause)}";

    private static IEnumerable<string> DescribeDownedNodes(ClusterResponse cluster) =>
        from change in (cluster.Membership?.Changes ?? [])
            .Reverse()
            .Where(change => change.Change == "taken-out")
            .Take(3)
        let nodes = string.Join(", ", change.Nodes)
        select $"{nodes} by {change.By} at {change.At.ToDisplayText()}: {change.Reason}";

    private static string DescribeJournalLatency(ClusterResponse cluster)
    {
        var slowest = cluster.Journals.Max(journal =>
            DurationText.TryParse(journal.LastWrite, out var took) ? took : (TimeSpan?)null
        );
        return slowest is { } latency ? $"write latency up to {DurationText.Format(latency)}" : "";
    }

    // Each scheduler node reports its own membership view, which reveals a network partition.
    private static IEnumerable<string> DescribeMembershipMismatches(ClusterResponse cluster)
    {
        foreach (var seen in cluster.Seen)
        {
            if (seen.Members is null)
                yield return $"{seen.By} is not responding";
            foreach (var member in seen.Members?.Where(member => member.Value != "up") ?? [])
                yield return $"{seen.By} sees {member.Key} as {member.Value}";
        }
    }

    private static string SummarizeStall(ClusterStall stall)
    {
        var jobs = stall.Jobs.Select(job => JobId.Parse(job));
        return new Stall(stall.Node, stall.Cause, default, stall.Detail, [.. jobs]).Summary;
    }
}
