using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Keys;

namespace Akka.Persistence.Etcd.Housekeeping;

/// <summary>The overall health status of the etcd cluster.</summary>
public enum EtcdCondition
{
    /// <summary>No problem was found.</summary>
    Healthy,

    /// <summary>etcd serves requests, but a member is unreachable, a database is near its quota, or compaction
    /// fails.</summary>
    Degraded,

    /// <summary>etcd is unavailable or rejects writes.</summary>
    Unhealthy,
}

/// <summary>The result of an etcd health check.</summary>
/// <param name="Condition">The overall status.</param>
/// <param name="Description">The problems, the affected members and the remedies.</param>
/// <param name="Members">The status of each configured endpoint.</param>
public sealed record EtcdHealth(EtcdCondition Condition, string Description, IReadOnlyList<EtcdMember> Members)
{
    /// <summary>Advice that does not affect the status, such as a missing permission. Empty if there is none.</summary>
    public string Hint { get; init; } = "";

    /// <summary>Checks health over a temporary connection, for programs that have no actor system yet.</summary>
    public static async Task<EtcdHealth> CheckAsync(EtcdSettings settings, CancellationToken cancel)
    {
        using var connection = new EtcdConnection(settings, TimeProvider.System);
        return await new HealthCheck(connection, new EtcdKeys(settings.KeyPrefix), settings).RunAsync(cancel);
    }
}

/// <summary>The status of the etcd member at one endpoint.</summary>
/// <param name="Endpoint">The member's client address.</param>
/// <param name="Version">The etcd version, or empty if unknown.</param>
/// <param name="IsLeader">Whether the member is the leader.</param>
/// <param name="Problem">A description of the member's problem, or empty.</param>
/// <param name="DatabaseSize">The size of the database file in bytes, or 0 if unknown.</param>
/// <param name="DatabaseSizeInUse">The bytes in use. The rest is reused before the file grows, or freed by
/// defragmentation.</param>
public sealed record EtcdMember(
    Uri Endpoint,
    string Version,
    bool IsLeader,
    string Problem,
    long DatabaseSize,
    long DatabaseSizeInUse
);
