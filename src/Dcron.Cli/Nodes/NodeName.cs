using Dcron.Cli.Commands;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Nodes;

internal static class NodeName
{
    public static Argument<string> CreateArgument(GlobalOptions options) =>
        new Argument<string>("NAME") { Description = "Node name, as shown by 'dcron node list'." }.WithSuggestions(
            options,
            Suggestions.ListNodeNamesAsync
        );

    /// <exception cref="Failure">The name is invalid. Sent unchecked, it could even address a different
    /// URL.</exception>
    public static string Validate(string name) =>
        name.Trim('.').Length > 0 ? name : throw Failure.CreateUsageError($"'{name}' is not a valid node name.");
}
