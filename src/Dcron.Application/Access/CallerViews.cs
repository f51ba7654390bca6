using System.Collections.Concurrent;

namespace Dcron.Application.Access;

/// <summary>A read-only view of the cluster for callers with the same labels and the same access to masked values. It
/// performs no authentication.</summary>
/// <param name="Client">A client with the viewer role.</param>
public sealed record CallerView(
    IDcronClient Client,
    IJobProjection Jobs,
    Timeline Timeline,
    JobWarningProvider WarningProvider
);

/// <summary>Shares views among callers with the same visibility, so that filtering is done once.</summary>
public sealed class CallerViews(
    [FromKeyedServices(Unguarded.ServiceKey)] IDcronClient client,
    [FromKeyedServices(Unguarded.ServiceKey)] IJobProjection jobs,
    TokenReplica tokens,
    TimeProvider clock
)
{
    // Bounded, because any user can create tokens with new label sets.
    private const int MaxCachedViews = 256;

    private readonly ConcurrentDictionary<(string Labels, bool Values), CallerView> cache = new();

    public CallerView GetView(Caller caller)
    {
        var labels = caller.IsLimitedToLabels
            ? JsonSerializer.Serialize(caller.Labels.OrderBy(label => label.Name, StringComparer.Ordinal))
            : "";
        var key = (labels, caller.HasRight(Right.SeeValues));
        if (cache.TryGetValue(key, out var view))
            return view;
        if (cache.Count >= MaxCachedViews)
            cache.Clear();
        return cache.GetOrAdd(key, CreateView(caller));
    }

    private CallerView CreateView(Caller caller)
    {
        var seesAll = caller.HasRight(Right.SeeValues) && !caller.IsLimitedToLabels;
        var visible = seesAll ? jobs : new JobReadModelFilter(jobs, caller.FilterVisible, caller.FilterVisible);
        var access = new CallerContext(AccessSettings.NoAuthentication, tokens, clock);
        access.SetCaller(
            Caller.Anonymous with
            {
                Role = Role.Viewer,
                Labels = caller.Labels,
            },
            from: "",
            clientInterface: ""
        );
        var reader = new GuardedClient(client, jobs, visible, access);
        return new(
            reader,
            visible,
            new Timeline(reader, visible, clock),
            new JobWarningProvider(reader, visible, jobs, clock)
        );
    }
}
