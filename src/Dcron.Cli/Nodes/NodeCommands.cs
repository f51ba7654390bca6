using Dcron.Cli.Commands;
using Dcron.Cli.Output;

namespace Dcron.Cli.Nodes;

internal static class NodeCommands
{
    public static Command Build(GlobalOptions options) =>
        CommandGroup.Create(
            "node",
            "Lists, inspects, drains, invites and revokes nodes.",
            NodeListVerb.Build(options),
            NodeShow.Build(options),
            NodeDrains.BuildDrainVerb(options),
            NodeDrains.BuildUndrainVerb(options),
            NodeCertificates.BuildInviteVerb(options),
            NodeCertificates.BuildListVerb(options),
            NodeCertificates.BuildRevokeVerb(options),
            NodeCertificates.BuildRotateCaVerb(options)
        );

    public static Grid CreateGrid(IEnumerable<NodeResponse> nodes)
    {
        var grid = new Grid("Name", "Address", "Status", "Roles", "Tags", "Armed", "Running", "Queued", "Clock");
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

    private static string FormatStatus(NodeResponse node) =>
        node.Status == "up" && node.Drained is not null ? "drained" : node.Status;
}
