using Akka.Configuration;
using Akka.Persistence.Etcd.Tests.Client;
using Akka.Persistence.Etcd.Tests.Servers;
using Dcron.Testing.Servers;

[assembly: AssemblyFixture(typeof(SharedEtcd))]

namespace Akka.Persistence.Etcd.Tests.Servers;

/// <summary>One etcd server for the whole test run. Tests that inject no faults share it, each with its own key
/// prefix.</summary>
public sealed class SharedEtcd : IAsyncLifetime
{
    private EtcdServer? server;
    private int prefixes;

    public string Endpoint => server!.Endpoint;

    public string NewPrefix() => $"test{Interlocked.Increment(ref prefixes)}/";

    /// <summary>Configures the journal and snapshot store on this server, under the prefix.</summary>
    public Config CreatePluginConfig(string prefix, string more = "") => EtcdPlugins.Config([Endpoint], prefix, more);

    /// <summary>Configures the plugins under a new prefix, with the library's defaults.</summary>
    public Config CreateIsolatedConfig(string more = "") =>
        CreatePluginConfig(NewPrefix(), more).WithFallback(EtcdPersistence.DefaultConfiguration);

    public async ValueTask InitializeAsync() => server = await EtcdServer.StartAsync();

    public ValueTask DisposeAsync() => server?.DisposeAsync() ?? ValueTask.CompletedTask;
}
