using System.Collections.Immutable;
using Dcron.Core.Identity;

namespace Dcron.Core.Access;

/// <summary>An entry in the journal of tokens. A snapshot is one that has them all.</summary>
/// <param name="Kept">New and changed tokens, each as a whole.</param>
/// <param name="Forgotten">Ids of tokens that ended a while ago.</param>
public sealed record TokenEntry(ImmutableArray<AccessToken> Kept, ImmutableArray<string> Forgotten);

/// <summary>All tokens of a cluster at one moment.</summary>
public sealed class TokenState
{
    public const string Unknown = "Unknown token: it belongs to another cluster, or it expired or was revoked more than a week ago. Request a new one.";

    public static readonly TokenState Empty = new(ImmutableDictionary<string, AccessToken>.Empty);

    private readonly ImmutableDictionary<string, AccessToken> byId;

    private TokenState(ImmutableDictionary<string, AccessToken> byId) => this.byId = byId;

    /// <summary>The oldest first.</summary>
    public IEnumerable<AccessToken> All => byId.Values.OrderBy(token => token.CreatedAt).ThenBy(token => token.Id, StringComparer.Ordinal);

    public int Count => byId.Count;

    public TokenEntry Whole => new([.. All], []);

    public AccessToken? Find(string? id) => id is null ? null : byId.GetValueOrDefault(id);

    public TokenState Apply(TokenEntry entry) =>
        new(byId.RemoveRange(entry.Forgotten).SetItems(entry.Kept.Select(token => KeyValuePair.Create(token.Id, token))));

    /// <summary>
    /// Who is behind a caller whose token was not created by an administrator; null for all other callers. Anybody may give a token any free name,
    /// so the name alone does not identify them. Of a chain of tokens it is the first creator.
    /// </summary>
    public string? CreatorOf(Caller caller)
    {
        string? creator = null;
        for (var token = Find(caller.TokenId); token is not null; token = Find(token.Parent))
            if (token.Use == TokenUse.Api && token.Holder.Subject != token.Id) creator = token.Maker;
        return creator;
    }

    /// <summary>Why what a caller has shown earlier does not count any more; null: it does.</summary>
    public string? WhyNot(Caller caller, DateTimeOffset now)
    {
        if (caller.TokenId is null) return caller.ExpiresAt <= now ? $"The credentials of '{caller.Name}' have expired. Sign in again." : null;
        return Find(caller.TokenId) is { } token ? token.WhyNot(now) : Unknown;
    }
}
