using System.Collections.Immutable;
using Dcron.Core.Identity;

namespace Dcron.Core.Access;

/// <param name="Entry">The journal entry to persist before replying. Null if nothing changes.</param>
public sealed record TokenDecision(TokenAnswer Answer, TokenEntry? Entry = null);

/// <summary>The rules for creating, listing and revoking tokens.</summary>
public static class TokenRules
{
    /// <summary>Limited because all tokens are sent in one message.</summary>
    public const int MaxTokens = 2000;

    /// <summary>The limit per caller, for API tokens and sessions separately, so that one caller cannot exhaust the cluster's limit.</summary>
    public const int MaxOfOne = 50;

    /// <summary>The default lifetime of an API token, and the maximum for non-administrators.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromDays(90);

    public static readonly TimeSpan SessionLifetime = TimeSpan.FromHours(12);

    private const string FirstName = "admin";

    // Expired and revoked tokens are kept this long, so that their users get a specific error.
    private static readonly TimeSpan KeptAfterEnd = TimeSpan.FromDays(7);

    public static TokenDecision Decide(TokenState book, TokenCommand command, DateTimeOffset now) => command switch
    {
        TokenCommand.Create c => Ended(book, c.By, now) ?? Create(book, c, now),
        TokenCommand.Begin c => Ended(book, c.By, now) ?? Begin(book, c, now),
        TokenCommand.Revoke c => Ended(book, c.By, now) ?? Revoke(book, c, now),
        TokenCommand.List c => Ended(book, c.By, now) ?? new TokenDecision(new TokenAnswer([.. Of(book, c.By)])),
        TokenCommand.Adopt c => Adopt(book, c, now),
        TokenCommand.Restore c => Restore(book, c.Tokens, now),
        _ => throw new ArgumentOutOfRangeException(nameof(command), command, "Unknown token command."),
    };

    private static TokenDecision? Ended(TokenState book, Caller by, DateTimeOffset now) =>
        book.WhyNot(by, now) is { } why ? Refuse(TokenFault.Denied, why) : null;

    // A token can manage itself and its descendants, but not its creator's other tokens.
    private static IEnumerable<AccessToken> Of(TokenState book, Caller by)
    {
        if (by.May(Right.Administer)) return book.All;
        var root = by.Kind == CallerKind.Token ? ParentFor(book, by) : null;
        return book.All.Where(token => token.Holder.Subject == by.Subject && by.Covers(token.Holder) && (root is null || Descends(token)));

        bool Descends(AccessToken? token) => token is not null && (token.Id == root.Id || Descends(book.Find(token.Parent)));
    }

    private static TokenDecision Create(TokenState book, TokenCommand.Create asked, DateTimeOffset now)
    {
        var (by, wish) = (asked.By, asked.Wish);
        var holder = new Caller(CallerKind.Token, wish.Name, wish.Role, wish.Labels) { Subject = asked.Id };
        if (!by.Covers(holder))
            return Refuse(TokenFault.Denied,
                $"'{by.Name}' has the role {by.Standing} and may not create a token with the role {holder.Standing}. Request the same access or less.");
        if (IsTaken(book, wish.Name, now))
            return Refuse(TokenFault.Conflict, $"A token named '{wish.Name}' already exists. Choose another name, or revoke that token first.");
        var token = new AccessToken(asked.Id, TokenUse.Api, asked.Hash, holder, by.Name, now, now + wish.Lasts);
        if (by.May(Right.Administer)) return Add(book, token, [], now);

        if (!(wish.Lasts <= Lifetime)) return Refuse(TokenFault.Denied, $"Only an administrator can create tokens valid for more than {Lifetime.Days}d.");
        if (Counting(book, by, now).Count(own => own.Use == TokenUse.Api) >= MaxOfOne)
            return Refuse(TokenFault.Conflict, $"'{by.Name}' has reached the limit of {MaxOfOne} tokens. Revoke one first.");
        // A token cannot outlive its parent, or a leaked one could renew itself forever. A JWT or certificate passes on only its expiry.
        var parent = ParentFor(book, by);
        var end = Instants.Earliest(token.ExpiresAt, parent?.ExpiresAt, by.Kind is CallerKind.Machine or CallerKind.Certificate ? by.ExpiresAt : null);
        return Add(book, token with { Holder = holder with { Subject = by.Subject }, Parent = parent?.Id, ExpiresAt = end }, [], now);
    }

    private static TokenDecision Begin(TokenState book, TokenCommand.Begin asked, DateTimeOffset now)
    {
        var by = asked.By;
        var end = Instants.Earliest(now + SessionLifetime, by.ExpiresAt);
        var session = new AccessToken(asked.Id, asked.Use, asked.Hash, by with { TokenId = null, ExpiresAt = null }, by.Name, now, end);
        var open = Counting(book, by, now).Where(own => own.Use != TokenUse.Api).ToList();
        var parents = book.All.Where(token => token.CountsAt(now)).Select(token => token.Parent).Append(by.TokenId).ToHashSet();
        var oldest = open.Intersect(Of(book, by)).Where(own => !parents.Contains(own.Id)).Take(open.Count + 1 - MaxOfOne).ToList();
        if (open.Count - oldest.Count >= MaxOfOne) return Refuse(TokenFault.Conflict, $"'{by.Name}' has too many sessions. Revoke one first.");
        return Add(book, session with { Parent = ParentFor(book, by)?.Id }, [.. oldest], now);
    }

