using System.CommandLine;
using System.Text.Json;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Nodes;

internal static class NodeCommands
{
    public static Command Build(GlobalOptions options) => Noun.Of(
        "node", "Looks at the nodes of the cluster, lets new ones in, and takes them out.",
        NodeListVerb.Build(options), NodeShow.Build(options), NodeDrains.Drain(options), NodeDrains.Undrain(options),
        NodeCertificates.Invite(options), NodeCertificates.List(options), NodeCertificates.Revoke(options), NodeCertificates.Rotate(options));

    public static Grid GridOf(IEnumerable<JsonElement> nodes)
    {
        var grid = new Grid("Name", "Address", "Status", "Roles", "Tags", "Armed", "Running", "Queued", "Clock");
        foreach (var node in nodes)
        {
            grid.Add(
                node.Text("name"), node.Text("address"), Status(node), string.Join(',', node.Items("roles")), node.Pairs("tags"),
                node.Text("armed"), node.Text("running"), node.Text("queued"), node.Text("clockOffset"));
        }

        return grid;
    }

    private static string Status(JsonElement node) => node.Text("status") == "up" && node.Member("drained") is not null ? "drained" : node.Text("status");
}
