using Dcron.Testing.Servers;

namespace Dcron.SystemTests.EndToEnd;

/// <summary>An etcd of one or several real members, which the tests of its plugin know how to start.</summary>
public sealed class EtcdServers : IAsyncDisposable
{
    private readonly EtcdServer[] members;

    private EtcdServers(int count, string[] more) =>
        members = [.. Enumerable.Range(0, count).Select(i => new EtcdServer($"m{i}", new EtcdOptions { Arguments = more }))];

    public IReadOnlyList<string> Endpoints => [.. members.Select(m => m.Endpoint)];

    public string Endpoint => Endpoints[0];

    /// <summary>As for <c>--set</c>.</summary>
    public string EndpointsSetting => $"akka.persistence.etcd.endpoints=[{string.Join(", ", Endpoints.Select(e => $"\"{e}\""))}]";

    /// <param name="more">Further arguments of etcd.</param>
    public static async Task<EtcdServers> StartAsync(int count, params string[] more)
    {
        var servers = new EtcdServers(count, more);
        try
        {
            for (var i = 0; i < count; i++) servers.Start(i);
            foreach (var member in servers.members) await member.ReadyAsync();
            return servers;
        }
        catch
        {
            await servers.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts a member, with the data it had.</summary>
    public void Start(int member) => members[member].Launch(string.Join(',', members.Select(m => m.Peer)));

    /// <summary>kill -9.</summary>
    public Task KillAsync(int member) => members[member].KillAsync();

    /// <summary>Which member leads now. While they elect one, which a busy machine makes them do, it is waited for.</summary>
    public async Task<int> LeaderAsync()
    {
        var leader = -1;
        await Until.TrueAsync("a member of etcd leads", async () => (leader = await FindLeaderAsync()) >= 0);
        return leader;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var member in members) await member.DisposeAsync();
    }

    private async Task<int> FindLeaderAsync()
    {
        for (var i = 0; i < members.Length; i++)
        {
            using var probe = new Probe(Endpoints[i]);
            var status = await probe.Maintenance.StatusAsync(new Etcdserverpb.StatusRequest());
            if (status.Leader == status.Header.MemberId) return i;
        }

        return -1;
    }
}
