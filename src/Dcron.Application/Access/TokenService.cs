using System.Collections.Immutable;
using Dcron.Actors.Access;
using Dcron.Application.Errors;
using Dcron.Core.Access;
using Dcron.Core.Definitions;
using Dcron.Core.Identity;
using Dcron.Core.Trust;

namespace Dcron.Application.Access;

/// <summary>Token operations for the API and the UI. Each may throw <see cref="RefusalException"/>.</summary>
public sealed class TokenService(CallerContext access, ITokenClient keeper, TokenFactory mint)
{
    /// <param name="lasts">Null if the token never expires.</param>
    public async Task<IssuedToken> CreateAsync(string name, Role role, ImmutableArray<JobLabel> labels, TimeSpan? lasts, CancellationToken cancel)
    {
        var wish = new TokenRequest(name, role, labels, lasts);
        RefusalException.ThrowIfAny(wish.Problems());
        var secret = mint.New(TokenUse.Api);
        var change = new Change("token.create", $"token/{name}", wish);
        var answer = await ChangeAsync(change, by => new TokenCommand.Create(by, secret.Id, secret.Hash, wish), cancel);
        return new IssuedToken(secret.Text, answer.Tokens[0]);
    }

    /// <summary>Lists the caller's tokens, or all tokens for an administrator. Includes sessions, and tokens that expired or were revoked recently.</summary>
    public async Task<ImmutableArray<AccessToken>> ListAsync(CancellationToken cancel)
    {
        var caller = access.Demand(Right.OwnTokens);
        // Reports this node's recent token use first, so that the last-used times are current.
        await keeper.RefreshAsync(cancel);
        return (await keeper.SendAsync(new TokenCommand.List(caller), cancel)).Accepted().Tokens;
    }

    public Task<TokenAnswer> RevokeAsync(string idOrName, CancellationToken cancel)
    {
        // A user who found a leaked token may pass all of it. Keep its secret out of messages and the audit log.
        var named = Token.TryParse(idOrName, out var whole, out _) ? whole.Id : Excerpt.Of(idOrName);
        return ChangeAsync(new Change("token.revoke", $"token/{named}"), by => new TokenCommand.Revoke(by, named), cancel);
    }

    private async Task<TokenAnswer> ChangeAsync(Change change, Func<Caller, TokenCommand> command, CancellationToken cancel) =>
        (await access.ChangeAsync(Right.OwnTokens, change, () => keeper.SendAsync(command(access.Caller!), cancel), cancel)).Accepted();
}
