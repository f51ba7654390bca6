using Dcron.Application.Errors;

namespace Dcron.Application.Access;

/// <summary>Node and calendar lookups that several services share.</summary>
public static class Lookups
{
    /// <exception cref="RefusalException">No node has that name.</exception>
    public static NodeView GetNodeByName(this ImmutableArray<NodeView> nodes, string name, IJobProjection jobs)
    {
        if (nodes.FirstOrDefault(node => node.Name == name) is { } found)
            return found;
        var remedy = jobs.Current.AwaitedNodes.FirstOrDefault(node => node.Name == name) is { } awaited
            ? $"it is offline, and the scheduler waits for it until {Instants.Format(awaited.AwaitedUntil)}. "
                + "Start dcrond on it."
            : FormatUnknownNodeHint(name, nodes);
        var detail = $"Node '{Excerpt.TruncateForErrorMessage(name)}' is not in the cluster; {remedy}";
        throw new RefusalException(ProblemKind.NodeNotFound, detail);
    }

    /// <summary>
    /// Checks that the active scheduler supports a command, because an earlier release would not reply.
    /// </summary>
    /// <exception cref="RefusalException">It does not.</exception>
    public static async Task RequireNodeRecordsAsync(this IDcronClient client, CancellationToken cancel)
    {
        if (await client.GetClusterStatusAsync(cancel) is { OfflineNodes: null } cluster)
            throw new RefusalException(
                ProblemKind.ClusterRefused,
                $"The active scheduler on {cluster.SchedulerNode} is still starting, or runs a release before 0.5.0. Try again, or upgrade it."
            );
    }

    /// <summary>Like <see cref="GetNodeByName"/>, but the error explains an absence.</summary>
    public static async Task<NodeView> GetConnectedNodeAsync(
        this IDcronClient client,
        string name,
        IJobProjection jobs,
        CancellationToken cancel
    )
    {
        if ((await client.ListMembersAndNodeAsync(name, cancel)).FirstOrDefault(node => node.Name == name) is { } found)
            return found;
        var nodes = await client.ListNodesAsync(cancel);
        var isKnown = nodes.Any(node => node.Name == name) || jobs.Current.AwaitedNodes.Any(node => node.Name == name);
        if (isKnown || await FindAbsentNodeAsync(client, name, cancel) is not { } absent)
            return nodes.GetNodeByName(name, jobs);
        throw new RefusalException(
            ProblemKind.NodeNotFound,
            $"Node '{name}' is not in the cluster; it is absent since {Instants.Format(absent.Since)}: {absent.Reason}. "
                + $"Start dcrond on it, or run 'dcron node retire {name}' if it is gone for good."
        );
    }

    public static async Task<CalendarCatalogue> ReadCalendarsAsync(this IDcronClient client, CancellationToken cancel)
    {
        var calendars = await client.ListCalendarsAsync(cancel);
        var found = await Task.WhenAll(calendars.Select(calendar => client.FindCalendarAsync(calendar.Name, cancel)));
        return CalendarCatalogue.Create(0, found.OfType<CalendarDefinition>());
    }

    private static async Task<NodeRecord?> FindAbsentNodeAsync(
        IDcronClient client,
        string name,
        CancellationToken cancel
    )
    {
        try
        {
            return (await client.GetClusterStatusAsync(cancel)).GetAbsentNodes().Find(node => node.Name == name);
        }
        catch (SchedulerUnavailableException)
        {
            return null; // Node commands work without a scheduler.
        }
    }

    private static string FormatUnknownNodeHint(string name, ImmutableArray<NodeView> nodes)
    {
        const string listNodes = "list nodes with dcron node list or GET /api/nodes";
        if (NearestWord.Find(name, [.. nodes.Select(node => node.Name)]) is not { } near)
            return listNodes;
        // If only the digits differ, a node that has left is more likely than a typo.
        return WithoutDigits(near).SequenceEqual(WithoutDigits(name))
            ? $"it may have left or be restarting; {listNodes}"
            : $"did you mean '{near}'?";

        static IEnumerable<char> WithoutDigits(string text) => text.Where(c => !char.IsAsciiDigit(c));
    }
}