    // This is the recovery path for lost access, so it never fails on the token limit or a name conflict.
    private static TokenDecision Adopt(TokenState book, TokenCommand.Adopt asked, DateTimeOffset now)
    {
        if (book.Find(asked.Id) is { } known) return new TokenDecision(new TokenAnswer([known]));
        var name = Enumerable.Range(1, book.Count + 1).Select(n => n == 1 ? FirstName : $"{FirstName}-{n}").First(free => !IsTaken(book, free, now));
        var holder = new Caller(CallerKind.Token, name, Role.Administrator, []) { Subject = asked.Id };
        var token = new AccessToken(asked.Id, TokenUse.Api, asked.Hash, holder, Maker: "", now, ExpiresAt: null);
        return new TokenDecision(new TokenAnswer([token]), new TokenEntry([token], []));
    }

    // Known tokens stay unchanged, because they may have been revoked since the backup. Conflicting names get a suffix, because every new cluster has its own "admin".
    private static TokenDecision Restore(TokenState book, ImmutableArray<AccessToken> saved, DateTimeOffset now)
    {
        var fresh = saved.RemoveAll(token => book.Find(token.Id) is not null || MayGo(token, now, crowded: false));
        if (book.Count + fresh.Length > MaxTokens)
            return Refuse(TokenFault.Conflict, $"The cluster has {book.Count} tokens and the backup would add {fresh.Length}; the limit is {MaxTokens}.");
        ImmutableArray<AccessToken> named = [.. fresh.Select(token => IsTaken(book, token.Holder.Name, now) ? Renamed(token) : token)];
        return new TokenDecision(new TokenAnswer(named), named.IsEmpty ? null : new TokenEntry(named, []));

        static AccessToken Renamed(AccessToken token) => token with { Holder = token.Holder with { Name = $"{token.Holder.Name}-{token.Id}" } };
    }

    private static TokenDecision Revoke(TokenState book, TokenCommand.Revoke asked, DateTimeOffset now)
    {
        var own = Of(book, asked.By).ToList();
        var named = own.Find(token => token.Id == asked.Token)
            ?? own.Where(token => token.Use == TokenUse.Api && token.Holder.Name == asked.Token).OrderBy(token => token.CountsAt(now)).LastOrDefault();
        if (named is null) return Refuse(TokenFault.NotFound, $"Token '{asked.Token}' not found. Run 'dcron token list' to see the tokens you can manage.");
        if (named.RevokedAt is not null) return new TokenDecision(new TokenAnswer([named]));

        var children = book.All.Where(token => token.RevokedAt is null).ToLookup(token => token.Parent);
        List<AccessToken> family = [named];
        for (var i = 0; i < family.Count; i++) family.AddRange(children[family[i].Id]);
        ImmutableArray<AccessToken> revoked = [.. family.Select(token => token with { RevokedAt = now })];
        return new TokenDecision(new TokenAnswer(revoked), new TokenEntry(revoked, []));
    }

    private static TokenDecision Add(TokenState book, AccessToken token, ImmutableArray<AccessToken> displaced, DateTimeOffset now)
    {
        if (book.Find(token.Id) is not null) return Refuse(TokenFault.Conflict, $"A token with the id {token.Id} already exists. Try again.");
        var forgotten = book.All.Where(old => MayGo(old, now, crowded: book.Count >= MaxTokens)).Select(old => old.Id).ToImmutableArray();
        if (book.Count - forgotten.Length >= MaxTokens)
            return Refuse(TokenFault.Conflict, $"The cluster has reached its limit of {MaxTokens} tokens and sessions. Revoke unused ones.");
        return new TokenDecision(new TokenAnswer([token]), new TokenEntry([token, .. displaced.Select(old => old with { RevokedAt = now })], forgotten));
    }

    // A token adopted from a local file is never purged, or a copy of that file would reactivate it.
    private static bool MayGo(AccessToken token, DateTimeOffset now, bool crowded) =>
        token.Maker.Length > 0 && !token.CountsAt(now) && (crowded || now - (token.RevokedAt ?? token.ExpiresAt) > KeptAfterEnd);

    private static bool IsTaken(TokenState book, string name, DateTimeOffset now) =>
        book.All.Any(token => token.Id == name || (token.Use == TokenUse.Api && token.Holder.Name == name && token.CountsAt(now)));

    private static IEnumerable<AccessToken> Counting(TokenState book, Caller by, DateTimeOffset now) =>
        book.All.Where(token => token.Holder.Subject == by.Subject && token.CountsAt(now));

    // The caller's own token or, for a browser session, the token that it signed in with.
    private static AccessToken? ParentFor(TokenState book, Caller by) =>
        book.Find(by.TokenId) is { Use: TokenUse.Web } session ? book.Find(session.Parent) : book.Find(by.TokenId);

    private static TokenDecision Refuse(TokenFault fault, string why) => new(new TokenAnswer([]) { Fault = fault, Refusal = why });
}
