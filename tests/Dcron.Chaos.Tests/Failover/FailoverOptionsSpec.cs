using Dcron.Chaos.Failover;

namespace Dcron.Chaos.Tests.Failover;

public sealed class FailoverOptionsSpec
{
    [Fact]
    public void Uses_all_faults_by_default() =>
        Assert.Equal(FailoverFault.All, FailoverOptions.Parse([]).SelectedFaults);

    [Fact]
    public void Expands_the_stop_fault_into_one_fault_per_duration() =>
        Assert.Equal(
            ["kill", "stop 1 s", "stop 5 s", "stop 25 s"],
            FailoverOptions.Parse(["--fault", "stop,kill"]).SelectedFaults.Select(s => s.Name)
        );

    [Theory]
    [InlineData("--fault", "kil")]
    [InlineData("--rounds", "0")]
    [InlineData("--store", "sqlite")]
    public void Names_the_option_that_has_an_invalid_value(string option, string value) =>
        Assert.Contains(
            $"{option} {value}",
            Assert.Throws<FormatException>(() => FailoverOptions.Parse([option, value])).Message,
            StringComparison.Ordinal
        );

    [Fact]
    public void Rejects_an_unknown_option() =>
        Assert.Contains(
            "--minutes",
            Assert.Throws<FormatException>(() => FailoverOptions.Parse(["--minutes", "2"])).Message,
            StringComparison.Ordinal
        );
}
