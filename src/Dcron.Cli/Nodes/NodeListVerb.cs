using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Core.Nodes;

namespace Dcron.Cli.Nodes;

internal static class NodeListVerb
{
    private const int MaxPrintedWarnings = 10;

    private const int MaxNodesWithoutFilterHint = 100;
    private static readonly TimeSpan AbsentNodesTimeout = TimeSpan.FromSeconds(3);

    public static Verb Build(GlobalOptions options)
    {
        var search = Text("--search", "TEXT", "Filter by words in the name, address, version or tags.");
        var tags = new Option<string[]>("--tag")
        {
            Description = "Filter by tag. Can be repeated.",
            HelpName = "NAME=VALUE",
        };
        var role = Text("--role", "ROLE", "Filter by role: scheduler, executor or api.");
        var status = Text("--status", "STATUS", $"Filter by status: {string.Join(", ", NodeQuery.Statuses)}.");
        var groupBy = Text("--group-by", "TAG", "Show totals for each value of this tag.");
        var watching = new WatchOption();
        return new Verb(
            "list",
            "Lists nodes with their address, status, roles, tags and attempt counts. Armed includes queued attempts.",
            "dcron node list --tag dc=eu --group-by rack",
            options,
            (parsed, session, cancel) =>
            {
                var filter = new NodeFilter(
                    parsed.GetValue(search),
                    parsed.GetValue(role),
                    parsed.GetValue(status),
                    parsed.GetValue(tags)
                );
                var by = parsed.GetValue(groupBy);
                return watching.RunAsync(parsed, session, on => PrintAsync(on, filter, by, cancel), cancel);
            }
        )
        {
            search,
            tags,
            role,
            status,
            groupBy,
            watching.Option,
        };
    }

    private static Option<string?> Text(string name, string help, string description) =>
        new(name) { Description = description, HelpName = help };

    private static async Task<bool> PrintAsync(Session session, NodeFilter filter, string? by, CancellationToken cancel)
    {
        if (by is null)
        {
            var nodes = await session.Api.ListNodesAsync(filter, cancel);
            // Scripts expect only connected nodes.
            var absent =
                session.Terminal.OutIsTerminal && filter.Status is null
                    ? await TryListAbsentAsync(session, filter, cancel)
                    : [];
            session.PrintArray(nodes, nodes.Select(node => node.Value.Name), all =>
                PrintNodes(session.Terminal, [.. all, .. absent])
            );
            return false;
        }

        var groups = await session.Api.GroupNodesAsync(by, filter, cancel);
        session.PrintArray(groups, groups.Select(group => group.Value.Value ?? "").Where(value => value != ""), all =>
            PrintGroups(session.Terminal, by, all)
        );
        return false;
    }

    // The list also works without an active scheduler, and with a release that rejects this filter.
    private static async Task<IEnumerable<NodeResponse>> TryListAbsentAsync(
        Session session,
        NodeFilter filter,
        CancellationToken cancel
    )
    {
        try
        {
            var found = await session
                .Api.ListNodesAsync(filter with { Status = "absent" }, cancel)
                .WaitAsync(AbsentNodesTimeout, TimeProvider.System, cancel);
            return found.Select(node => node.Value);
        }
        catch (Exception e) when (e is Failure or TimeoutException)
        {
            if (e is not Failure { HttpStatus: 400 })
                session.Terminal.PrintNote("Absent nodes are not listed, because no scheduler responded.");
            return [];
        }
    }

    private static void PrintNodes(Terminal terminal, List<NodeResponse> nodes)
    {
        NodeCommands.CreateGrid(nodes).Print(terminal);
        foreach (var line in NodeCommands.DescribeOffline(nodes.FindAll(node => node.Since is not null)))
            terminal.PrintNote(line);
        var warned = nodes.FindAll(node => node.Warning is { Length: > 0 });
        foreach (var node in warned.Take(MaxPrintedWarnings))
            terminal.PrintNote($"Warning: node {node.Name}: {node.Warning}.");
        if (warned.Count > MaxPrintedWarnings)
            terminal.PrintNote(
                $"{warned.Count} nodes have warnings. Use --status warned --output json to see them all."
            );
        if (nodes.Count <= MaxNodesWithoutFilterHint)
            return;
        terminal.PrintNote(
            $"{nodes.Count} nodes, {nodes.Count(node => node.Status == "up")} up. Narrow the list with --search, --tag, --status or --group-by."
        );
    }

    private static void PrintGroups(Terminal terminal, string by, List<NodeGroupResponse> groups)
    {
        var grid = new Grid(by, "Nodes", "Up", "Drained", "Armed", "Running", "Queued");
        foreach (var group in groups)
            grid.AddRow(group.Value, group.Nodes, group.Up, group.Drained, group.Armed, group.Running, group.Queued);
        grid.Print(terminal);
    }
}
