using Dcron.Core.Access;
using Dcron.Core.Trust;
using Dcron.Node.Api.Http;

namespace Dcron.Node.Access;

/// <summary>Makes the secrets of this node's tokens.</summary>
/// <param name="fingerprint">Of the cluster's present authority; null: it has none.</param>
internal sealed class TokenMint(Func<string?> fingerprint)
{
    public static string KindOf(TokenUse use) => use.ToString().ToLowerInvariant();

    public Token New(TokenUse use) => Token.New(KindOf(use), fingerprint());
}

/// <param name="Text">With the secret, which nobody can tell again.</param>
internal sealed record IssuedToken(string Text, AccessToken Token)
{
    public override string ToString() => Token.Id;
}

/// <summary>No token was made or revoked. The message says why.</summary>
internal sealed class TokenRefusedException(ApiProblem problem) : Exception(problem.Detail)
{
    public ApiProblem Problem => problem;

    /// <exception cref="TokenRefusedException">The answer is a refusal.</exception>
    public static TokenAnswer Unless(TokenAnswer answer) =>
        answer.Refusal is { } why ? throw new TokenRefusedException(new ApiProblem(KindOf(answer.Fault), why)) : answer;

    private static ProblemKind KindOf(TokenFault fault) => fault switch
    {
        TokenFault.NotFound => ProblemKind.TokenNotFound,
        TokenFault.Denied => ProblemKind.Forbidden,
        _ => ProblemKind.TokenRefused,
    };
}
