using Dcron.Chaos.Workload;

namespace Dcron.Chaos.Topology;

/// <summary>The nodes and roles of a cluster.</summary>
/// <param name="Schedulers">The number of nodes with the scheduler and api roles.</param>
/// <param name="Executors">The number of executor-only nodes.</param>
/// <param name="SchedulersExecute">Whether the scheduler nodes also have the executor role, as in most
/// installations.</param>
internal sealed record Layout(int Schedulers, int Executors, bool SchedulersExecute)
{
    /// <summary>Whether the nodes are set up by init and join, with certificates and authentication.</summary>
    public bool Tls { get; init; }

    /// <summary>The value of dcron.executor.orphans: adopt or kill.</summary>
    public string Orphans { get; init; } = "adopt";

    /// <summary>Null if no node watches a crontab.</summary>
    public Crontabs? Crontabs { get; init; }

    /// <summary>Whether PostgreSQL has an asynchronous replica.</summary>
    public bool HasReplica { get; init; }

    /// <summary>Additional settings of the scheduler nodes.</summary>
    public IReadOnlyList<string> SchedulerSettings { get; init; } = [];

    /// <summary>Three nodes with all roles.</summary>
    public static readonly Layout AllRoles = new(3, 0, SchedulersExecute: true);

    /// <summary>Three nodes with all roles, and two executor-only nodes.</summary>
    public static readonly Layout Mixed = new(3, 2, SchedulersExecute: true);

    /// <summary>Three scheduler nodes that do not execute, and the given number of executors.</summary>
    public static Layout WithDedicatedExecutors(int executors) => new(3, executors, SchedulersExecute: false);
}
