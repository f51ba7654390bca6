using System.Collections.Immutable;
using Dcron.Actors.Client;
using Dcron.Application.Errors;
using Dcron.Contracts.Errors;
using Dcron.Core.Calendars;
using Dcron.Core.Definitions;
using Dcron.Core.Nodes;

namespace Dcron.Application.Access;

/// <summary>Reads that several use cases share.</summary>
public static class Lookups
{
    /// <exception cref="RefusalException">No node has that name.</exception>
    public static NodeView Named(this ImmutableArray<NodeView> nodes, string name)
    {
        if (nodes.FirstOrDefault(node => node.Name == name) is { } found) return found;
        var near = NearestWord.Of(name, [.. nodes.Select(node => node.Name)]);
        var remedy = near is null ? "list nodes with dcron node list or GET /api/nodes" : $"did you mean '{near}'?";
        throw new RefusalException(ProblemKind.NodeNotFound, $"Node '{Excerpt.Of(name)}' is not in the cluster; {remedy}");
    }

    public static async Task<CalendarCatalogue> ReadCalendarsAsync(this IDcronClient client, CancellationToken cancel)
    {
        var found = await Task.WhenAll((await client.ListCalendarsAsync(cancel)).Select(calendar => client.FindCalendarAsync(calendar.Name, cancel)));
        return CalendarCatalogue.Of(0, found.OfType<CalendarDefinition>());
    }
}
