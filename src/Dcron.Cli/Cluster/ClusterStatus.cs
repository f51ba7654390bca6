using System.Text.Json;
using Dcron.Cli.Commands;
using Dcron.Cli.Doctor;
using Dcron.Cli.Events;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Cluster;

/// <summary>The cluster at a glance, and what happens to it.</summary>
internal static class ClusterStatus
{
    public static Verb Build(GlobalOptions options)
    {
        var watching = new Watching();
        return new Verb(
            "status",
            "Says who schedules and since when, whether all nodes answer and agree on that, and how fast the journal is.",
            "dcron cluster status --watch",
            options,
            (parsed, session, cancel) => watching.RunAsync(parsed, session, on => PrintAsync(on, cancel), cancel))
        { watching.Option };
    }

    public static Verb Tail(GlobalOptions options) => new(
        "tail",
        "Prints which nodes come and go, and who takes over as scheduler, until it is interrupted.",
        "dcron cluster tail",
        options,
        (_, session, cancel) => EventsCommands.FollowAsync(session, "?type=node-up,node-gone,term-began,scheduler-silent", int.MaxValue, cancel));

    private static async Task<bool> PrintAsync(Session session, CancellationToken cancel)
    {
        var cluster = await session.Api.GetAsync("api/cluster", cancel);
        session.Print(cluster, [cluster.Member("scheduler")?.Text("node") ?? ""], () => Print(session.Terminal, cluster));
        return false;
    }

    private static void Print(Terminal terminal, JsonElement cluster)
    {
        var scheduler = cluster.Member("scheduler") ?? default;
        var members = cluster.Items("members").ToList();
        var facts = new Facts();
        facts.Add("scheduler", $"{scheduler.Text("node")}, term {scheduler.Text("term")} since {scheduler.Text("since")}");
        facts.Add("before", string.Join(", ", cluster.Items("terms").SkipLast(1).TakeLast(3).Reverse().Select(term => $"{term.Text("node")} (term {term.Text("term")})")));
        facts.Add("nodes", $"{members.Count(node => node.Text("status") == "up")} of {members.Count} up");
        facts.Add("stalled", string.Join('\n', cluster.Items("stalls").Select(ClusterFindings.SummaryOf)));
        facts.Add("away", string.Join('\n', members.Where(node => node.Text("status") != "up").Select(node => $"{node.Text("name")} is {node.Text("status")}")));
        facts.Add("taken out", string.Join('\n', TakenOut(cluster)));
        facts.Add("drained", string.Join(", ", members.Where(node => node.Member("drained") is not null).Select(node => node.Text("name"))));
        facts.Add("journal", Journal(cluster));
        facts.Add("disagree", string.Join('\n', Disagreements(cluster)));
        facts.Add("paused", string.Join('\n', cluster.Items("pauses").Select(pause => $"{(pause.Text("label") is { Length: > 0 } label ? $"jobs with label {label}" : "all jobs")}, {PauseOptions.Line(pause)}")));
        facts.Add("warning", string.Join('\n', members.Where(node => node.Text("warning").Length > 0).Select(node => $"{node.Text("name")}: {node.Text("warning")}")));
        facts.Print(terminal);
    }

    private static IEnumerable<string> TakenOut(JsonElement cluster) =>
        from change in (cluster.Member("membership") ?? default).Items("changes").Reverse().Where(change => change.Text("change") == "taken-out").Take(3)
        let nodes = string.Join(", ", change.Items("nodes").Select(node => node.ToString()))
        select $"{nodes} by {change.Text("by")} at {change.Text("at")}: {change.Text("reason")}";

    private static string Journal(JsonElement cluster)
    {
        var writes = cluster.Items("journals").Select(journal => journal.Text("lastWrite")).Where(write => write.Length > 0).ToList();
        return writes.Count == 0 ? "" : $"the last writes took {string.Join(", ", writes.Distinct().Take(5))}";
    }

    // Each node with role scheduler says how it sees the members; a split shows here first.
    private static IEnumerable<string> Disagreements(JsonElement cluster)
    {
        foreach (var seen in cluster.Items("seen"))
        {
            if (seen.Member("members") is null) yield return $"{seen.Text("by")} does not answer";
            else if (seen.Member("members") is { ValueKind: JsonValueKind.Object } members)
                foreach (var member in members.EnumerateObject().Where(member => member.Value.ToString() != "up")) yield return $"{seen.Text("by")} sees {member.Name} as {member.Value}";
        }
    }
}
