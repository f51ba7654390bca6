namespace Dcron.Actors.Tests.Membership;

/// <summary>One of two scheduler nodes is revoked offline. It must not found or join a cluster.</summary>
public sealed class RevokedNodeSpec
{
    private readonly SimulatedWorld world = new(schedulers: 2, executors: 1, seed: 1, hasCertificates: true);
    private readonly int trustedHost;
    private readonly int revokedHost;

    public RevokedNodeSpec()
    {
        world.Advance(TimeSpan.FromSeconds(20));
        trustedHost = world.Scheduler!.Host;
        revokedHost = 1 - trustedHost;
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_revoked_node_stops_permanently_with_or_without_another_node(bool otherRuns)
    {
        world.Revocations.RevokeOffline(revokedHost, backAfter: TimeSpan.FromSeconds(5));
        if (!otherRuns)
            world.Kill(trustedHost, isMachine: false, backAfter: TimeSpan.FromSeconds(40));

        world.Advance(TimeSpan.FromSeconds(80));

        Assert.Contains("ends: its certificate is revoked", world.EventLog, StringComparison.Ordinal);
        Assert.Null(world.FindNodeOn(revokedHost));
        world.CheckHealed();
    }

    [Fact]
    public void A_trusted_node_takes_over_from_a_revoked_node_of_an_old_release()
    {
        world.Revocations.OldReleaseHosts.Add(revokedHost);
        world.Revocations.RevokeOffline(revokedHost, backAfter: TimeSpan.FromSeconds(5));
        world.Kill(trustedHost, isMachine: false, backAfter: TimeSpan.FromSeconds(40));
        world.AdvanceUntil(() => world.Scheduler?.Host == revokedHost);

        world.AdvanceUntil(() => world.Scheduler?.Host == trustedHost);
        world.Advance(TimeSpan.FromSeconds(30));

        Assert.Equal([$"s{trustedHost}"], world.Store.List!.Members.Select(m => m.Name));
        Assert.False(world.FindNodeOn(revokedHost)!.IsMember);
    }
}
