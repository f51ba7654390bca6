using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;
using Dcron.Actors.Membership;
using Dcron.Actors.Tests.Wire;

namespace Dcron.Actors.Tests.Membership;

public sealed class GossipReaderSpec
{
    /// <summary>Only an executor holds a lease, so a missed role would free attempts that may still start.</summary>
    [Theory]
    [InlineData("scheduler", true, false)]
    [InlineData("executor", false, true)]
    [InlineData("scheduler, executor", true, true)]
    public async Task Reads_each_role_of_a_member(string roles, bool isScheduler, bool isExecutor)
    {
        using var timeout = new CancellationTokenSource(Patience);
        var system = ActorSystem.Create(
            "gossip",
            ConfigurationFactory
                .ParseString($"akka.cluster.roles = [{roles}]\nakka.loglevel = OFF")
                .WithFallback(StrictNode.Settings("cluster"))
        );
        try
        {
            var cluster = Cluster.Get(system);
            await cluster.JoinAsync(cluster.SelfAddress, timeout.Token);
            await Until.TrueAsync("the node sees itself", () => !cluster.State.Members.IsEmpty);

            var view = new GossipReader(cluster, TimeSpan.FromSeconds(1)).Read(TimeSpan.Zero);

            var member = Assert.Single(view.Nodes);
            Assert.Equal((isScheduler, isExecutor), (member.IsScheduler, member.IsExecutor));
        }
        finally
        {
            await system.Terminate();
        }
    }
}
