using System.CommandLine;
using Dcron.Cli.Commands;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Nodes;

/// <summary>The argument that names a node.</summary>
internal static class NodeName
{
    public static Argument<string> Argument(GlobalOptions options) =>
        new Argument<string>("NAME") { Description = "Node name, as shown by 'dcron node list'." }.Suggest(options, Suggestions.NodesAsync);

    /// <exception cref="Failure">The text can be no node's name; sent as it is, it could even mean another address.</exception>
    public static string Checked(string name) =>
        name.Trim('.').Length > 0 ? name : throw Failure.WrongCall($"'{name}' is not a valid node name.");
}
