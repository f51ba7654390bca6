using Dcron.Actors.Protocol;

namespace Dcron.Actors.Access;

/// <summary>The client of the token actor. Every call returns a response or throws
/// <see cref="SchedulerUnavailableException"/>.</summary>
public interface ITokenClient
{
    Task<TokenAnswer> SendAsync(TokenCommand command, CancellationToken cancel);

    /// <summary>Brings the node's <see cref="TokenReplica"/> up to date now.</summary>
    Task RefreshAsync(CancellationToken cancel);
}

/// <param name="scheduler">The singleton's proxy.</param>
public sealed class TokenClient(IActorRef scheduler, TokenReplica tokenReplica, TimeSpan timeout) : ITokenClient
{
    public Task<TokenAnswer> SendAsync(TokenCommand command, CancellationToken cancel) =>
        AskAsync<TokenAnswer>(command, "The request may or may not have been applied: check the token list.", cancel);

    public async Task RefreshAsync(CancellationToken cancel)
    {
        const string Advice = "This node cannot validate tokens without one. Try again, or use another node.";
        tokenReplica.TryApply(await AskAsync<TokensUpdate>(tokenReplica.CreateSyncRequest(), Advice, cancel));
    }

    private async Task<T> AskAsync<T>(object message, string advice, CancellationToken cancel)
    {
        try
        {
            return await scheduler.Ask<T>(message, timeout, cancel);
        }
        catch (AskTimeoutException e)
        {
            var reason = $"No scheduler responded within {timeout.TotalSeconds:0} s. {advice}";
            throw new SchedulerUnavailableException(reason, e);
        }
    }
}
