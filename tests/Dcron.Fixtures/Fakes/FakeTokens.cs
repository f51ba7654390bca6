using Dcron.Actors.Access;
using Dcron.Actors.Protocol;
using Dcron.Core.Access;
using Dcron.Core.Identity;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Fixtures;

/// <summary>A token store without actors: the real rules and one node's copy.</summary>
internal sealed class FakeTokens : ITokenClient
{
    private readonly Lock gate = new();
    private long version;

    public FakeTokens() => Copy = new TokenCopy(Clock);

    public FakeTimeProvider Clock { get; } = new(FakeClient.Now);

    public TokenCopy Copy { get; }

    public bool IsAway { get; set; }

    public int Refreshes { get; private set; }

    /// <summary>Replaces all tokens with one of the given name.</summary>
    public void KeepOnly(string name)
    {
        Tell(TokenState.Empty);
        Decide(new TokenCommand.Create(Caller.Anybody, "4fQ9xT2mB7cK", "hash", new TokenRequest(name, Role.Viewer, [], null)));
    }

    public Task<TokenAnswer> SendAsync(TokenCommand command, CancellationToken cancel) => Task.FromResult(Decide(command));

    public Task RefreshAsync(CancellationToken cancel)
    {
        if (IsAway) throw new SchedulerUnavailableException("No scheduler answered.");
        Refreshes++;
        lock (gate) Tell(Copy.Book);
        return Task.CompletedTask;
    }

    private TokenAnswer Decide(TokenCommand command)
    {
        lock (gate)
        {
            var (answer, entry) = TokenRules.Decide(Copy.Book, command, Clock.GetUtcNow());
            if (entry is not null) Tell(Copy.Book.Apply(entry));
            return answer;
        }
    }

    private void Tell(TokenState book) => Copy.Take(new TokensUpdate(++version, book.Whole, [.. new byte[32]]));
}
