using Dcron.Core.Membership;

namespace Dcron.Actors.Tests.Membership;

// Revoked scheduler nodes. No peer accepts their certificate, but they can still use the store.
internal sealed partial class SimulatedWorld
{
    private readonly bool hasCertificates;

    // For each revoked host, the last process id issued before the revocation.
    private readonly Dictionary<int, long> revoked = [];
    private readonly HashSet<int> hostsAwareOfRevocation = [];

    /// <summary>Hosts that run a release which never reads revocations.</summary>
    public HashSet<int> OldReleaseHosts { get; } = [];

    public bool ChecksRevocations(int host) => hasCertificates && !OldReleaseHosts.Contains(host);

    /// <summary>The machine fails, is revoked while offline without being notified, and boots again later.</summary>
    public void RevokeOffline(int host, TimeSpan backAfter)
    {
        if (FindNodeOn(host) is not { HasSchedulerRole: true } || Scheduler is not { IsRunning: true } scheduler)
            return;
        if (scheduler.Host == host || hostsWithoutStore.Contains(scheduler.Host) || revoked.ContainsKey(host))
            return;
        Kill(host, isMachine: true, backAfter);
        Log($"host{host} is revoked");
        revoked[host] = lastProcess;
    }

    private bool IsRevokedSinceStart(SimulatedNode node) =>
        ChecksRevocations(node.Host) && revoked.TryGetValue(node.Host, out var last) && node.Self.Process.Value > last;

    private void CheckFounder(SimulatedNode node, MemberList next) =>
        Require(!IsRevokedSinceStart(node), $"{node.Self.Name} writes list {next.Number} though it is revoked");

    private void ReadRevocations(SimulatedNode node) =>
        AskStore(
            node,
            _ => new RevokedNodes(revoked.ContainsKey(node.Host), [.. revoked.Keys.Select(host => $"s{host}")]),
            (read, _) =>
            {
                if (read.IncludesSelf)
                    hostsAwareOfRevocation.Add(node.Host);
                node.Coordinator!.RecordRevocations(read, Now);
            },
            () => node.Coordinator!.RecordRevocations(null, Now)
        );
}
