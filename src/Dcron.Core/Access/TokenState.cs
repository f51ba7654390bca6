using Dcron.Core.Identity;

namespace Dcron.Core.Access;

/// <summary>An entry in the token journal. A snapshot is an entry with all tokens.</summary>
/// <param name="Kept">The full state of new and changed tokens.</param>
/// <param name="Forgotten">The IDs of expired or revoked tokens to purge.</param>
public sealed record TokenEntry(ImmutableArray<AccessToken> Kept, ImmutableArray<string> Forgotten);

/// <summary>All tokens of a cluster at one moment.</summary>
public sealed class TokenState
{
    public const string UnknownTokenMessage =
        "Unknown token: it belongs to another cluster, or it expired or was revoked more than a week ago. Request a new one.";

    public static readonly TokenState Empty = new(ImmutableDictionary<string, AccessToken>.Empty);

    private readonly ImmutableDictionary<string, AccessToken> tokensById;

    private TokenState(ImmutableDictionary<string, AccessToken> byId) => tokensById = byId;

    /// <summary>All tokens, oldest first.</summary>
    public IEnumerable<AccessToken> All =>
        tokensById.Values.OrderBy(token => token.CreatedAt).ThenBy(token => token.Id, StringComparer.Ordinal);

    public int Count => tokensById.Count;

    public TokenEntry Snapshot => new([.. All], []);

    public AccessToken? Find(string? id) => id is null ? null : tokensById.GetValueOrDefault(id);

    public TokenState Apply(TokenEntry entry)
    {
        var kept = entry.Kept.Select(token => KeyValuePair.Create(token.Id, token));
        return new(tokensById.RemoveRange(entry.Forgotten).SetItems(kept));
    }

    /// <summary>The creator of the caller's token, or of the first token in its chain. Token names are chosen freely,
    /// so they do not identify a user. Null unless a non-administrator created the token.</summary>
    public string? FindCreatorName(Caller caller)
    {
        string? creator = null;
        for (var token = Find(caller.TokenId); token is not null; token = Find(token.Parent))
            if (token.Use == TokenUse.Api && token.Holder.Subject != token.Id)
                creator = token.Maker;
        return creator;
    }

    /// <summary>Why a previously authenticated caller is no longer valid. Null if they still are.</summary>
    public string? GetInvalidCallerReason(Caller caller, DateTimeOffset now)
    {
        if (caller.TokenId is null)
            return caller.ExpiresAt <= now ? $"The credentials of '{caller.Name}' have expired. Sign in again." : null;
        return Find(caller.TokenId) is { } token ? token.GetInvalidReason(now) : UnknownTokenMessage;
    }
}
