using Akka.Configuration;
using Akka.Persistence.Etcd.Client;

namespace Akka.Persistence.Etcd.Tests.Client;

/// <summary>Builds client settings for a test's etcd servers.</summary>
internal static class Settings
{
    public static EtcdSettings For(IEnumerable<string> endpoints, string more = "") =>
        EtcdSettings.From(
            ConfigurationFactory
                .ParseString(Hocon(endpoints, more))
                .GetConfig("akka.persistence.etcd")
                .WithFallback(EtcdPersistence.DefaultConfiguration.GetConfig("akka.persistence.etcd"))
        );

    /// <param name="more">Additional settings under <c>akka.persistence.etcd</c>.</param>
    public static string Hocon(IEnumerable<string> endpoints, string more = "") =>
        $$"""akka.persistence.etcd { endpoints = [{{string.Join(", ", endpoints.Select(e => $"\"{e}\""))}}], {{more}} }""";
}
