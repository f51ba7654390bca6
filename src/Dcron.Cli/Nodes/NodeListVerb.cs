using System.CommandLine;
using System.Text.Json;
using Dcron.Cli.Api;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Core.Nodes;

namespace Dcron.Cli.Nodes;

internal static class NodeListVerb
{
    private const int MaxWarnings = 10;

    /// <summary>Of a longer list it says how to shorten it.</summary>
    private const int Screenful = 100;

    public static Verb Build(GlobalOptions options)
    {
        var search = Text("--search", "TEXT", "Only those that have these words in name, address, version or tags.");
        var tags = new Option<string[]>("--tag") { Description = "Only those with this tag; may be given more than once.", HelpName = "NAME=VALUE" };
        var role = Text("--role", "ROLE", "Only those with this role: scheduler, executor or api.");
        var status = Text("--status", "STATUS", $"Only those that are so: {string.Join(", ", NodeQuery.Statuses)}.");
        var groupBy = Text("--group-by", "TAG", "One line for each value of this tag, with its nodes counted together.");
        var watching = new Watching();
        return new Verb(
            "list",
            "Lists the nodes: address, status, roles, tags, and what they hold and run.",
            "dcron node list --tag dc=eu --group-by rack",
            options,
            (parsed, session, cancel) =>
            {
                var by = parsed.GetValue(groupBy);
                var query = Query.Of(
                [
                    ("q", parsed.GetValue(search)), ("role", parsed.GetValue(role)), ("status", parsed.GetValue(status)), ("by", by),
                    .. (parsed.GetValue(tags) ?? []).Select(tag => ("tag", (string?)tag)),
                ]);
                return watching.RunAsync(parsed, session, on => PrintAsync(on, query, by, cancel), cancel);
            })
        { search, tags, role, status, groupBy, watching.Option };
    }

    private static Option<string?> Text(string name, string help, string description) => new(name) { Description = description, HelpName = help };

    private static async Task<bool> PrintAsync(Session session, string query, string? by, CancellationToken cancel)
    {
        var answer = await session.Api.GetAsync((by is null ? "api/nodes" : "api/node-groups") + query, cancel);
        var (json, items) = (answer.Member("items") ?? default, answer.Items("items").ToList());
        if (by is null) session.Print(json, items.Select(node => node.Text("name")), () => PrintNodes(session.Terminal, items));
        else session.Print(json, items.Select(group => group.Text("value")).Where(value => value != ""), () => PrintGroups(session.Terminal, by, items));
        return false;
    }

    private static void PrintNodes(Terminal terminal, List<JsonElement> nodes)
    {
        NodeCommands.GridOf(nodes).Print(terminal);
        var warned = nodes.FindAll(node => node.Text("warning").Length > 0);
        foreach (var node in warned.Take(MaxWarnings)) terminal.Note($"Warning: node {node.Text("name")}: {node.Text("warning")}.");
        if (warned.Count > MaxWarnings) terminal.Note($"{warned.Count} nodes have warnings: --status warned --output json has them all.");
        if (nodes.Count <= Screenful) return;
        terminal.Note($"{nodes.Count} nodes, {nodes.Count(node => node.Text("status") == "up")} up. --search, --tag, --status and --group-by show fewer.");
    }

    private static void PrintGroups(Terminal terminal, string by, List<JsonElement> groups)
    {
        string[] members = ["value", "nodes", "up", "drained", "armed", "running", "queued"];
        var grid = new Grid(by, "Nodes", "Up", "Drained", "Armed", "Running", "Queued");
        foreach (var group in groups) grid.Add([.. members.Select(member => group.Text(member))]);
        grid.Print(terminal);
    }
}
