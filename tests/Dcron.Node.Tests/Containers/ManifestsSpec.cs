using Dcron.Core.Primitives;
using Dcron.Core.Trust;
using Dcron.Node.Configuration;
using Dcron.Node.Hocon;
using Dcron.Node.Hosting;
using k8s.Models;
using static Dcron.Fixtures.Deployment;

namespace Dcron.Node.Tests.Containers;

/// <summary>Parses the Kubernetes manifests and the Compose file strictly, and loads their exact arguments, variables
/// and files with dcrond's configuration reader.</summary>
public sealed class ManifestsSpec
{
    [Fact]
    public async Task Pods_run_secured_nodes_whose_ports_and_grace_periods_match_the_manifest()
    {
        using var deployment = new Deployment("kubernetes");
        await deployment.RunDocumentedCertifyCommandsAsync();
        var set = All<V1StatefulSet>().Single();
        var executor = await CheckAsync(Executor, $"{All<V1Deployment>().Single().Name()}-6f7d9c5b8-x2x7k");

        Assert.True(executor is { DiscoversSeeds: true, IsStandalone: false, Roles: ["executor"] });
        var memory = Executor.Spec.Containers[0].Resources.Limits["memory"].ToInt64();
        Assert.InRange(executor.Hocon.GetByteSize("dcron.executor.limits.memory")!.Value, 1, memory * 3 / 4);
        Assert.Equal(3, set.Spec.Replicas);
        Assert.True(
            All<V1Service>().Single(service => service.Name() == set.Spec.ServiceName).Spec
                is { ClusterIP: "None", PublishNotReadyAddresses: true }
        );
        for (var i = 0; i < set.Spec.Replicas; i++)
        {
            var scheduler = await CheckAsync(Scheduler, $"{set.Name()}-{i}");
            Assert.True(scheduler is { UsesMembershipTable: true, DiscoversSeeds: false, Roles: ["scheduler", "api"] });
            Assert.Equal(
                $"{scheduler.Name}.{set.Spec.ServiceName}",
                NodeAddress.GetAdvertisedHost(scheduler.RawSettings)
            );
            Assert.Null(
                executor
                    .Trust!.VerifyPeerCertificate(scheduler.Trust!.Certificate, host: "dcron.dcron.svc")
                    .RefusalReason
            );
        }

        Assert.False(NodeCredentials.MatchesHost(executor.Trust!.Certificate, "dcron.dcron.svc"));

        async Task<NodeConfig> CheckAsync(V1PodTemplateSpec pod, string name)
        {
            var config = await deployment.CreatePodContainer(pod, name).LoadAsync();
            var container = pod.Spec.Containers[0];
            CheckNode(config, pod.Spec.TerminationGracePeriodSeconds!.Value);
            (string, int)[] opened =
            [
                ("https", config.HttpEndpoint.Port),
                ("remoting", config.RemotingPort),
                ("probes", config.Hocon.GetInt("dcron.probes.port")),
            ];
            Assert.Equal(
                config.HasRole("api") ? opened : opened[1..],
                container.Ports.Select(port => (port.Name, port.ContainerPort))
            );
            Assert.Single(All<V1PodDisruptionBudget>(), budget =>
                budget.Spec.Selector.MatchLabels.All(pod.Metadata.Labels.Contains)
            );
            return config;
        }
    }

    [Fact]
    public void Services_select_scheduler_pods_and_executors_may_only_list_pods()
    {
        var binding = All<V1RoleBinding>().Single();
        var role = All<V1Role>().Single();

        Assert.All(All<V1Service>(), service => Assert.Equal(Scheduler.Metadata.Labels, service.Spec.Selector));
        Assert.Equal(
            (role.Name(), Executor.Spec.ServiceAccountName),
            (binding.RoleRef.Name, binding.Subjects.Single().Name)
        );
        Assert.Equal(All<V1ServiceAccount>().Single().Name(), Executor.Spec.ServiceAccountName);
        Assert.True(role.Rules is [{ ApiGroups: [""], Resources: ["pods"], Verbs: ["list"] }]);
    }

    [Fact]
    public async Task Compose_services_are_secured_nodes_with_correct_seed_addresses()
    {
        using var deployment = new Deployment("compose");
        await deployment.CertifyAsync(
            Items(Compose["services"]["certify"]["command"]).Skip(2).Select(word => $"{word}")
        );
        var executor = await CheckAsync("executor");

        Assert.Equal($"executor-{Environment.MachineName.ToLowerInvariant()}", executor.Name);
        Assert.Equal(3, executor.Seeds.Length);
        foreach (var seed in executor.Seeds)
        {
            var scheduler = await CheckAsync(seed.Split(':')[0]);
            Assert.Equal((seed, true), (scheduler.RemotingAddress, scheduler.UsesMembershipTable));
        }

        async Task<NodeConfig> CheckAsync(string name)
        {
            var config = await deployment.CreateComposeContainer(name).LoadAsync();
            var service = Compose["services"][name];
            CheckNode(config, long.Parse($"{service["stop_grace_period"]}".TrimEnd('s')));
            Assert.Contains(
                $":{config.Hocon.GetInt("dcron.probes.port")}/health/ready",
                $"{service["healthcheck"]["test"]}"
            );
            return config;
        }
    }

    [Fact]
    public void Kustomize_and_Compose_use_the_image_of_this_version()
    {
        Assert.Equal(Release.Version, $"{Kustomization["images"][0]["newTag"]}");
        Assert.Contains($"dcron:{Release.Version}}}", $"{Compose["services"]["executor"]["image"]}");
    }

    [Fact]
    public void Kubernetes_discovery_never_bootstraps_a_cluster()
    {
        using var api = new TestConfigLoader().Set(
            "dcron.cluster.kubernetes.selector=app=dcron",
            "akka.cluster.roles=api",
            "dcron.cluster.alone=on"
        );
        using var onSqlite = new TestConfigLoader()
            .WithConfig("scheduler.conf")
            .Set("dcron.cluster.kubernetes.selector=app=dcron");

        Assert.False(api.Load().IsStandalone);
        Assert.Contains("akka.cluster.seed-nodes", Assert.Single(onSqlite.Problems()));
    }

    private static void CheckNode(NodeConfig config, long graceSeconds)
    {
        Assert.True(
            config
                is {
                    Trust: not null,
                    Access: { IsAuthenticationRequired: true, AllowsAnonymousMetrics: false },
                    AllowInsecureAddresses: false
                }
        );
        Assert.Empty(config.Warnings);
        Assert.InRange((config.DrainTimeout + NodeHost.ShutdownMargin).TotalSeconds, 0, graceSeconds);
    }
}
