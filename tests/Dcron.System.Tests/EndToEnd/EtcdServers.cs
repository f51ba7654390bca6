using Dcron.Testing.Servers;

namespace Dcron.SystemTests.EndToEnd;

/// <summary>An etcd cluster of one or more real members, started with the helper from the persistence plugin's
/// tests.</summary>
public sealed class EtcdServers : IAsyncDisposable
{
    private readonly EtcdServer[] members;

    private EtcdServers(int count, string[] more) =>
        members = [
            .. Enumerable.Range(0, count).Select(i => new EtcdServer($"m{i}", new EtcdOptions { Arguments = more })),
        ];

    public IReadOnlyList<string> Endpoints => [.. members.Select(m => m.Endpoint)];

    public string Endpoint => Endpoints[0];

    /// <summary>The endpoints in <c>--set</c> syntax.</summary>
    public string EndpointsSetting =>
        $"akka.persistence.etcd.endpoints=[{string.Join(", ", Endpoints.Select(e => $"\"{e}\""))}]";

    /// <param name="more">Additional command-line arguments for etcd.</param>
    public static async Task<EtcdServers> StartAsync(int count, params string[] more)
    {
        var servers = new EtcdServers(count, more);
        try
        {
            for (var i = 0; i < count; i++)
                servers.Start(i);
            foreach (var member in servers.members)
                await member.UntilReadyAsync();
            return servers;
        }
        catch
        {
            await servers.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts a member with its existing data.</summary>
    public void Start(int member) => members[member].Launch(string.Join(',', members.Select(m => m.Peer)));

    public Task KillAsync(int member) => members[member].KillAsync();

    /// <summary>Returns the leader's index. Waits if an election is in progress, which happens on a busy
    /// machine.</summary>
    public async Task<int> WaitForLeaderAsync()
    {
        var leader = -1;
        await Until.TrueAsync("a member of etcd leads", async () => (leader = await FindLeaderAsync()) >= 0);
        return leader;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var member in members)
            await member.DisposeAsync();
    }

    private async Task<int> FindLeaderAsync()
    {
        for (var i = 0; i < members.Length; i++)
        {
            using var probe = new Probe(Endpoints[i]);
            var status = await probe.Maintenance.StatusAsync(new Etcdserverpb.StatusRequest());
            if (status.Leader == status.Header.MemberId)
                return i;
        }

        return -1;
    }
}
