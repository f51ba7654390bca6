using Dcron.Core.Trust;

namespace Dcron.Core.Tests.Trust;

public sealed class TokenSpec
{
    private static readonly Token One = Token.New(Token.Join, Fingerprints.Of("an authority"u8));

    [Fact]
    public void Is_one_word_that_reads_back_with_or_without_an_authority() => Assert.All([One, Token.New("api", fingerprint: null)], token =>
    {
        Assert.Matches("^dcron_[a-z]+_[0-9A-Za-z]{72}$", token.Text);
        Assert.True(Token.TryParse($" {token.Text}\r\n", out var read, out _));
        Assert.Equal(token, read);
    });

    [Fact]
    public void Is_known_as_cut_or_damaged_wherever_that_happens()
    {
        var text = One.Text;
        for (var at = Token.Prefix.Length; at < text.Length; at++)
        {
            Assert.False(Token.TryParse(text[..at], out _, out var problem));
            Assert.Contains("truncated", problem, StringComparison.Ordinal);
            Assert.False(Token.TryParse(text[..at] + (text[at] == 'x' ? 'y' : 'x') + text[(at + 1)..], out _, out _));
        }
    }

    [Fact]
    public void Matches_its_own_hash_alone_and_shows_no_secret()
    {
        Assert.True(One.Matches(One.Hash));
        Assert.False(Token.New(Token.Join, null).Matches(One.Hash));
        Assert.DoesNotContain(One.Secret, $"{One} {One.Hash}", StringComparison.Ordinal);
    }
}
