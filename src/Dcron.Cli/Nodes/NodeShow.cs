using System.Text.Json;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Nodes;

internal static class NodeShow
{
    public static Verb Build(GlobalOptions options)
    {
        var (name, watching) = (NodeName.Argument(options), new Watching());
        return new Verb(
            "show",
            "Shows one node, and what runs, is queued and is armed there.",
            "dcron node show worker-1 --watch",
            options,
            (parsed, session, cancel) =>
            {
                var path = NodeName.Path(parsed.GetRequiredValue(name));
                return watching.RunAsync(parsed, session, on => PrintAsync(on, path, cancel), cancel);
            })
        { name, watching.Option };
    }

    private static async Task<bool> PrintAsync(Session session, string path, CancellationToken cancel)
    {
        var node = await session.Api.GetAsync(path, cancel);
        session.Print(node, [node.Text("name")], () => Print(session.Terminal, node));
        return false;
    }

    private static void Print(Terminal terminal, JsonElement node)
    {
        var facts = new Facts();
        foreach (var member in (string[])["name", "address", "status", "version"]) facts.Add(member, node.Text(member));
        facts.Add("roles", string.Join(", ", node.Items("roles").Select(role => role.ToString())));
        facts.Add("tags", node.Pairs("tags"));
        if (node.Member("drained") is { } drained) facts.Add("drained", Reason(drained));
        facts.Add("holds", node.Text("running").Length == 0 ? "" : $"{node.Text("running")} running of {node.Text("maxRunning")} at most, {node.Text("queued")} queued, {node.Text("armed")} armed");
        facts.Add("clock", node.Text("clockOffset") is { Length: > 0 } offset ? $"{offset} off that of the scheduler's node" : "");
        facts.Add("warning", node.Text("warning"));
        facts.Print(terminal);

        var grid = new Grid("Execution", "Attempt", "State", "Starts", "Started");
        foreach (var attempt in node.Items("attempts"))
            grid.Add(attempt.Text("executionId"), attempt.Text("attempt"), attempt.Text("state"), attempt.Text("startAt"), attempt.Text("startedAt"));
        if (grid.Count == 0) return;
        terminal.Out.WriteLine();
        grid.Print(terminal);
    }

    /// <summary>Since when, by whom and why a node is out of work.</summary>
    public static string Reason(JsonElement drained)
    {
        var by = drained.Text("by") is { Length: > 0 } name ? $" by {name}" : "";
        return $"since {drained.Text("at")}{by}{(drained.Text("reason") is { Length: > 0 } reason ? $": {reason}" : "")}";
    }
}
