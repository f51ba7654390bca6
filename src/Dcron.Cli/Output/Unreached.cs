using System.Text.Json;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Output;

/// <summary>Nodes that have not confirmed a change: they may still start what they had.</summary>
internal static class Unreached
{
    /// <summary>Names those that the answer tells.</summary>
    public static void Note(Terminal terminal, JsonElement answer) => Note(terminal, [answer]);

    public static void Note(Terminal terminal, IEnumerable<JsonElement> answers)
    {
        var nodes = answers.SelectMany(answer => answer.Items("unreached")).Select(node => node.ToString()).Distinct(StringComparer.Ordinal).ToList();
        if (nodes.Count > 0) terminal.Note($"Not confirmed by {string.Join(", ", nodes)}: what was armed there may still start.");
    }
}
