using Dcron.Actors.Protocol;

namespace Dcron.Actors.Access;

/// <summary>This node's replica of the tokens, so that requests are authenticated locally. Thread-safe.</summary>
public sealed class TokenReplica(TimeProvider clock)
{
    /// <summary>How long the replica is trusted without an update, as it may be missing revocations.</summary>
    public static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(10);

    private readonly Lock gate = new();
    private readonly ConcurrentDictionary<string, bool> usedTokenIds = new();
    private volatile Replica? replica;

    /// <summary>Raised when tokens are created or revoked. Handlers must not block.</summary>
    public event EventHandler? Changed;

    public TokenState Tokens => replica?.Tokens ?? TokenState.Empty;

    public bool IsFresh => replica is { } last && clock.GetElapsedTime(last.Timestamp) < MaxAge;

    /// <summary>See <see cref="TokensUpdate.SharedKey"/>. Empty before the first update.</summary>
    public ImmutableArray<byte> SharedKey => replica?.SharedKey ?? [];

    public void RecordUse(string id) => usedTokenIds.TryAdd(id, true);

    /// <summary>Creates a request with this replica's version and used token ids, and clears those ids.</summary>
    public FollowTokens CreateSyncRequest() =>
        new(replica?.Version ?? 0, [.. usedTokenIds.Keys.Where(id => usedTokenIds.TryRemove(id, out _))]);

    /// <summary>Applies an update. Returns false if it is outdated, such as one from a previous term.</summary>
    public bool TryApply(TokensUpdate update)
    {
        lock (gate)
        {
            // An expired replica accepts an older version, because the journal must have been restored.
            if (update.Version < replica?.Version && IsFresh)
                return false;
            if (update.All is null && update.Version != replica?.Version)
                return false;
            var tokens = update.All is null ? Tokens : TokenState.Empty.Apply(update.All);
            replica = new Replica(update.Version, tokens, update.SharedKey, clock.GetTimestamp());
        }
        if (update.All is not null)
            Changed?.Invoke(this, EventArgs.Empty);
        return true;
    }

    private sealed record Replica(long Version, TokenState Tokens, ImmutableArray<byte> SharedKey, long Timestamp);
}
