using Dcron.Actors.Protocol;
using Dcron.Actors.Settings;

namespace Dcron.Actors.Links.Gateway;

/// <summary>Builds the list of linked executors that a gateway sends to its node's directory.</summary>
internal sealed class LinkedNodesBuilder(
    DcronSettings settings,
    RegistryReplica replica,
    ExecutorConnections connections
)
{
    private static readonly ImmutableArray<string> Roles = [NodeRoles.Executor];

    public LinkedNodes Build()
    {
        // Show reloaded tags only while there is room for them. The list must fit in one message, and the registry's
        // size limit covers only each node's original tags.
        var room = ExecutorRegistry.MaxBytes - replica.Registry.EstimatedBytes;
        var views = new List<NodeView>(replica.Registry.AdmittedByName.Count);
        foreach (var node in replica.Registry.AdmittedByName.Values)
        {
            var tags = connections.FindSession(node.Process)?.LastLeaseRequest?.Profile?.Tags;
            var growth = tags is null ? 0 : LinkedNode.EstimateTagsSize(tags) - LinkedNode.EstimateTagsSize(node.Tags);
            if (growth <= room)
                room -= growth;
            else
                tags = null;
            views.Add(CreateNodeView(node, tags ?? node.Tags));
        }

        return new LinkedNodes(replica.Term, [.. NodeProblems.LimitProblemDetails(views)])
        {
            NameClashes = connections.NameClashes.ProblemsByNode,
        };
    }

    private NodeView CreateNodeView(LinkedNode node, ImmutableSortedDictionary<string, string> tags)
    {
        var caller = connections.FindSession(node.Process);
        var pulse = caller?.LastLeaseRequest;
        var status = connections.FindResponsiveSession(node.Process) is null ? NodeStatus.Unreachable : NodeStatus.Up;
        return new NodeView(
            node.Name,
            node.Address,
            Roles,
            tags,
            status,
            pulse?.Armed,
            pulse?.Running,
            pulse?.Queued,
            caller?.ClockOffset
        )
        {
            IsLinked = true,
            Version = node.Version,
            MaxRunning = pulse?.Capacity,
            MaxRequests = pulse?.MaxRequests ?? 0,
            RunningRequests = pulse?.RunningRequests ?? 0,
            InheritsAllVariables = pulse is { InheritsAllVariables: true },
            CouldAdopt = pulse is { CouldAdopt: true },
            Adoptable = pulse?.Adoptable ?? 0,
            Problems = NodeProblems.Create(pulse?.ShimProblem, pulse?.Profile, pulse?.CrontabProblem),
            Disagreement =
                node.Lease == settings.LeaseDuration
                    ? null
                    : $"its dcron.executor.warrant is {DurationText.Format(node.Lease)}, "
                        + $"but {DurationText.Format(settings.LeaseDuration)} on {settings.NodeName}; use the same value on all nodes",
        };
    }
}
