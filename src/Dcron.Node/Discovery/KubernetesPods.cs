using Akka.Actor;
using Akka.Discovery;
using Akka.Discovery.KubernetesApi;
using Dcron.Node.Hocon;

namespace Dcron.Node.Discovery;

/// <summary>Lists scheduler pods through the Kubernetes API. Only this class references the library, so that nodes
/// without discovery never load it.</summary>
internal sealed class KubernetesPods(ActorSystem system, ServiceDiscovery discovery, Lookup lookup) : IAsyncDisposable
{
    public const string SelectorKey = $"{ConfigSection}.selector";

    private const string ConfigSection = "dcron.cluster.kubernetes";

    // The discovery library gets its own idle actor system. It cannot use the node's actor system, whose type depends
    // on the discovery result.
    private const string IdleSystemHocon = """
        akka { loglevel = OFF, stdout-loglevel = OFF, loggers = [], scheduler.tick-duration = 500ms, coordinated-shutdown.run-by-clr-shutdown-hook = off }
        """;

    private static readonly TimeSpan LookupTimeout = TimeSpan.FromSeconds(15);

    /// <exception cref="StartException">The node is not in a pod with a service account.</exception>
    public static KubernetesPods Open(Config settings)
    {
        var account = HoconFile.ExpandToAbsolutePath(Text("service-account"));
        var podNamespace = Text("namespace");
        string[] required = ["KUBERNETES_SERVICE_HOST", "KUBERNETES_SERVICE_PORT"];
        if (Array.Find(required, name => Environment.GetEnvironmentVariable(name) is null or "") is { } unset)
            throw CreateConfigurationError(
                $"{unset} is not, so this is not a Kubernetes pod. List the scheduler nodes in {NodeAddress.SeedsKey} instead."
            );
        if (!File.Exists(Path.Combine(account, "token")))
            throw CreateConfigurationError(
                $"there is no token in {account}. Give the pod a service account, with automountServiceAccountToken."
            );
        var config = ConfigurationFactory.ParseString(
            $$"""
            {{IdleSystemHocon}}
            akka.discovery.kubernetes-api {
              api-ca-path = {{FileOf("ca.crt")}}
              api-token-path = {{FileOf("token")}}
              pod-namespace-path = {{FileOf("namespace")}}
              pod-namespace = {{HoconPath.QuoteText(podNamespace)}}
              pod-label-selector = "{0}"
            }
            """
        );
        var system = (ExtendedActorSystem)
            ActorSystem.Create("discovery", config.WithFallback(KubernetesDiscovery.DefaultConfiguration()));
        try
        {
            var api = new KubernetesApiServiceDiscovery(system);
            return new KubernetesPods(system, api, new Lookup(Text("selector"), Text("port-name")));
        }
        catch (Exception e)
        {
            system.Dispose();
            throw CreateConfigurationError($"the Kubernetes API connection cannot be set up: {e.Message}");
        }

        string Text(string key) => settings.GetString($"{ConfigSection}.{key}") ?? "";

        string FileOf(string name) => HoconPath.QuoteText(Path.Combine(account, name));
    }

    /// <summary>Returns the running pods as host:port.</summary>
    /// <exception cref="IOException">No pod was found. The message gives the reason.</exception>
    public async Task<IReadOnlyList<string>> ListSchedulerAddressesAsync()
    {
        try
        {
            var found = (await discovery.Lookup(lookup, LookupTimeout)).Addresses;
            if (found.Count > 0)
                return [.. found.Select(pod => NodeAddress.Format(pod.Host, pod.Port ?? NodeDefaults.RemotingPort))];
        }
        catch (Exception e)
        {
            var reason = $"{e.Message.TrimEnd('.')}. {e.InnerException?.GetBaseException().Message}";
            throw new IOException($"Cannot list pods through the Kubernetes API: {reason}", e);
        }

        throw new IOException(
            $"No running pod has the labels {lookup.ServiceName} and a port named {lookup.PortName}."
        );
    }

    public async ValueTask DisposeAsync() => await system.Terminate();

    private static StartException CreateConfigurationError(string why) =>
        new(NodeExitCode.ConfigurationError, $"{SelectorKey} is set, but {why}");
}
