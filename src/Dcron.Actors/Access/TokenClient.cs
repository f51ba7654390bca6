using Akka.Actor;
using Dcron.Actors.Protocol;
using Dcron.Core.Access;

namespace Dcron.Actors.Access;

/// <summary>The way to the keeper of tokens. Every call ends in an answer or a <see cref="SchedulerUnavailableException"/>.</summary>
public interface ITokenClient
{
    Task<TokenAnswer> SendAsync(TokenCommand command, CancellationToken cancel);

    /// <summary>Brings the node's <see cref="TokenCopy"/> up to date now.</summary>
    Task RefreshAsync(CancellationToken cancel);
}

/// <param name="scheduler">The singleton's proxy.</param>
public sealed class TokenClient(IActorRef scheduler, TokenCopy copy, TimeSpan timeout) : ITokenClient
{
    public Task<TokenAnswer> SendAsync(TokenCommand command, CancellationToken cancel) =>
        AskAsync<TokenAnswer>(command, "Whether the request was carried out is not known: look at the list of tokens.", cancel);

    public async Task RefreshAsync(CancellationToken cancel) =>
        copy.Take(await AskAsync<TokensUpdate>(copy.Report(), "Without one this node cannot tell which tokens count. Ask again, or another node.", cancel));

    private async Task<T> AskAsync<T>(object message, string then, CancellationToken cancel)
    {
        try
        {
            return await scheduler.Ask<T>(message, timeout, cancel);
        }
        catch (AskTimeoutException e)
        {
            throw new SchedulerUnavailableException($"No scheduler answered within {timeout.TotalSeconds:0} s. {then}", e);
        }
    }
}
