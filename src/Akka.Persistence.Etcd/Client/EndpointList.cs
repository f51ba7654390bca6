namespace Akka.Persistence.Etcd.Client;

/// <summary>The endpoints of a connection, which change with <see cref="EtcdClientOptions.Endpoints"/>.</summary>
internal sealed class EndpointList : IDisposable
{
    private readonly EtcdSettings settings;

    // Includes removed endpoints, which may still have calls and watches in flight.
    private readonly Dictionary<Uri, EtcdEndpoint> opened = [];
    private readonly Lock gate = new();
    private volatile EndpointSet configured;

    public EndpointList(EtcdSettings settings)
    {
        this.settings = settings;
        configured = Open(settings.CurrentEndpoints);
    }

    public EtcdEndpoint[] Current
    {
        get
        {
            var addresses = settings.CurrentEndpoints;
            var before = configured;
            return (ReferenceEquals(addresses, before.Addresses) ? before : configured = Open(addresses)).Endpoints;
        }
    }

    public void Dispose()
    {
        lock (gate)
        {
            foreach (var endpoint in opened.Values)
                endpoint.Dispose();
        }
    }

    private EndpointSet Open(IReadOnlyList<Uri> addresses)
    {
        lock (gate)
        {
            foreach (var address in addresses.Where(a => !opened.ContainsKey(a)))
                opened[address] = new(address, EtcdChannels.Open(address, settings));
            return new EndpointSet(addresses, [.. addresses.Distinct().Select(a => opened[a])]);
        }
    }

    private sealed record EndpointSet(IReadOnlyList<Uri> Addresses, EtcdEndpoint[] Endpoints);
}
