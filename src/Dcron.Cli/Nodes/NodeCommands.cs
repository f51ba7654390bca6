using System.CommandLine;
using System.Text.Json;
using Dcron.Cli.Api;
using Dcron.Cli.Output;

namespace Dcron.Cli.Nodes;

internal static class NodeCommands
{
    public static Command Build(GlobalOptions options) => Noun.Of(
        "node", "Looks at the nodes of the cluster, lets new ones in, and takes them out.",
        List(options), NodeShow.Build(options), NodeDrains.Drain(options), NodeDrains.Undrain(options),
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

    private static IEnumerable<JsonElement> Each(JsonElement nodes) => nodes.ValueKind == JsonValueKind.Array ? nodes.EnumerateArray() : [];

    private static void Print(Terminal terminal, List<JsonElement> nodes)
    {
        GridOf(nodes).Print(terminal);
        foreach (var node in nodes.Where(n => n.Text("warning").Length > 0)) terminal.Note($"Warning: node {node.Text("name")}: {node.Text("warning")}.");
    }

    private static Verb List(GlobalOptions options)
    {
        var watching = new Watching();
        return new Verb(
            "list",
            "Lists the nodes: address, status, roles, tags, and what they hold and run.",
            "dcron node list --output json | jq -r '.[] | select(.status != \"up\") | .name'",
            options,
            (parsed, session, cancel) => watching.RunAsync(parsed, session, on => PrintAsync(on, cancel), cancel))
        { watching.Option };
    }

    private static async Task<bool> PrintAsync(Session session, CancellationToken cancel)
    {
        var nodes = (await session.Api.GetAsync("api/nodes", cancel)).Member("items") ?? default;
        session.Print(nodes, Each(nodes).Select(node => node.Text("name")), () => Print(session.Terminal, [.. Each(nodes)]));
        return false;
    }
}
