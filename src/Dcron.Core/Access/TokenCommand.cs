using System.Collections.Immutable;
using Dcron.Core.Identity;

namespace Dcron.Core.Access;

/// <summary>What a node asks of the keeper of tokens; answered by a <see cref="TokenAnswer"/>. The node makes the secret, and tells only its hash.</summary>
public abstract record TokenCommand
{
    public sealed record Create(Caller By, string Id, string Hash, TokenRequest Wish) : TokenCommand;

    /// <summary>A session, in which the caller stays who they are.</summary>
    public sealed record Begin(Caller By, string Id, string Hash, TokenUse Use) : TokenCommand;

    /// <summary>An administrator's token that was made on the machine of a scheduler node.</summary>
    public sealed record Adopt(string Id, string Hash) : TokenCommand;

    /// <param name="Token">Its id, or the name of an API token.</param>
    public sealed record Revoke(Caller By, string Token) : TokenCommand;

    public sealed record List(Caller By) : TokenCommand;

    /// <summary>The tokens of a backup, beside those that there are.</summary>
    public sealed record Restore(ImmutableArray<AccessToken> Tokens) : TokenCommand;
}

/// <summary>The numbers are a wire contract.</summary>
public enum TokenFault
{
    None = 0,
    NotFound = 1,

    /// <summary>It is beyond the caller's rights.</summary>
    Denied = 2,

    /// <summary>The tokens that there are forbid it.</summary>
    Conflict = 3,
}

/// <param name="Tokens">What was made or listed; or what was revoked, the one that was named first.</param>
public sealed record TokenAnswer(ImmutableArray<AccessToken> Tokens)
{
    public TokenFault Fault { get; init; }

    /// <summary>Why nothing was done; null: it was.</summary>
    public string? Refusal { get; init; }

    /// <summary>Nodes with role api that did not confirm in time that they know of it.</summary>
    public ImmutableArray<string> Unreached { get; init; } = [];
}
