using Dcron.Cli.Commands;
using Dcron.Cli.Output;

namespace Dcron.Cli.Nodes;

internal static class NodeCommands
{
    public static Command Build(GlobalOptions options) =>
        CommandGroup.Create(
            "node",
            "Lists, inspects, drains, invites, retires and revokes nodes.",
            NodeListVerb.Build(options),
            NodeShow.Build(options),
            NodeDrains.BuildDrainVerb(options),
            NodeDrains.BuildUndrainVerb(options),
            NodeRetire.Build(options),
            NodeInvitations.BuildInviteVerb(options),
            NodeInvitations.BuildListVerb(options),
            NodeInvitations.BuildRevokeVerb(options),
            NodeCertificates.BuildListVerb(options),
            NodeCertificates.BuildRevokeVerb(options),
            NodeCertificates.BuildRotateCaVerb(options)
        );

    public static Grid CreateGrid(IEnumerable<NodeResponse> nodes)
    {
        var grid = new Grid("Name", "Address", "Status", "Roles", "Tags", "Armed", "Running", "Queued", "Clock")
        {
            Fit = new("Armed", "Address", "Clock", "Queued", "Tags") { Shortened = ["Tags"] },
        };
        foreach (var node in nodes)
        {
            grid.AddRow(
                node.Name,
                node.Address,
                FormatStatus(node),
                string.Join(',', node.Roles),
                node.Tags.ToDisplayText(),
                node.Armed,
                node.Running,
                node.Queued,
                node.ClockOffset
            );
        }

        return grid;
    }

    /// <summary>The total in "2 of 3 up". Scripts expect it to count only the nodes that are in the cluster.</summary>
    public static List<NodeResponse> ListCountedNodes(ClusterResponse cluster, Terminal terminal) =>
        [.. cluster.Members, .. terminal.OutIsTerminal ? cluster.Absent ?? [] : []];

    /// <summary>One line for each of the first absent or retired nodes.</summary>
    public static IEnumerable<string> DescribeOffline(IReadOnlyList<NodeResponse> nodes)
    {
        const int MaxLines = 10;
        foreach (var node in nodes.Take(MaxLines))
            yield return $"{node.Name} is {node.Status} since {node.Since?.ToDisplayText()}: {node.Reason}";
        if (nodes.Count > MaxLines)
            yield return $"and {nodes.Count - MaxLines} more: dcron node list --status {nodes[0].Status} --output json";
    }

    private static string FormatStatus(NodeResponse node) =>
        node.Status == "up" && node.Drained is not null ? "drained" : node.Status;
}
