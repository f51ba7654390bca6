using Dcron.Contracts.Errors;
using Dcron.Core.Access;
using Dcron.Core.Primitives;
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

/// <summary>No token was made or revoked. The message says why.</summary>
public sealed class TokenRefusedException(ProblemKind kind, string message) : Exception(message)
{
    public ProblemKind Kind => kind;

    public IReadOnlyList<Problem> Fields { get; init; } = [];

    /// <exception cref="TokenRefusedException">The answer is a refusal.</exception>
    public static TokenAnswer Unless(TokenAnswer answer) =>
        answer.Refusal is { } why ? throw new TokenRefusedException(KindOf(answer.Fault), why) : answer;

    private static ProblemKind KindOf(TokenFault fault) => fault switch
    {
        TokenFault.NotFound => ProblemKind.TokenNotFound,
        TokenFault.Denied => ProblemKind.Forbidden,
        _ => ProblemKind.TokenRefused,
    };
}
