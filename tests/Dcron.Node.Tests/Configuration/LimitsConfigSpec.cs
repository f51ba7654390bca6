using Dcron.Actors.Settings;
using Dcron.Core.Definitions;
using Dcron.Core.Rules;

namespace Dcron.Node.Tests.Configuration;

public sealed class LimitsConfigSpec : IDisposable
{
    private readonly TestConfigLoader loading = new();

    public void Dispose() => loading.Dispose();

    [Fact]
    public void Defaults_to_no_concurrency_limits_with_runaway_protection_on()
    {
        var settings = DcronSettings.FromConfig(loading.WithConfig("single.conf").Load().Hocon);

        Assert.Empty(settings.ConcurrencyLimits.AllLimits);
        Assert.Equal(new RunawayLimits(10, 1000), settings.RunawayProtection);
    }

    [Fact]
    public void Reads_label_limits_from_a_file()
    {
        var file = "dcron.limits { cluster = 40, labels { \"pool=db\" = 4, \"team=a.b\" = 7 } }";

        var limits = DcronSettings
            .FromConfig(loading.WithConfig("single.conf").WithFile("a.conf", file).Load().Hocon)
            .ConcurrencyLimits;

        Assert.Equal(
            [(SlotLimits.ClusterLimitName, 40), ("pool=db", 4), ("team=a.b", 7)],
            limits.AllLimits.OrderBy(l => l.Name, StringComparer.Ordinal)
        );
        Assert.Contains(limits.LabelLimits, l => l.Label == new JobLabel("team", "a.b"));
    }

    [Fact]
    public void Reads_a_label_limit_from_a_command_line_option()
    {
        var limits = DcronSettings
            .FromConfig(loading.WithConfig("single.conf").Set("dcron.limits.labels.\"pool=db\"=4").Load().Hocon)
            .ConcurrencyLimits;

        Assert.Equal([("pool=db", 4)], limits.AllLimits);
    }

    [Fact]
    public void Rejects_a_set_option_that_assigns_a_whole_section() =>
        Assert.StartsWith(
            "dcron.limits.labels: a section cannot be set as a whole (--set); set its keys individually",
            Assert.Single(loading.WithConfig("single.conf").Set("dcron.limits.labels={\"pool=db\"=4}").Problems()),
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData("dcron.limits.labels.pool = 4", "expected a label as name=value, in quotes")]
    [InlineData("dcron.limits.labels.team { \"pool=db\" = 4 }", "expected a label as name=value, in quotes")]
    [InlineData("dcron.limits.labels { \"pool=db\" = none }", "expected a whole number from 1 to 1000000")]
    [InlineData("dcron.limits.labels { \"pool=db\" = 0 }", "expected a whole number from 1 to 1000000")]
    [InlineData("dcron.limits.cluster = -1", "expected a whole number from 0 to 1000000")]
    [InlineData("dcron.scheduler.runaway.factor = 0", "expected a whole number from 1 to 1000")]
    public void Reports_the_expected_value_for_an_invalid_limit(string text, string expected) =>
        Assert.Contains(loading.WithFile("a.conf", text).Problems(), p =>
            p.Contains(expected, StringComparison.Ordinal)
        );

    [Fact]
    public void A_quoted_label_may_contain_dots()
    {
        var config = loading
            .WithConfig("single.conf")
            .WithFile("a.conf", "dcron.limits.labels { \"team.pool=db.1\" = 4 }")
            .Load();

        Assert.Contains(
            "team.pool=db.1",
            config.Hocon.GetConfig("dcron.limits.labels").Root.GetObject().Items.Keys.Select(key => key.Trim('"'))
        );
    }
}
