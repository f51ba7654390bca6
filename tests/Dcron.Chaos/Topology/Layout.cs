using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Topology;

/// <summary>Which nodes a cluster has.</summary>
/// <param name="Schedulers">Nodes with roles scheduler and api.</param>
/// <param name="Executors">Nodes with role executor alone.</param>
/// <param name="SchedulersExecute">Whether the first have role executor too, as in most installations.</param>
internal sealed record Layout(int Schedulers, int Executors, bool SchedulersExecute)
{
    /// <summary>Set up by init and join, with certificates and authentication. False: an open cluster.</summary>
    public bool Tls { get; init; }

    /// <summary>The value of dcron.executor.orphans: adopt or kill.</summary>
    public string Orphans { get; init; } = "adopt";

    /// <summary>Null: no node watches a crontab.</summary>
    public Crontabs? Crontabs { get; init; }

    /// <summary>Nodes of all roles.</summary>
    public static readonly Layout Together = new(3, 0, SchedulersExecute: true);

    /// <summary>Three of all roles, and two that only execute.</summary>
    public static readonly Layout Mixed = new(3, 2, SchedulersExecute: true);

    /// <summary>What schedules executes nothing.</summary>
    public static Layout Apart(int executors) => new(3, executors, SchedulersExecute: false);
}
