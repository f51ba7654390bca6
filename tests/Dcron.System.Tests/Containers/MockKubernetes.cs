using System.Net;
using Dcron.Core.Trust;
using k8s;
using k8s.Models;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Dcron.SystemTests.Containers;

/// <summary>A mock API server on loopback that lists one namespace's pods by label and accepts one token.</summary>
internal sealed class MockKubernetes : IAsyncDisposable
{
    private const string Token = "of-the-service-account";

    private readonly CertificateAuthority authority = CertificateAuthority.Create(
        "kubernetes",
        TimeProvider.System.GetUtcNow()
    );
    private readonly WebApplication app;

    public MockKubernetes()
    {
        var own = Pem.ReadCertificateWithKey(
            authority.IssuePem(
                new NodeIdentity("k", "api", []),
                [],
                TimeProvider.System.GetUtcNow(),
                TimeSpan.FromDays(1)
            )
        );
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, listen => listen.UseHttps(own)));
        app = builder.Build();
        app.Run(HandleRequestAsync);
    }

    /// <summary>The pods to list. Null makes requests fail with 403, as if the service account lacked
    /// permission.</summary>
    public V1Pod[]? Pods { get; set; }

    /// <summary>Creates a running pod whose remoting port is on loopback.</summary>
    public static V1Pod CreatePod(V1PodTemplateSpec template, int remoting)
    {
        var spec = KubernetesJson.Deserialize<V1PodSpec>(KubernetesJson.Serialize(template.Spec));
        spec.Containers[0].Ports.Single(port => port.ContainerPort == 4053).ContainerPort = remoting;
        return new V1Pod
        {
            Metadata = template.Metadata,
            Spec = spec,
            Status = new()
            {
                Phase = "Running",
                PodIP = "127.0.0.1",
                ContainerStatuses = [],
            },
        };
    }

    /// <summary>Starts the server and writes service account files to the directory.</summary>
    /// <returns>Environment variables that point a node to the server and the service account.</returns>
    public async Task<Dictionary<string, string>> StartAsync(string folder)
    {
        await app.StartAsync();
        var address = new Uri(app.Urls.Single());
        Write("token", Token);
        Write("namespace", "payroll");
        return new()
        {
            ["KUBERNETES_SERVICE_HOST"] = address.Host,
            ["KUBERNETES_SERVICE_PORT"] = $"{address.Port}",
            ["DCRON__CLUSTER__KUBERNETES__SERVICE_ACCOUNT"] = folder,
            // Outside a pod, the client library reads the CA from this file.
            ["KUBECONFIG"] = Write(
                "kubeconfig",
                $$"""
                current-context: mock
                contexts: [{ name: mock, context: { cluster: mock } }]
                clusters: [{ name: mock, cluster: { server: '{{address}}', certificate-authority: '{{Write(
                    "ca.crt",
                    Pem.Export([authority.Certificate])
                )}}' } }]
                """
            ),
        };

        string Write(string name, string text)
        {
            File.WriteAllText(Path.Combine(folder, name), text);
            return Path.Combine(folder, name);
        }
    }

    public ValueTask DisposeAsync() => app.DisposeAsync();

    private async Task HandleRequestAsync(HttpContext http)
    {
        if (
            Pods is not { } pods
            || http.Request.Path != "/api/v1/namespaces/payroll/pods"
            || http.Request.Headers.Authorization != $"Bearer {Token}"
        )
        {
            http.Response.StatusCode = 403;
            return;
        }

        var wanted = $"{http.Request.Query["labelSelector"]}".Split(',', StringSplitOptions.RemoveEmptyEntries);
        var fitting = pods.Where(pod =>
            !wanted.Except(pod.Labels().Select(label => $"{label.Key}={label.Value}")).Any()
        );
        http.Response.ContentType = "application/json";
        await http.Response.WriteAsync(KubernetesJson.Serialize(new V1PodList { Items = [.. fitting] }));
    }
}
