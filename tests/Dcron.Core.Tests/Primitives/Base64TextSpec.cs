using Dcron.Core.Primitives;

namespace Dcron.Core.Tests.Primitives;

public sealed class Base64TextSpec
{
    [Theory]
    [InlineData("", "")]
    [InlineData("QUJD", "414243")]
    [InlineData("QQ==", "41")]
    [InlineData("QR==", "41")]
    [InlineData("Qf = =\n", "41")]
    [InlineData("QUL=", "4142")]
    [InlineData("QR", null)]
    [InlineData("Q===", null)]
    [InlineData("Q%==", null)]
    [InlineData("====", null)]
    public void Decodes_padded_text_whatever_its_unused_bits(string text, string? hex) =>
        Assert.Equal(hex, Base64Text.Decode(text) is { } bytes ? Convert.ToHexString(bytes) : null);
}
