namespace Dcron.Actors.Tests.Membership;

/// <summary>Two scheduler nodes, one of which is revoked while offline. The simulation fails if that node founds or joins a cluster.</summary>
public sealed class RevokedNodeSpec
{
    private readonly SimulatedWorld world = new(schedulers: 2, executors: 1, seed: 1, hasCertificates: true);
    private readonly int good;
    private readonly int revoked;

    public RevokedNodeSpec()
    {
        world.Pass(TimeSpan.FromSeconds(20));
        good = world.Scheduler!.Host;
        revoked = 1 - good;
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_revoked_node_stops_permanently_with_or_without_another_node(bool otherRuns)
    {
        world.RevokeOffline(revoked, backAfter: TimeSpan.FromSeconds(5));
        if (!otherRuns) world.Kill(good, isMachine: false, backAfter: TimeSpan.FromSeconds(40));

        world.Pass(TimeSpan.FromSeconds(80));

        Assert.Contains("ends: its certificate is revoked", world.Story, StringComparison.Ordinal);
        Assert.Null(world.On(revoked));
        world.CheckHealed();
    }

    [Fact]
    public void A_trusted_node_takes_over_from_a_revoked_node_of_an_old_release()
    {
        world.OldRelease.Add(revoked);
        world.RevokeOffline(revoked, backAfter: TimeSpan.FromSeconds(5));
        world.Kill(good, isMachine: false, backAfter: TimeSpan.FromSeconds(40));
        world.PassUntil(() => world.Scheduler?.Host == revoked);

        world.PassUntil(() => world.Scheduler?.Host == good);
        world.Pass(TimeSpan.FromSeconds(30));

        Assert.Equal([$"s{good}"], world.Store.List!.Members.Select(m => m.Name));
        Assert.False(world.On(revoked)!.IsMember);
    }
}
