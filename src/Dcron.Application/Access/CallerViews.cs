using System.Collections.Concurrent;
using System.Text.Json;
using Dcron.Actors.Access;
using Dcron.Actors.Client;
using Dcron.Actors.Projection;
using Dcron.Core.Identity;

namespace Dcron.Application.Access;

/// <summary>A read-only view of the cluster for callers with the same labels and the same access to masked values. It performs no authentication.</summary>
/// <param name="Client">A client with the viewer role.</param>
public sealed record CallerView(IDcronClient Client, IJobProjection Jobs, Timeline Timeline, JobWarner Warner);

/// <summary>Shares one <see cref="CallerView"/> among callers with the same visibility, so that filtering and aggregation are done once.</summary>
public sealed class CallerViews(
    [FromKeyedServices(Unguarded.Key)] IDcronClient client, [FromKeyedServices(Unguarded.Key)] IJobProjection jobs, TokenCopy tokens, TimeProvider clock)
{
    // Bounded, because any user can create tokens with new label sets.
    private const int MaxKept = 256;

    private readonly ConcurrentDictionary<(string Labels, bool Values), CallerView> known = new();

    public CallerView Of(Caller caller)
    {
        var labels = caller.IsLimited ? JsonSerializer.Serialize(caller.Labels.OrderBy(label => label.Name, StringComparer.Ordinal)) : "";
        var key = (labels, caller.May(Right.SeeValues));
        if (known.TryGetValue(key, out var sight)) return sight;
        if (known.Count >= MaxKept) known.Clear();
        return known.GetOrAdd(key, Make(caller));
    }

    private CallerView Make(Caller caller)
    {
        var seen = caller.May(Right.SeeValues) && !caller.IsLimited ? jobs : new JobReadModelFilter(jobs, caller.Sees, caller.Sees);
        var access = new CallerContext(AccessSettings.Open, tokens, clock);
        access.Enter(Caller.Anybody with { Role = Role.Viewer, Labels = caller.Labels }, from: "", door: "");
        var reader = new GuardedClient(client, jobs, seen, access);
        return new CallerView(reader, seen, new Timeline(reader, seen, clock), new JobWarner(reader, seen, jobs, clock));
    }
}
