using System.Collections.Concurrent;
using System.Collections.Immutable;
using Dcron.Actors.Protocol;
using Dcron.Core.Access;

namespace Dcron.Actors.Access;

/// <summary>The tokens as this node knows them, so that a request is checked without asking anybody. Any thread may use it.</summary>
public sealed class TokenCopy(TimeProvider clock)
{
    /// <summary>For so long a node that hears no keeper goes by what it knows; after that too much may have been revoked.</summary>
    public static readonly TimeSpan GoodFor = TimeSpan.FromMinutes(10);

    private readonly Lock gate = new();
    private readonly ConcurrentDictionary<string, bool> used = new();
    private volatile Heard? heard;

    /// <summary>Tokens were made or revoked. A handler must not wait.</summary>
    public event EventHandler? Changed;

    public TokenState Book => heard?.Book ?? TokenState.Empty;

    public bool IsGood => heard is { } last && clock.GetElapsedTime(last.At) < GoodFor;

    /// <summary>As in <see cref="TokensUpdate.SharedKey"/>; empty: no keeper has been heard yet.</summary>
    public ImmutableArray<byte> SharedKey => heard?.SharedKey ?? [];

    public void NoteUse(string id) => used.TryAdd(id, true);

    /// <summary>What the keeper is to be told next.</summary>
    public FollowTokens Report() => new(heard?.Version ?? 0, [.. used.Keys.Where(id => used.TryRemove(id, out _))]);

    /// <summary>False: it is older than what is known, as the word of a keeper whose term is over.</summary>
    public bool Take(TokensUpdate told)
    {
        lock (gate)
        {
            // Where nothing but older ones come for long, the journal was restored.
            if ((told.Version < heard?.Version && IsGood) || (told.All is null && told.Version != heard?.Version)) return false;
            heard = new Heard(told.Version, told.All is null ? Book : TokenState.Empty.Apply(told.All), told.SharedKey, clock.GetTimestamp());
        }
        if (told.All is not null) Changed?.Invoke(this, EventArgs.Empty);
        return true;
    }

    private sealed record Heard(long Version, TokenState Book, ImmutableArray<byte> SharedKey, long At);
}
