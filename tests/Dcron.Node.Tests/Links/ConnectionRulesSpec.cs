using Dcron.Actors.Settings;
using Dcron.Node.Configuration;

namespace Dcron.Node.Tests.Links;

public sealed class ConnectionRulesSpec
{
    [Theory]
    [InlineData("akka.cluster.roles=executor,api", "a role other than executor")]
    [InlineData("akka.remote.dot-netty.tcp.port=4054", "is a seed node")]
    [InlineData("akka.remote.dot-netty.tcp.enable-ssl=on", "Akka's own transport or TLS")]
    public void Settings_that_require_cluster_membership_are_rejected_only_for_a_linked_executor(
        string setting,
        string why
    )
    {
        using var loading = new TestConfigLoader()
            .WithConfig("executor.conf")
            .Set("akka.cluster.seed-nodes=akka.tcp://dcron@127.0.0.1:4054", setting);
        Assert.Contains(why, ConnectionRules.WhyCannotLink(loading.Load().RawSettings));
        Assert.Contains(why, Assert.Single(loading.Set("dcron.node.connection=link").Problems()));
    }

    [Theory]
    [InlineData("off", true)]
    [InlineData("on", false)]
    public void A_scheduler_node_with_Akka_TLS_does_not_accept_linked_executors(string tls, bool takes)
    {
        using var loading = new TestConfigLoader().Set($"akka.remote.dot-netty.tcp.enable-ssl={tls}");
        Assert.Equal(takes, DcronSettings.FromConfig(loading.Load().Hocon).AcceptsLinkedExecutors);
    }
}
