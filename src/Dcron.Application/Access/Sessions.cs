namespace Dcron.Application.Access;

/// <summary>Issues session tokens to signed-in users. They are valid on every API node for at most
/// <see cref="TokenRules.SessionLifetime"/>.</summary>
public sealed class Sessions(ITokenClient tokenClient, TokenReplica tokens, TokenFactory tokenFactory)
{
    /// <inheritdoc cref="TokenReplica.SharedKey"/>
    public ImmutableArray<byte> SharedKey => tokens.SharedKey;

    /// <inheritdoc cref="TokenState.FindCreatorName"/>
    public string? FindTokenCreator(Caller? caller) => caller is null ? null : tokens.Tokens.FindCreatorName(caller);

    /// <exception cref="RefusalException">The caller's credentials are no longer valid, or the cluster has too many
    /// sessions.</exception>
    public async Task<IssuedToken> CreateSessionAsync(Caller caller, TokenUse use, CancellationToken cancel)
    {
        var secret = tokenFactory.Generate(use);
        var begin = new TokenCommand.Begin(caller, secret.Id, secret.SecretHash, use);
        var answer = await tokenClient.SendAsync(begin, cancel);
        return new IssuedToken(secret.Text, answer.EnsureAccepted().Tokens[0]);
    }

    /// <summary>Does nothing if the caller has no session.</summary>
    public async Task RevokeSessionAsync(Caller caller, CancellationToken cancel)
    {
        if (tokens.Tokens.Find(caller.TokenId) is { Use: not TokenUse.Api } session)
            await tokenClient.SendAsync(new TokenCommand.Revoke(caller, session.Id), cancel);
    }
}
