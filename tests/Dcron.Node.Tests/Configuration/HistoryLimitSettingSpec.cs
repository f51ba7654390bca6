namespace Dcron.Node.Tests.Configuration;

public sealed class HistoryLimitSettingSpec : IDisposable
{
    private readonly TestConfigLoader loading = new();

    public void Dispose() => loading.Dispose();

    [Fact]
    public void A_history_in_SQL_has_no_size_limit_by_default() =>
        Assert.Equal(0, loading.Load().HistorySqlStore!.HistoryMaxBytes);

    [Theory]
    [InlineData("0B", 0)]
    [InlineData("1MiB", 1L << 20)]
    [InlineData("10 GiB", 10L << 30)]
    [InlineData("500GB", 500_000_000_000)]
    [InlineData("10737418240B", 10L << 30)]
    public void Parses_the_history_size_limit_with_its_unit(string text, long bytes) =>
        Assert.Equal(bytes, loading.Set($"dcron.history.sql.max-size={text}").Load().HistorySqlStore!.HistoryMaxBytes);

    [Theory]
    [InlineData("10KiB")]
    [InlineData("10")]
    [InlineData("-1GiB")]
    [InlineData("lots")]
    [InlineData("17179869184GiB")]
    [InlineData("99999999999999999999B")]
    public void Rejects_an_out_of_range_or_malformed_size(string text) =>
        Assert.Contains(
            "dcron.history.sql.max-size",
            Assert.Single(loading.Set($"dcron.history.sql.max-size={text}").Problems()),
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData("sql", "10GiB")]
    [InlineData("etcd", "256MiB")]
    public void The_error_for_a_size_without_a_unit_gives_an_example_within_the_range(string store, string example) =>
        Assert.EndsWith(
            $"expected a size in bytes with a unit (B, KiB, MiB, GiB), as a whole number (for example: {example})",
            Assert.Single(loading.Set($"dcron.history.{store}.max-size=10").Problems()),
            StringComparison.Ordinal
        );
}
