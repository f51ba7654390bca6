using System.Collections.Immutable;
using Dcron.Actors.Access;
using Dcron.Core.Access;
using Dcron.Core.Identity;

namespace Dcron.Application.Access;

/// <summary>Tokens for those who have signed in: they stay who they are, on every api node, for <see cref="TokenRules.SessionLifetime"/> at most.</summary>
public sealed class Sessions(ITokenClient keeper, TokenCopy tokens, TokenFactory mint)
{
    /// <inheritdoc cref="TokenCopy.SharedKey"/>
    public ImmutableArray<byte> SharedKey => tokens.SharedKey;

    /// <inheritdoc cref="TokenState.CreatorOf"/>
    public string? CreatorOf(Caller? caller) => caller is null ? null : tokens.Book.CreatorOf(caller);

    /// <exception cref="RefusalException">What the caller has shown has ended, or the cluster has too many.</exception>
    public async Task<IssuedToken> BeginAsync(Caller caller, TokenUse use, CancellationToken cancel)
    {
        var secret = mint.New(use);
        var answer = await keeper.SendAsync(new TokenCommand.Begin(caller, secret.Id, secret.Hash, use), cancel);
        return new IssuedToken(secret.Text, answer.Accepted().Tokens[0]);
    }

    /// <summary>Does nothing for a caller who is in no session.</summary>
    public async Task EndAsync(Caller caller, CancellationToken cancel)
    {
        if (tokens.Book.Find(caller.TokenId) is { Use: not TokenUse.Api } session) await keeper.SendAsync(new TokenCommand.Revoke(caller, session.Id), cancel);
    }
}
