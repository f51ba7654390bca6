using Dcron.Core.Identity;

namespace Dcron.Core.Access;

/// <summary>A request to the token store, answered with a <see cref="TokenAnswer"/>. The requesting node generates the
/// secret and sends only its hash.</summary>
public abstract record TokenCommand
{
    public sealed record Create(Caller By, string Id, string Hash, TokenRequest Wish) : TokenCommand;

    /// <summary>Starts a session with the caller's own identity.</summary>
    public sealed record Begin(Caller By, string Id, string Hash, TokenUse Use) : TokenCommand;

    /// <summary>Registers an administrator token that was created locally on a scheduler node.</summary>
    public sealed record Adopt(string Id, string Hash) : TokenCommand;

    /// <param name="Token">The token's ID, or the name of an API token.</param>
    public sealed record Revoke(Caller By, string Token) : TokenCommand;

    public sealed record List(Caller By) : TokenCommand;

    /// <summary>Adds the tokens of a backup to the existing ones.</summary>
    public sealed record Restore(ImmutableArray<AccessToken> Tokens) : TokenCommand;
}

/// <summary>Why a token command failed. The numeric values are part of the wire format.</summary>
public enum TokenFault
{
    None = 0,
    NotFound = 1,

    /// <summary>The caller lacks the required rights.</summary>
    Denied = 2,

    /// <summary>The request conflicts with existing tokens or a limit.</summary>
    Conflict = 3,
}

/// <param name="Tokens">The tokens that were created, listed or revoked. After a revocation, the requested token comes
/// first.</param>
public sealed record TokenAnswer(ImmutableArray<AccessToken> Tokens)
{
    public TokenFault Fault { get; init; }

    /// <summary>Why the command was rejected. Null if it succeeded.</summary>
    public string? Refusal { get; init; }

    /// <summary>API nodes that did not confirm the change in time.</summary>
    public ImmutableArray<string> Unreached { get; init; } = [];
}
