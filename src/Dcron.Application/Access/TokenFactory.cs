using Dcron.Application.Errors;
using Dcron.Core.Trust;

namespace Dcron.Application.Access;

/// <summary>Generates new token secrets.</summary>
/// <param name="fingerprint">Returns the fingerprint of the cluster's current CA, or null if it has none.</param>
public sealed class TokenFactory(Func<string?> fingerprint)
{
    public static string KindOf(TokenUse use) => use.ToString().ToLowerInvariant();

    public Token New(TokenUse use) => Token.New(KindOf(use), fingerprint());
}

/// <param name="Text">The full token including its secret, which cannot be retrieved again.</param>
public sealed record IssuedToken(string Text, AccessToken Token)
{
    public override string ToString() => Token.Id;
}

internal static class TokenAnswers
{
    /// <exception cref="RefusalException">The request was rejected.</exception>
    public static TokenAnswer EnsureAccepted(this TokenAnswer answer) =>
        answer.Refusal is not { } why
            ? answer
            : throw new RefusalException(
                answer.Fault switch
                {
                    TokenFault.NotFound => ProblemKind.TokenNotFound,
                    TokenFault.Denied => ProblemKind.Forbidden,
                    _ => ProblemKind.TokenRefused,
                },
                why
            );
}
