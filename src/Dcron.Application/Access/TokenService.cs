using Dcron.Application.Errors;

namespace Dcron.Application.Access;

/// <summary>Token operations for the API and the UI. Each may throw <see cref="RefusalException"/>.</summary>
public sealed class TokenService(CallerContext callerContext, ITokenClient tokenClient, TokenFactory factory)
{
    /// <param name="lifetime">Null if the token never expires.</param>
    public async Task<IssuedToken> CreateAsync(
        string name,
        Role role,
        ImmutableArray<JobLabel> labels,
        TimeSpan? lifetime,
        CancellationToken cancel
    )
    {
        var request = new TokenRequest(name, role, labels, lifetime);
        RefusalException.ThrowIfAny(request.Validate());
        var secret = factory.Generate(TokenUse.Api);
        var change = new Change("token.create", $"token/{name}", request);
        var answer = await SendAuditedCommandAsync(
            change,
            by => new TokenCommand.Create(by, secret.Id, secret.SecretHash, request),
            cancel
        );
        return new IssuedToken(secret.Text, answer.Tokens[0]);
    }

    /// <summary>Includes sessions and recently expired or revoked tokens. Administrators see everyone's.</summary>
    public async Task<ImmutableArray<AccessToken>> ListAsync(CancellationToken cancel)
    {
        var caller = callerContext.RequirePermission(Right.OwnTokens);
        // Reports this node's recent token use first, so that the last-used times are current.
        await tokenClient.RefreshAsync(cancel);
        return (await tokenClient.SendAsync(new TokenCommand.List(caller), cancel)).EnsureAccepted().Tokens;
    }

    public Task<TokenAnswer> RevokeAsync(string idOrName, CancellationToken cancel)
    {
        // The user may pass a whole leaked token. Keep its secret out of messages and the audit log.
        var named = Token.TryParse(idOrName, out var token, out _)
            ? token.Id
            : Excerpt.TruncateForErrorMessage(idOrName);
        var change = new Change("token.revoke", $"token/{named}");
        return SendAuditedCommandAsync(change, by => new TokenCommand.Revoke(by, named), cancel);
    }

    private async Task<TokenAnswer> SendAuditedCommandAsync(
        Change change,
        Func<Caller, TokenCommand> command,
        CancellationToken cancel
    )
    {
        var send = () => tokenClient.SendAsync(command(callerContext.Caller!), cancel);
        return (await callerContext.RunAuthorizedChangeAsync(Right.OwnTokens, change, send, cancel)).EnsureAccepted();
    }
}
