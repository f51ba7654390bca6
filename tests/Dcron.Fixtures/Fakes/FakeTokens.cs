using Dcron.Actors.Access;
using Dcron.Actors.Protocol;
using Dcron.Core.Access;
using Dcron.Core.Identity;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Fixtures;

/// <summary>A token client without actors. It applies the real token rules and keeps the result in one node's
/// <see cref="TokenReplica"/>.</summary>
internal sealed class FakeTokens : ITokenClient
{
    private readonly Lock gate = new();
    private long version;

    public FakeTokens() => Copy = new TokenReplica(Clock);

    public FakeTimeProvider Clock { get; } = new(FakeClient.Now);

    public TokenReplica Copy { get; }

    public bool IsUnavailable { get; set; }

    public int Refreshes { get; private set; }

    /// <summary>Replaces all tokens with a single token that has the given name.</summary>
    public void KeepOnly(string name)
    {
        Publish(TokenState.Empty);
        Decide(
            new TokenCommand.Create(
                Caller.Anonymous,
                "4fQ9xT2mB7cK",
                "hash",
                new TokenRequest(name, Role.Viewer, [], null)
            )
        );
    }

    public Task<TokenAnswer> SendAsync(TokenCommand command, CancellationToken cancel) =>
        Task.FromResult(Decide(command));

    public Task RefreshAsync(CancellationToken cancel)
    {
        if (IsUnavailable)
            throw new SchedulerUnavailableException("No scheduler answered.");
        Refreshes++;
        lock (gate)
            Publish(Copy.Tokens);
        return Task.CompletedTask;
    }

    private TokenAnswer Decide(TokenCommand command)
    {
        lock (gate)
        {
            var (answer, entry) = TokenRules.DecideCommand(Copy.Tokens, command, Clock.GetUtcNow());
            if (entry is not null)
                Publish(Copy.Tokens.Apply(entry));
            return answer;
        }
    }

    private void Publish(TokenState state) =>
        Copy.TryApply(new TokensUpdate(++version, state.Snapshot, [.. new byte[32]]));
}
