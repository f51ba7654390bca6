namespace Dcron.Actors.Tests.Simulation;

public sealed class GuaranteeMessageSpec
{
    [Fact]
    public void Formats_the_message_only_if_the_guarantee_is_violated()
    {
        var told = 0;
        Guarantee.Require(holds: true, $"story {++told}");
        Assert.Equal(0, told);

        Assert.Equal(
            "story 1",
            Assert.Throws<GuaranteeViolationException>(() => Guarantee.Require(holds: false, $"story {++told}")).Message
        );
    }
}
