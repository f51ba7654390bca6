using Dcron.Core.Trust;

namespace Dcron.Core.Tests.Trust;

public sealed class TokenSpec
{
    private static readonly Token JoinToken = Token.New(Token.JoinKind, Fingerprints.Compute("an authority"u8));

    [Fact]
    public void Round_trips_as_one_word_with_or_without_a_CA_fingerprint() =>
        Assert.All([JoinToken, Token.New("api", fingerprint: null)], token =>
        {
            Assert.Matches("^dcron_[a-z]+_[0-9A-Za-z]{72}$", token.Text);
            Assert.True(Token.TryParse($" {token.Text}\r\n", out var read, out _));
            Assert.Equal(token, read);
        });

    [Fact]
    public void Detects_truncation_or_corruption_at_any_position()
    {
        var text = JoinToken.Text;
        for (var at = Token.Prefix.Length; at < text.Length; at++)
        {
            Assert.False(Token.TryParse(text[..at], out _, out var problem));
            Assert.Contains("truncated", problem, StringComparison.Ordinal);
            Assert.False(Token.TryParse(text[..at] + (text[at] == 'x' ? 'y' : 'x') + text[(at + 1)..], out _, out _));
        }
    }

    [Fact]
    public void Matches_only_its_own_hash_and_never_prints_the_secret()
    {
        Assert.True(JoinToken.MatchesSecretHash(JoinToken.SecretHash));
        Assert.False(Token.New(Token.JoinKind, null).MatchesSecretHash(JoinToken.SecretHash));
        Assert.DoesNotContain(JoinToken.Secret, $"{JoinToken} {JoinToken.SecretHash}", StringComparison.Ordinal);
    }
}
