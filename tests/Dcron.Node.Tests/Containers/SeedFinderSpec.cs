using System.Net;
using System.Net.Sockets;
using Dcron.Node.Discovery;
using Serilog.Core;

namespace Dcron.Node.Tests.Containers;

public sealed class SeedFinderSpec
{
    [Fact]
    public async Task A_member_does_not_try_to_join_a_pod_that_has_not_responded()
    {
        // The listener simulates a scheduler node of release 0.1.0, which closes link connections. A member joins such
        // a node by its pod address.
        using var listener = new TcpListener(IPAddress.Loopback, FreePorts.Next());
        listener.Start();
        var old = $"{listener.LocalEndpoint}";
        var starting = $"127.0.0.1:{FreePorts.Next()}";
        using var loading = new TestConfigLoader();
        var config = loading.Load();
        var finder = new SeedFinder(
            config.Seeds,
            config.Trust,
            () => Task.FromResult<IReadOnlyList<string>>([old, starting]),
            Logger.None,
            TimeProvider.System
        );

        await Until.TrueAsync("a pod can be joined", () =>
        {
            while (listener.Pending())
                listener.AcceptSocket().Dispose();
            return !finder.GetJoinableSeeds().IsEmpty;
        });

        Assert.Equivalent(new[] { old, starting }, finder.GetSeedsAndRefresh(), strict: true);
        Assert.DoesNotContain(starting, finder.GetJoinableSeeds());
    }
}
