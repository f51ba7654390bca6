using System.Collections.Immutable;
using Dcron.Actors.Access;
using Dcron.Core.Access;
using Dcron.Core.Identity;

namespace Dcron.Application.Access;

/// <summary>Issues session tokens to signed-in users. They are valid on every API node for at most <see cref="TokenRules.SessionLifetime"/>.</summary>
public sealed class Sessions(ITokenClient keeper, TokenCopy tokens, TokenFactory mint)
{
    /// <inheritdoc cref="TokenCopy.SharedKey"/>
    public ImmutableArray<byte> SharedKey => tokens.SharedKey;

    /// <inheritdoc cref="TokenState.CreatorOf"/>
    public string? CreatorOf(Caller? caller) => caller is null ? null : tokens.Book.CreatorOf(caller);

    /// <exception cref="RefusalException">The caller's credentials are no longer valid, or the cluster has too many sessions.</exception>
    public async Task<IssuedToken> BeginAsync(Caller caller, TokenUse use, CancellationToken cancel)
    {
        var secret = mint.New(use);
        var answer = await keeper.SendAsync(new TokenCommand.Begin(caller, secret.Id, secret.Hash, use), cancel);
        return new IssuedToken(secret.Text, answer.Accepted().Tokens[0]);
    }

    /// <summary>Does nothing if the caller has no session.</summary>
    public async Task EndAsync(Caller caller, CancellationToken cancel)
    {
        if (tokens.Book.Find(caller.TokenId) is { Use: not TokenUse.Api } session) await keeper.SendAsync(new TokenCommand.Revoke(caller, session.Id), cancel);
    }
}
