using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using Akka.TestKit.Xunit;
using Dcron.Actors.Links.Gateway;
using Dcron.Actors.Settings;
using Dcron.Actors.Tests.Executor;
using Dcron.Actors.Tests.Wire;
using Dcron.Core.Links;
using Dcron.Core.Nodes;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Actors.Tests.Links;

public sealed class GatewaySpec(ITestOutputHelper output) : TestKit(StrictNode.Remoting("cluster"), "gateway", output)
{
    [Fact]
    public async Task A_gateway_counts_as_renewing_an_unseen_executor_only_until_its_last_restart()
    {
        var clock = new FakeTimeProvider();
        var boot = new SteppedBootClock(clock);
        var settings = DcronSettings.FromConfig(DcronSettings.ReferenceConfig);
        var nobody = ActorRefs.Nobody;
        var dependencies = new GatewayDependencies(nobody, nobody, nobody, Membership: null, Trust: null);
        var cancel = TestContext.Current.CancellationToken;
        var gateway = await ChildActorOfAsync(
            Props.Create(() => new GatewayActor(settings, dependencies, clock, boot)),
            new OneForOneStrategy(_ => Directive.Restart),
            cancel
        );
        Assert.Equal(TimeSpan.FromMilliseconds(boot.ElapsedMilliseconds), await ReadLeaseAgeAsync());

        gateway.Tell(Kill.Instance);
        Assert.Equal(TimeSpan.Zero, await ReadLeaseAgeAsync());
        boot.Suspend(TimeSpan.FromSeconds(2));
        Assert.Equal(TimeSpan.FromSeconds(2), await ReadLeaseAgeAsync());

        async Task<TimeSpan> ReadLeaseAgeAsync()
        {
            var tags = ImmutableSortedDictionary<string, string>.Empty;
            var executor = new LinkedNode(new(7), "web", "127.0.0.1:1", tags, "0.5.0", TimeSpan.FromSeconds(3));
            var self = new Incarnation(Cluster.Get(Sys).SelfUniqueAddress.Uid);
            gateway.Tell(new RegistryUpdate(self, 1, new(0, 1, [executor], [], [])), TestActor);
            var report = await ExpectMsgAsync<ConnectionsReport>(cancellationToken: cancel);
            return Assert.Single(report.Absent).LeaseAge;
        }
    }
}
