using System.Collections.Concurrent;
using System.Collections.Immutable;
using Dcron.Actors.Protocol;
using Dcron.Core.Access;

namespace Dcron.Actors.Access;

/// <summary>This node's replica of the tokens, so that requests are authenticated locally. Thread-safe.</summary>
public sealed class TokenCopy(TimeProvider clock)
{
    /// <summary>How long the replica stays valid without an update. After that, it may have missed too many revocations.</summary>
    public static readonly TimeSpan GoodFor = TimeSpan.FromMinutes(10);

    private readonly Lock gate = new();
    private readonly ConcurrentDictionary<string, bool> used = new();
    private volatile Heard? heard;

    /// <summary>Raised when tokens are created or revoked. Handlers must not block.</summary>
    public event EventHandler? Changed;

    public TokenState Book => heard?.Book ?? TokenState.Empty;

    public bool IsGood => heard is { } last && clock.GetElapsedTime(last.At) < GoodFor;

    /// <summary>See <see cref="TokensUpdate.SharedKey"/>. Empty before the first update.</summary>
    public ImmutableArray<byte> SharedKey => heard?.SharedKey ?? [];

    public void NoteUse(string id) => used.TryAdd(id, true);

    /// <summary>Creates the next report for the token actor, and clears the recorded uses.</summary>
    public FollowTokens Report() => new(heard?.Version ?? 0, [.. used.Keys.Where(id => used.TryRemove(id, out _))]);

    /// <summary>Applies an update. Returns false if it is outdated, such as one from a previous term.</summary>
    public bool Take(TokensUpdate told)
    {
        lock (gate)
        {
            // Accept an older version once the replica has expired, because the journal must have been restored.
            if ((told.Version < heard?.Version && IsGood) || (told.All is null && told.Version != heard?.Version)) return false;
            heard = new Heard(told.Version, told.All is null ? Book : TokenState.Empty.Apply(told.All), told.SharedKey, clock.GetTimestamp());
        }
        if (told.All is not null) Changed?.Invoke(this, EventArgs.Empty);
        return true;
    }

    private sealed record Heard(long Version, TokenState Book, ImmutableArray<byte> SharedKey, long At);
}
