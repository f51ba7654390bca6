using Dcron.Application.Errors;
using Dcron.Contracts.Errors;
using Dcron.Core.Access;
using Dcron.Core.Trust;

namespace Dcron.Application.Access;

/// <summary>Makes the secrets of this node's tokens.</summary>
/// <param name="fingerprint">Of the cluster's present authority; null: it has none.</param>
public sealed class TokenFactory(Func<string?> fingerprint)
{
    public static string KindOf(TokenUse use) => use.ToString().ToLowerInvariant();

    public Token New(TokenUse use) => Token.New(KindOf(use), fingerprint());
}

/// <param name="Text">With the secret, which nobody can tell again.</param>
public sealed record IssuedToken(string Text, AccessToken Token)
{
    public override string ToString() => Token.Id;
}

internal static class TokenAnswers
{
    /// <exception cref="RefusalException">The answer is a refusal.</exception>
    public static TokenAnswer Accepted(this TokenAnswer answer) => answer.Refusal is not { } why ? answer : throw new RefusalException(answer.Fault switch
    {
        TokenFault.NotFound => ProblemKind.TokenNotFound,
        TokenFault.Denied => ProblemKind.Forbidden,
        _ => ProblemKind.TokenRefused,
    }, why);
}
