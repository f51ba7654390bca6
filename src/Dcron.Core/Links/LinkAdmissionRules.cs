using Dcron.Core.Nodes;
using Dcron.Core.Trust;

namespace Dcron.Core.Links;

/// <summary>Decides whether a gateway rejects a linked executor. A null result means that it is not rejected.</summary>
public static class LinkAdmissionRules
{
    private const int MaxNameLength = 64;
    private const int MaxNodeBytes = 16_000;
    private const string ControlCharactersReason = "its tags contain control characters";

    private static readonly string TooLargeReason = $"its tags exceed {MaxNodeBytes} bytes; shorten dcron.node.tags";

    /// <summary>Validates the identity and tags that the executor presents.</summary>
    /// <param name="certified">The identity in its certificate, or null if the cluster uses no certificates.</param>
    public static string? WhyInvalidNode(LinkedNode node, NodeIdentity? certified)
    {
        var hasValidLength = node.Name.Length is > 0 and <= MaxNameLength;
        if (!hasValidLength || !node.Name.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '_' or '-'))
            return "its node name is not valid";
        if (certified is not null && !certified.AllowsNodeName(node.Name))
            return $"its name '{node.Name}' does not match its certificate; set dcron.node.name = {certified.Name} on that node";
        if (certified is not null && !certified.HasRole(NodeRoles.Executor))
            return "its certificate lacks the executor role";
        if (node.Process.Value < LinkedNode.MinIncarnationId)
            return "it claims the identity of another node";
        if (node.EstimateSize() > MaxNodeBytes)
            return TooLargeReason;
        if (node.Version.Any(char.IsControl))
            return ControlCharactersReason;

        return WhyInvalidTags(node.Tags);
    }

    /// <summary>Also used for the tags that a node reports after a reload.</summary>
    public static string? WhyInvalidTags(ImmutableSortedDictionary<string, string> tags)
    {
        if (LinkedNode.EstimateTagsSize(tags) > MaxNodeBytes)
            return TooLargeReason;

        var hasControlCharacters = tags.Keys.Concat(tags.Values).Any(text => text.Any(char.IsControl));
        return hasControlCharacters ? ControlCharactersReason : null;
    }

    public static LinkRefused CreateNameTakenRefusal(string name) =>
        new($"another node is already named {name}; if this persists, set dcron.node.name", IsFinal: false);

    /// <summary>Checks the executor against the registry, when it connects and whenever the registry changes.</summary>
    /// <param name="wasAdmitted">Whether this gateway had admitted the executor.</param>
    /// <param name="isNameInUse">Returns whether a member or a connected linked executor already uses a name.</param>
    public static LinkRefused? CheckAgainstRegistry(
        LinkedNode node,
        ExecutorRegistry registry,
        bool wasAdmitted,
        Func<string, bool> isNameInUse
    )
    {
        if (registry.BarReasonsByProcess.TryGetValue(node.Process, out var why))
            return new LinkRefused($"it was removed from the cluster: {why}", IsFinal: true);
        if (registry.Nodes.TryGetValue(node.Process, out var listed))
            return listed.Name == node.Name ? null : new("it claims the identity of another node", IsFinal: true);
        if (wasAdmitted)
            return new LinkRefused("it was removed from the cluster", IsFinal: true);
        // The executor has a ticket, so it was admitted before. This gateway's copy of the registry may be stale, so
        // leave the decision to the scheduler.
        if (node.Ticket != 0)
            return null;
        if (isNameInUse(node.Name))
            return CreateNameTakenRefusal(node.Name);
        if (registry.EstimatedBytes + node.EstimateSize() <= ExecutorRegistry.MaxBytes)
            return null;
        var usage = $"the names and tags of its {registry.Nodes.Count} linked executors";
        var limit = $"the limit of {ExecutorRegistry.MaxBytes} bytes";
        return new LinkRefused($"the cluster is full: {usage} have reached {limit}", IsFinal: false);
    }
}
