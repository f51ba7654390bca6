using Dcron.Application.Errors;

namespace Dcron.Application.Access;

/// <summary>Generates new token secrets.</summary>
/// <param name="getCaFingerprint">Returns the fingerprint of the cluster's current CA, or null if it has none.</param>
public sealed class TokenFactory(Func<string?> getCaFingerprint)
{
    public static string GetKindName(TokenUse use) => use.ToString().ToLowerInvariant();

    public Token Generate(TokenUse use) => Token.New(GetKindName(use), getCaFingerprint());
}

/// <param name="PlaintextToken">The full token including its secret, which cannot be retrieved again.</param>
public sealed record IssuedToken(string PlaintextToken, AccessToken Token)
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
