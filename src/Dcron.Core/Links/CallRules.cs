using System.Collections.Immutable;
using Dcron.Core.Nodes;
using Dcron.Core.Trust;

namespace Dcron.Core.Links;

/// <summary>Decides whether a gateway rejects a linked executor. A null result means that it is not rejected.</summary>
public static class CallRules
{
    private const int MaxName = 64;
    private const int MaxBytes = 16_000;
    private const string ControlCharacters = "its tags contain control characters";

    private static readonly string TooLarge = $"its tags exceed {MaxBytes} bytes; shorten dcron.node.tags";

    /// <summary>Validates the identity and tags that the executor presents.</summary>
    /// <param name="certified">The identity in its certificate, or null if the cluster does not use certificates.</param>
    public static string? RefuseCaller(LinkedNode node, NodeIdentity? certified)
    {
        if (node.Name.Length is 0 or > MaxName || !node.Name.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '_' or '-'))
            return "its node name is not valid";
        if (certified is not null && !certified.Covers(node.Name))
            return $"its name '{node.Name}' does not match its certificate; set dcron.node.name = {certified.Name} on that node";
        if (certified is not null && !certified.Has(NodeRoles.Executor)) return "its certificate lacks the executor role";
        if (node.Process.Value < LinkedNode.FirstProcess) return "it claims the identity of another node";
        if (node.Bytes() > MaxBytes) return TooLarge;
        if (node.Version.Any(char.IsControl)) return ControlCharacters;

        return RefuseTags(node.Tags);
    }

    /// <summary>Also used for the tags that a node reports after a reload.</summary>
    public static string? RefuseTags(ImmutableSortedDictionary<string, string> tags)
    {
        if (LinkedNode.BytesOf(tags) > MaxBytes) return TooLarge;

        var hasControlCharacters = tags.Keys.Concat(tags.Values).Any(text => text.Any(char.IsControl));
        return hasControlCharacters ? ControlCharacters : null;
    }

    public static LinkRefused NameTaken(string name) => new($"another node is already named {name}; if this persists, set dcron.node.name", IsFinal: false);

    /// <summary>Checks the executor against the registry, when it connects and whenever the registry changes.</summary>
    /// <param name="wasAdmitted">Whether this gateway had admitted the executor.</param>
    /// <param name="isThere">Returns whether a member or a connected linked executor already uses a name.</param>
    public static LinkRefused? Refuse(LinkedNode node, ExecutorRegistry roll, bool wasAdmitted, Func<string, bool> isThere)
    {
        if (roll.Barred.TryGetValue(node.Process, out var why)) return new LinkRefused($"it was removed from the cluster: {why}", IsFinal: true);
        if (roll.Nodes.TryGetValue(node.Process, out var listed))
            return listed.Name == node.Name ? null : new LinkRefused("it claims the identity of another node", IsFinal: true);
        if (wasAdmitted) return new LinkRefused("it was removed from the cluster", IsFinal: true);
        // This copy of the registry may be stale, so leave the decision to the scheduler.
        if (node.Ticket != 0) return null;
        if (isThere(node.Name)) return NameTaken(node.Name);
        return roll.Bytes + node.Bytes() <= ExecutorRegistry.MaxBytes ? null : new LinkRefused(
            $"the cluster is full: the names and tags of its {roll.Nodes.Count} linked executors have reached the limit of {ExecutorRegistry.MaxBytes} bytes",
            IsFinal: false);
    }
}
