using System.Collections.Concurrent;
using Akka.Actor.Setup;

namespace Akka.Persistence.Etcd.Client;

/// <summary>Passes <see cref="EtcdClientOptions"/> to the plugins of an actor system that is created without
/// Akka.Hosting: <c>BootstrapSetup.Create().WithConfig(config).And(new EtcdPersistenceSetup().With(path,
/// options))</c>.</summary>
public sealed class EtcdPersistenceSetup : Setup
{
    private readonly ConcurrentDictionary<string, EtcdClientOptions> clientOptionsByPath = new();

    /// <param name="path">A plugin path, such as <c>akka.persistence.journal.etcd</c>, or <c>akka.persistence.etcd</c>
    /// for all plugins without their own endpoints.</param>
    /// <param name="client">The client options for that path.</param>
    /// <returns>This setup.</returns>
    public EtcdPersistenceSetup With(string path, EtcdClientOptions client)
    {
        clientOptionsByPath[path] = client;
        return this;
    }

    internal EtcdClientOptions? FindClientOptions(string path) => clientOptionsByPath.GetValueOrDefault(path);
}
