using CsCheck;
using Dcron.Core.Primitives;

namespace Dcron.Core.Tests.Primitives;

public sealed class ByteSizeTextSpec
{
    [Theory]
    [InlineData("512MiB", 512L << 20)]
    [InlineData("1 GiB", 1L << 30)]
    [InlineData("100B", 100)]
    public void Reads_a_number_with_a_unit(string text, long bytes)
    {
        Assert.True(ByteSizeText.TryParse(text, out var read));
        Assert.Equal(bytes, read);
    }

    [Theory]
    [InlineData("")]
    [InlineData("512")]
    [InlineData("512MB")]
    [InlineData("1.5GiB")]
    [InlineData("-1B")]
    [InlineData("99999999999TiB")]
    public void Rejects_an_invalid_size(string text) => Assert.False(ByteSizeText.TryParse(text, out _));

    [Fact]
    public void Formatted_sizes_round_trip() =>
        Gen.Long[0, long.MaxValue]
            .Seeded()
            .Sample(bytes => ByteSizeText.TryParse(ByteSizeText.Format(bytes), out var read) && read == bytes);
}
