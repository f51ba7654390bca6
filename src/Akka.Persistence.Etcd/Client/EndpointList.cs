namespace Akka.Persistence.Etcd.Client;

/// <summary>The endpoints of a connection, which change with <see cref="EtcdClientOptions.Endpoints"/>.</summary>
internal sealed class EndpointList : IDisposable
{
    private readonly EtcdSettings settings;

    // Includes removed endpoints, which may still have calls and watches in flight.
    private readonly Dictionary<Uri, EtcdEndpoint> endpointsByAddress = [];
    private readonly Lock gate = new();
    private volatile EndpointSet currentEndpointSet;

    public EndpointList(EtcdSettings settings)
    {
        this.settings = settings;
        currentEndpointSet = OpenEndpoints(settings.CurrentEndpoints);
    }

    public EtcdEndpoint[] Current
    {
        get
        {
            var addresses = settings.CurrentEndpoints;
            var before = currentEndpointSet;
            return (
                ReferenceEquals(addresses, before.Addresses) ? before : currentEndpointSet = OpenEndpoints(addresses)
            ).Endpoints;
        }
    }

    public void Dispose()
    {
        lock (gate)
            foreach (var endpoint in endpointsByAddress.Values)
                endpoint.Dispose();
    }

    private EndpointSet OpenEndpoints(IReadOnlyList<Uri> addresses)
    {
        lock (gate)
        {
            foreach (var address in addresses.Where(a => !endpointsByAddress.ContainsKey(a)))
                endpointsByAddress[address] = new(address, EtcdChannels.Open(address, settings));
            return new EndpointSet(addresses, [.. addresses.Distinct().Select(a => endpointsByAddress[a])]);
        }
    }

    private sealed record EndpointSet(IReadOnlyList<Uri> Addresses, EtcdEndpoint[] Endpoints);
}
