using Dcron.Core.Nodes;
using Dcron.Core.Trust;

namespace Dcron.Core.Links;

/// <summary>Whom a hub turns away. Pure. Null: nothing speaks against it.</summary>
public static class CallRules
{
    private const int MaxName = 64;
    private const int MaxBytes = 16_000;

    /// <summary>By what it says of itself.</summary>
    /// <param name="certified">What its certificate says; null: the cluster is open.</param>
    public static string? RefuseCaller(LinkedNode node, NodeIdentity? certified) =>
        node.Name.Length is 0 or > MaxName || !node.Name.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '_' or '-') ? "its name is none of a node"
        : certified is not null && !certified.Covers(node.Name) ? $"it calls itself '{node.Name}'; set dcron.node.name = {certified.Name} there"
        : certified is not null && !certified.Has(NodeRoles.Executor) ? "its certificate lacks the role executor"
        : node.Process.Value < LinkedNode.FirstProcess ? "it speaks for another node"
        : node.Bytes() > MaxBytes ? $"its tags take more than {MaxBytes} bytes; shorten dcron.node.tags"
        : node.Tags.Keys.Concat(node.Tags.Values).Append(node.Version).Any(text => text.Any(char.IsControl)) ? "its tags have control characters"
        : null;

    /// <summary>By the roll, when it calls and whenever that changes.</summary>
    /// <param name="wasAdmitted">By this hub.</param>
    /// <param name="isThere">Whether a member, or a linked executor that is heard, has a name.</param>
    public static LinkRefused? Refuse(LinkedNode node, ExecutorRegistry roll, bool wasAdmitted, Func<string, bool> isThere)
    {
        if (roll.Barred.TryGetValue(node.Process, out var why)) return new LinkRefused($"it was taken out of the cluster: {why}", IsFinal: true);
        if (roll.Nodes.TryGetValue(node.Process, out var listed))
            return listed.Name == node.Name ? null : new LinkRefused("it speaks for another node", IsFinal: true);
        if (wasAdmitted) return new LinkRefused("it was taken out of the cluster", IsFinal: true);
        // This copy of the roll may be behind: the scheduler judges.
        if (node.Ticket != 0) return null;
        if (isThere(node.Name)) return new LinkRefused($"another node is called {node.Name}; if that lasts, set dcron.node.name", IsFinal: false);
        return roll.Bytes + node.Bytes() <= ExecutorRegistry.MaxBytes ? null : new LinkRefused(
            $"the cluster is full: names and tags of its {roll.Nodes.Count} linked executors take {ExecutorRegistry.MaxBytes} bytes", IsFinal: false);
    }
}
