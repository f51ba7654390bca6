using Dcron.Chaos.Takeover;

namespace Dcron.Chaos.Tests.Takeover;

public sealed class TakeoverOptionsSpec
{
    [Fact]
    public void Uses_all_faults_by_default() => Assert.Equal(Strike.All, TakeoverOptions.Parse([]).Strikes);

    [Fact]
    public void Expands_stop_to_all_of_its_durations() =>
        Assert.Equal(["kill", "stop 1 s", "stop 5 s", "stop 25 s"], TakeoverOptions.Parse(["--fault", "stop,kill"]).Strikes.Select(s => s.Name));

    [Theory]
    [InlineData("--fault", "kil")]
    [InlineData("--rounds", "0")]
    [InlineData("--store", "sqlite")]
    public void Names_the_option_that_has_an_invalid_value(string option, string value) =>
        Assert.Contains($"{option} {value}", Assert.Throws<FormatException>(() => TakeoverOptions.Parse([option, value])).Message, StringComparison.Ordinal);

    [Fact]
    public void Rejects_an_unknown_option() =>
        Assert.Contains("--minutes", Assert.Throws<FormatException>(() => TakeoverOptions.Parse(["--minutes", "2"])).Message, StringComparison.Ordinal);
}
