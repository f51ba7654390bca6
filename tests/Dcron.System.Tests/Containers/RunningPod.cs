using System.Net;
using System.Security.Cryptography.X509Certificates;
using k8s.Models;

namespace Dcron.SystemTests.Containers;

/// <summary>Runs a pod's container as a process, on free loopback ports.</summary>
internal sealed class RunningPod
{
    private readonly int[] ports = FreePorts.Next(3);
    private readonly V1Container? spec;

    public RunningPod(
        Deployment deployment,
        V1PodTemplateSpec template,
        string name,
        Dictionary<string, string> variables,
        string[] settings
    )
        : this(deployment, deployment.CreatePodContainer(template, name), name, variables, settings) =>
        spec = template.Spec.Containers[0];

    /// <summary>Runs a container without Kubernetes probes.</summary>
    public RunningPod(
        Deployment deployment,
        Container container,
        string name,
        Dictionary<string, string> variables,
        string[] settings
    )
    {
        Container = container;
        string[] moved =
        [
            // As in a real cluster, the advertised host name differs from the address that Kubernetes reports.
            "akka.remote.dot-netty.tcp.public-hostname=localhost",
            "akka.remote.dot-netty.tcp.hostname=127.0.0.1",
            $"akka.remote.dot-netty.tcp.port={RemotingPort}",
            "dcron.http.host=127.0.0.1",
            $"dcron.http.port={ports[1]}",
            "dcron.probes.host=127.0.0.1",
            $"dcron.probes.port={ports[2]}",
            "dcron.log.format=text",
            TestNode.ToleratesPauses,
            "dcron.client.timeout=60s",
        ];
        var trust = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
        };
        trust.CustomTrustStore.ImportFromPemFile(deployment.PathOf("certificates/ca.pem"));
        var handler = new SocketsHttpHandler { SslOptions = { CertificateChainPolicy = trust } };
        var http = new HttpClient(handler) { BaseAddress = new($"https://127.0.0.1:{ports[1]}") };
        string[] args =
        [
            .. Container.Args,
            .. moved.Concat(settings).SelectMany(setting => new[] { "--set", setting }),
        ];
        Process = TestNode.StartWith(name, http, args, Container.Variables.Concat(variables).ToDictionary());
    }

    public Container Container { get; }

    public TestNode Process { get; }

    public int RemotingPort => ports[0];

    public async Task<bool> IsLiveAsync() =>
        await PassesProbeAsync(spec!.StartupProbe.HttpGet) && await PassesProbeAsync(spec.LivenessProbe.HttpGet);

    public Task<bool> IsReadyAsync() => PassesProbeAsync(spec!.ReadinessProbe.HttpGet);

    public Task<string> ScrapeAsync() => Process.Http.GetStringAsync($"http://127.0.0.1:{ports[2]}/metrics");

    private async Task<bool> PassesProbeAsync(V1HTTPGetAction probe)
    {
        var port = ports[Array.IndexOf(["remoting", "https", "probes"], probe.Port.Value)];
        using var answer = await Process.Http.GetAsync($"{probe.Scheme ?? "http"}://127.0.0.1:{port}{probe.Path}");
        return answer.StatusCode == HttpStatusCode.OK;
    }
}
