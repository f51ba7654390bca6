using Dcron.Core.Jobs;

namespace Dcron.Api.Tests;

public sealed class ApiServerSpec
{
    // Parallel tests use the same server pool and may add a few servers to it.
    private const int MaxServers = 20;

    [Fact]
    public async Task Tests_reuse_a_few_servers_without_sharing_state()
    {
        HashSet<Uri?> addresses = [];
        for (var i = 0; i < 100; i++)
        {
            await using var host = await ApiHost.StartAsync();
            addresses.Add(host.Http.BaseAddress);

            Assert.Equal(404, (await host.GetAsync("/api/jobs/backup")).Status);
            Assert.Equal(
                201,
                (await host.PutJobAsync("backup", """{"schedule": "0 3 * * *", "work": {"kind": "noop"}}""")).Status
            );
            Assert.Single(host.Client.Commands.OfType<JobCommand.Put>());
        }

        Assert.InRange(addresses.Count, 1, MaxServers);
    }
}
