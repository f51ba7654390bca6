namespace Dcron.Chaos.Tests.Checker;

public sealed class StopRulesSpec
{
    [Fact]
    public void Reports_a_cancellation_that_no_client_requested() => Assert.Equal(["cut off"], Cancelled().NobodyKilled().Broken());

    [Fact]
    public void Accepts_a_cancellation_that_a_client_requested() => Assert.Empty(Cancelled().Broken());

    [Fact]
    public void Accepts_an_attempt_that_is_lost_during_a_node_shutdown() =>
        Assert.Empty(Story.Clean().Forget(10).Started(10, 10, to: null).Recorded(10, "Lost", 10, 12).Accounted(10, "Lost").Broken());

    private static Story Cancelled() => Story.Clean().Forget(10).Started(10, 10, to: null).Recorded(10, "Cancelled", 10, 12).Accounted(10, "Cancelled");
}
