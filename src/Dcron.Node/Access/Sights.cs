using System.Collections.Concurrent;
using System.Text.Json;
using Dcron.Actors.Access;
using Dcron.Actors.Client;
using Dcron.Actors.Projection;
using Dcron.Core.Access;

namespace Dcron.Node.Access;

/// <summary>The cluster as all callers see it who have the same labels, and may see values or not. It asks nobody who they are, and changes nothing.</summary>
/// <param name="Client">That of a viewer.</param>
internal sealed record Sight(IDcronClient Client, IJobProjection Jobs, Timeline Timeline, JobWarner Warner);

/// <summary>Keeps one <see cref="Sight"/> for all who see the same, so that what is filtered or gathered for one serves all.</summary>
internal sealed class Sights(
    [FromKeyedServices(Unguarded.Key)] IDcronClient client, [FromKeyedServices(Unguarded.Key)] IJobProjection jobs, TokenCopy tokens, TimeProvider clock)
{
    // Anybody can make tokens with ever new labels.
    private const int MaxKept = 256;

    private readonly ConcurrentDictionary<(string Labels, bool Values), Sight> known = new();

    public Sight Of(Caller caller)
    {
        var labels = caller.IsLimited ? JsonSerializer.Serialize(caller.Labels.OrderBy(label => label.Name, StringComparer.Ordinal)) : "";
        var key = (labels, caller.May(Right.SeeValues));
        if (known.TryGetValue(key, out var sight)) return sight;
        if (known.Count >= MaxKept) known.Clear();
        return known.GetOrAdd(key, Make(caller));
    }

    private Sight Make(Caller caller)
    {
        var seen = caller.May(Right.SeeValues) && !caller.IsLimited ? jobs : new JobLens(jobs, caller.Sees, caller.Sees);
        var visit = new Visit(AccessSettings.Open, tokens, clock);
        visit.Enter(Caller.Anybody with { Role = Role.Viewer, Labels = caller.Labels }, from: "", door: "");
        var reader = new GuardedClient(client, seen, visit);
        return new Sight(reader, seen, new Timeline(reader, seen, clock), new JobWarner(reader, seen, clock));
    }
}
