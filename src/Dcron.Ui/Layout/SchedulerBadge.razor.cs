using Dcron.Ui.Live;
using Dcron.Ui.Parts;
using Microsoft.AspNetCore.Components;

namespace Dcron.Ui.Layout;

/// <summary>Who schedules, on every page: the first thing to know when something looks wrong.</summary>
public sealed partial class SchedulerBadge
{
    [Inject]
    private ClusterWatch Cluster { get; set; } = null!;

    private string Kind => Cluster.Problem is not null || !Cluster.Stalls.IsEmpty ? "bad" : Cluster.Current is null ? "quiet" : "ok";

    private string Words => Cluster.Problem is not null ? "No scheduler" : Cluster.Current?.SchedulerNode ?? "…";

    private string Title => Cluster.Problem
        ?? (Cluster.Current is { } c ? $"Active scheduler: {c.SchedulerNode} (term {c.Term}, since {Times.Full(c.Since, Viewer)})" : "Loading…");

    protected override IDisposable? Subscribe() => Cluster.Watch(ShowAsync);
}
