using Dcron.Testing.Servers;

namespace Akka.Persistence.Etcd.Tests.Servers;

/// <summary>Three etcd members on loopback.</summary>
internal sealed class EtcdCluster : IAsyncDisposable
{
    private readonly EtcdServer[] members;
    private readonly string peers;

    private EtcdCluster(EtcdOptions options)
    {
        members = [.. Enumerable.Range(1, 3).Select(n => new EtcdServer($"m{n}", options))];
        peers = string.Join(',', members.Select(m => m.Peer));
    }

    public IReadOnlyList<EtcdServer> Members => members;

    public IReadOnlyList<string> Endpoints => [.. members.Select(m => m.Endpoint)];

    public static async Task<EtcdCluster> StartAsync(EtcdOptions? options = null)
    {
        var cluster = new EtcdCluster(options ?? new EtcdOptions());
        await cluster.StartAllAsync();
        return cluster;
    }

    /// <summary>Starts every member with its existing data.</summary>
    public async Task StartAllAsync()
    {
        foreach (var member in members)
            member.Launch(peers);
        foreach (var member in members)
            await member.UntilReadyAsync();
    }

    public Task RestartAsync(EtcdServer member)
    {
        member.Launch(peers);
        return member.UntilReadyAsync();
    }

    /// <summary>Returns the current leader. Waits out any election, which a busy machine can trigger.</summary>
    public async Task<EtcdServer> GetLeaderAsync()
    {
        using var timeout = new CancellationTokenSource(Patience, TimeProvider.System);
        while (true)
        {
            foreach (var member in members)
            {
                using var probe = new Probe(member.Endpoint);
                var status = await probe.Maintenance.StatusAsync(
                    new Etcdserverpb.StatusRequest(),
                    cancellationToken: timeout.Token
                );
                if (status.Leader == status.Header.MemberId)
                    return member;
            }
        }
    }

    /// <summary>Stopping one of these members does not interrupt the cluster.</summary>
    public async Task<IReadOnlyList<EtcdServer>> GetNonLeadersAsync()
    {
        var leader = await GetLeaderAsync();
        return [.. members.Where(m => m != leader)];
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var member in members)
            await member.DisposeAsync();
    }
}
