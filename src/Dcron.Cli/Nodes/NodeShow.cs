using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Core.Nodes;

namespace Dcron.Cli.Nodes;

internal static class NodeShow
{
    public static Verb Build(GlobalOptions options)
    {
        var name = NodeName.CreateArgument(options);
        var watching = new WatchOption();
        return new Verb(
            "show",
            "Shows a node and its running, queued and armed attempts.",
            "dcron node show worker-1 --watch",
            options,
            (parsed, session, cancel) =>
            {
                var node = NodeName.Validate(parsed.GetRequiredValue(name));
                return watching.RunAsync(parsed, session, on => PrintAsync(on, node, cancel), cancel);
            }
        )
        {
            name,
            watching.Option,
        };
    }

    private static async Task<bool> PrintAsync(Session session, string name, CancellationToken cancel)
    {
        var answer = await session.Api.GetNodeAsync(name, cancel);
        session.Print(answer, node => [node.Name], node => Print(session.Terminal, node));
        return false;
    }

    private static void Print(Terminal terminal, NodeWithAttemptsResponse node)
    {
        var facts = new KeyValueList();
        facts.Add("name", node.Name);
        facts.Add("address", node.Address);
        facts.Add("status", node.Status);
        facts.Add("version", node.Version);
        facts.Add("roles", string.Join(", ", node.Roles));
        facts.Add("tags", node.Tags.ToDisplayText());
        if (node.Drained is { } drained)
            facts.Add("drained", PauseOptions.Describe(drained.At, until: null, drained.By, drained.Reason));
        var load = node.Running is { } running
            ? $"{running} running ({DescribeSlots(node, running)}), {node.Queued} queued, {node.Armed} armed"
            : "";
        facts.Add("load", piped: "holds", load);
        if (node.ClockOffset is { Length: > 0 } offset)
            facts.Add("clock", $"{offset} offset from the active scheduler");
        facts.Add("warning", node.Warning);
        facts.Add("crontabs", string.Join('\n', NodeProblems.Split(node.Problems?.GetValueOrDefault("crontabs"))));
        facts.Print(terminal);

        var grid = new Grid("Execution", "Attempt", "State", "Starts", "Started") { Fit = new("Attempt", "Starts") };
        foreach (var attempt in node.Attempts ?? [])
            grid.AddRow(attempt.ExecutionId, attempt.Attempt, attempt.State, attempt.StartAt, attempt.StartedAt);
        if (grid.RowCount == 0)
            return;
        terminal.Out.WriteLine();
        grid.Print(terminal);
        if (node.Running + node.Queued + node.Armed is { } total && total > grid.RowCount)
            terminal.PrintNote($"Showing the first {grid.RowCount} of {total} attempts.");
    }

    private static string DescribeSlots(NodeResponse node, int running)
    {
        if (node.MaxRequests is not { } most)
            return $"limit {node.MaxRunning}";
        return node.RunningRequests is > 0 and int requests
            ? NodeView.FormatSlotUsage(running, node.MaxRunning, requests, most)
            : $"limit {node.MaxRunning} commands and {most} requests";
    }
}
