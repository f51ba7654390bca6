using Dcron.Core.Membership;

namespace Dcron.Actors.Tests.Membership;

/// <summary>Revoked scheduler nodes. No peer accepts their certificate, but they can still use the store.</summary>
internal sealed class SimulatedRevocations(SimulatedWorld world, bool hasCertificates)
{
    // For each revoked host, the last process id issued before the revocation.
    private readonly Dictionary<int, long> lastProcessByRevokedHost = [];
    private readonly HashSet<int> hostsAwareOfRevocation = [];

    /// <summary>Hosts that run a release which never reads revocations.</summary>
    public HashSet<int> OldReleaseHosts { get; } = [];

    public bool ChecksRevocations(int host) => hasCertificates && !OldReleaseHosts.Contains(host);

    public bool IsRevoked(int host) => lastProcessByRevokedHost.ContainsKey(host);

    public bool IsAwareOfRevocation(int host) => hostsAwareOfRevocation.Contains(host);

    public bool WasRevokedBeforeStart(SimulatedNode node) =>
        ChecksRevocations(node.Host)
        && lastProcessByRevokedHost.TryGetValue(node.Host, out var last)
        && node.Self.Process.Value > last;

    /// <summary>The machine fails, is revoked while offline without being notified, and boots again later.</summary>
    public void RevokeOffline(int host, TimeSpan backAfter)
    {
        if (
            world.FindNodeOn(host) is not { HasSchedulerRole: true }
            || world.Scheduler is not { IsRunning: true } scheduler
        )
            return;
        if (scheduler.Host == host || world.IsCutOffFromStore(scheduler.Host) || IsRevoked(host))
            return;
        world.Kill(host, isMachine: true, backAfter);
        world.Log($"host{host} is revoked");
        lastProcessByRevokedHost[host] = world.LastProcessId;
    }

    public void ReadRevocations(SimulatedNode node) =>
        world.AskStore(
            node,
            _ => new RevokedNodes(IsRevoked(node.Host), [.. lastProcessByRevokedHost.Keys.Select(host => $"s{host}")]),
            (read, _) =>
            {
                if (read.IncludesSelf)
                    hostsAwareOfRevocation.Add(node.Host);
                node.Coordinator!.RecordRevocations(read, world.Now);
            },
            () => node.Coordinator!.RecordRevocations(null, world.Now)
        );
}
