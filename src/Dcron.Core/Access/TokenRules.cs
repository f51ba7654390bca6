using Dcron.Core.Identity;

namespace Dcron.Core.Access;

/// <param name="JournalEntry">The journal entry to persist before replying. Null if nothing changes.</param>
public sealed record TokenDecision(TokenAnswer Answer, TokenEntry? JournalEntry = null);

/// <summary>The rules for creating, listing and revoking tokens.</summary>
public static class TokenRules
{
    /// <summary>The number of tokens is limited because all of them are sent in one message.</summary>
    public const int MaxTokens = 2000;

    /// <summary>Keeps one caller from exhausting the cluster's limit. API tokens and sessions count
    /// separately.</summary>
    public const int MaxTokensPerCaller = 50;

    /// <summary>The default lifetime of an API token, and the maximum for non-administrators.</summary>
    public static readonly TimeSpan DefaultLifetime = TimeSpan.FromDays(90);

    public static readonly TimeSpan SessionLifetime = TimeSpan.FromHours(12);

    private const string AdminTokenName = "admin";

    // Expired and revoked tokens are kept this long, so that their users get a specific error.
    private static readonly TimeSpan RetentionAfterInvalidation = TimeSpan.FromDays(7);

    public static TokenDecision DecideCommand(TokenState state, TokenCommand command, DateTimeOffset now) =>
        command switch
        {
            TokenCommand.Create c => RejectInvalidCaller(state, c.By, now) ?? CreateApiToken(state, c, now),
            TokenCommand.Begin c => RejectInvalidCaller(state, c.By, now) ?? BeginSession(state, c, now),
            TokenCommand.Revoke c => RejectInvalidCaller(state, c.By, now) ?? RevokeWithDescendants(state, c, now),
            TokenCommand.List c => RejectInvalidCaller(state, c.By, now)
                ?? new TokenDecision(new TokenAnswer([.. GetManageableTokens(state, c.By)])),
            TokenCommand.Adopt c => RegisterLocalAdminToken(state, c, now),
            TokenCommand.Restore c => RestoreFromBackup(state, c.Tokens, now),
            _ => throw new ArgumentOutOfRangeException(nameof(command), command, "Unknown token command."),
        };

    private static TokenDecision? RejectInvalidCaller(TokenState state, Caller by, DateTimeOffset now) =>
        state.GetInvalidCallerReason(by, now) is { } why ? Denied(why) : null;

    // A token can manage itself and its descendants, but not its creator's other tokens.
    private static IEnumerable<AccessToken> GetManageableTokens(TokenState state, Caller by)
    {
        if (by.HasRight(Right.Administer))
            return state.All;
        var root = by.Kind == CallerKind.Token ? FindParentToken(state, by) : null;
        return state.All.Where(token =>
            token.Holder.Subject == by.Subject
            && by.HasAllRightsOf(token.Holder)
            && (root is null || IsDescendant(token))
        );

        bool IsDescendant(AccessToken? token) =>
            token is not null && (token.Id == root.Id || IsDescendant(state.Find(token.Parent)));
    }

    private static TokenDecision CreateApiToken(TokenState state, TokenCommand.Create asked, DateTimeOffset now)
    {
        var by = asked.By;
        var request = asked.Wish;
        var holder = new Caller(CallerKind.Token, request.Name, request.Role, request.Labels) { Subject = asked.Id };
        if (!by.HasAllRightsOf(holder))
            return Denied(
                $"'{by.Name}' has the role {by.RoleDescription} and may not create a token with the role {holder.RoleDescription}. Request the same access or less."
            );
        if (IsNameTaken(state, request.Name, now))
            return Conflict(
                $"A token named '{request.Name}' already exists. Choose another name, or revoke that token first."
            );
        var token = new AccessToken(asked.Id, TokenUse.Api, asked.Hash, holder, by.Name, now, now + request.Lasts);
        if (by.HasRight(Right.Administer))
            return AddToken(state, token, [], now);

        if (!(request.Lasts <= DefaultLifetime))
            return Denied($"Only an administrator can create tokens valid for more than {DefaultLifetime.Days}d.");
        if (GetValidTokens(state, by, now).Count(own => own.Use == TokenUse.Api) >= MaxTokensPerCaller)
            return Conflict($"'{by.Name}' has reached the limit of {MaxTokensPerCaller} tokens. Revoke one first.");
        // A token cannot outlive its parent, or a leaked one could renew itself forever. A token created with a JWT or
        // certificate has no parent, but is limited to that credential's expiry.
        var parent = FindParentToken(state, by);
        var credentialExpiry = by.Kind is CallerKind.Machine or CallerKind.Certificate ? by.ExpiresAt : null;
        var end = Instants.Earliest(token.ExpiresAt, parent?.ExpiresAt, credentialExpiry);
        var limited = token with
        {
            Holder = holder with { Subject = by.Subject },
            Parent = parent?.Id,
            ExpiresAt = end,
        };
        return AddToken(state, limited, [], now);
    }

    private static TokenDecision BeginSession(TokenState state, TokenCommand.Begin asked, DateTimeOffset now)
    {
        var by = asked.By;
        var end = Instants.Earliest(now + SessionLifetime, by.ExpiresAt);
        var holder = by with { TokenId = null, ExpiresAt = null };
        var session = new AccessToken(asked.Id, asked.Use, asked.Hash, holder, by.Name, now, end);
        var open = GetValidTokens(state, by, now).Where(own => own.Use != TokenUse.Api).ToList();
        var valid = state.All.Where(token => token.IsValidAt(now));
        var parents = valid.Select(token => token.Parent).Append(by.TokenId).ToHashSet();
        var oldest = open.Intersect(GetManageableTokens(state, by))
            .Where(own => !parents.Contains(own.Id))
            .Take(open.Count + 1 - MaxTokensPerCaller)
            .ToList();
        if (open.Count - oldest.Count >= MaxTokensPerCaller)
            return Conflict($"'{by.Name}' has too many sessions. Revoke one first.");
        return AddToken(state, session with { Parent = FindParentToken(state, by)?.Id }, [.. oldest], now);
    }

    // This is how operators recover lost access, so it never fails because of the token limit or a name conflict.
    private static TokenDecision RegisterLocalAdminToken(TokenState state, TokenCommand.Adopt asked, DateTimeOffset now)
    {
        if (state.Find(asked.Id) is { } known)
            return new TokenDecision(new TokenAnswer([known]));
        var name = Enumerable
            .Range(1, state.Count + 1)
            .Select(n => n == 1 ? AdminTokenName : $"{AdminTokenName}-{n}")
            .First(free => !IsNameTaken(state, free, now));
        var holder = new Caller(CallerKind.Token, name, Role.Administrator, []) { Subject = asked.Id };
        var token = new AccessToken(asked.Id, TokenUse.Api, asked.Hash, holder, Maker: "", now, ExpiresAt: null);
        return new TokenDecision(new TokenAnswer([token]), new TokenEntry([token], []));
    }

    // Known tokens stay unchanged, because they may have been revoked since the backup. Conflicting names get a suffix,
    // because every new cluster has its own "admin".
    private static TokenDecision RestoreFromBackup(
        TokenState state,
        ImmutableArray<AccessToken> saved,
        DateTimeOffset now
    )
    {
        var fresh = saved.RemoveAll(token => state.Find(token.Id) is not null || CanPurge(token, now, isFull: false));
        if (state.Count + fresh.Length > MaxTokens)
            return Conflict(
                $"The cluster has {state.Count} tokens and the backup would add {fresh.Length}; the limit is {MaxTokens}."
            );
        var named = fresh.Select(WithUniqueName).ToImmutableArray();
        return new TokenDecision(new TokenAnswer(named), named.IsEmpty ? null : new TokenEntry(named, []));

        AccessToken WithUniqueName(AccessToken token) =>
            IsNameTaken(state, token.Holder.Name, now)
                ? token with
                {
                    Holder = token.Holder with { Name = $"{token.Holder.Name}-{token.Id}" },
                }
                : token;
    }

    private static TokenDecision RevokeWithDescendants(TokenState state, TokenCommand.Revoke asked, DateTimeOffset now)
    {
        var own = GetManageableTokens(state, asked.By).ToList();
        var named = own.Find(token => token.Id == asked.Token)
            ?? own.Where(token => token.Use == TokenUse.Api && token.Holder.Name == asked.Token)
                .OrderBy(token => token.IsValidAt(now))
                .LastOrDefault();
        if (named is null)
            return CreateRejection(
                TokenFault.NotFound,
                $"Token '{asked.Token}' not found. Run 'dcron token list' to see the tokens you can manage."
            );
        if (named.RevokedAt is not null)
            return new TokenDecision(new TokenAnswer([named]));

        var children = state.All.Where(token => token.RevokedAt is null).ToLookup(token => token.Parent);
        List<AccessToken> family = [named];
        for (var i = 0; i < family.Count; i++)
            family.AddRange(children[family[i].Id]);
        ImmutableArray<AccessToken> revoked = [.. family.Select(token => token with { RevokedAt = now })];
        return new TokenDecision(new TokenAnswer(revoked), new TokenEntry(revoked, []));
    }

    private static TokenDecision AddToken(
        TokenState state,
        AccessToken token,
        ImmutableArray<AccessToken> displaced,
        DateTimeOffset now
    )
    {
        if (state.Find(token.Id) is not null)
            return Conflict($"A token with the id {token.Id} already exists. Try again.");
        var purged = state.All.Where(old => CanPurge(old, now, isFull: state.Count >= MaxTokens));
        var forgotten = purged.Select(old => old.Id).ToImmutableArray();
        if (state.Count - forgotten.Length >= MaxTokens)
            return Conflict(
                $"The cluster has reached its limit of {MaxTokens} tokens and sessions. Revoke unused ones."
            );
        var revoked = displaced.Select(old => old with { RevokedAt = now });
        return new TokenDecision(new TokenAnswer([token]), new TokenEntry([token, .. revoked], forgotten));
    }

    // A locally created admin token (one without a Maker) is never purged, because a copy of its token file would then
    // register it again.
    private static bool CanPurge(AccessToken token, DateTimeOffset now, bool isFull) =>
        token.Maker.Length > 0
        && !token.IsValidAt(now)
        && (isFull || now - (token.RevokedAt ?? token.ExpiresAt) > RetentionAfterInvalidation);

    private static bool IsNameTaken(TokenState state, string name, DateTimeOffset now) =>
        state.All.Any(token =>
            token.Id == name || (token.Use == TokenUse.Api && token.Holder.Name == name && token.IsValidAt(now))
        );

    private static IEnumerable<AccessToken> GetValidTokens(TokenState state, Caller by, DateTimeOffset now) =>
        state.All.Where(token => token.Holder.Subject == by.Subject && token.IsValidAt(now));

    // The caller's own token or, for a browser session, the token that it signed in with.
    private static AccessToken? FindParentToken(TokenState state, Caller by) =>
        state.Find(by.TokenId) is { Use: TokenUse.Web } session ? state.Find(session.Parent) : state.Find(by.TokenId);

    private static TokenDecision Denied(string why) => CreateRejection(TokenFault.Denied, why);

    private static TokenDecision Conflict(string why) => CreateRejection(TokenFault.Conflict, why);

    private static TokenDecision CreateRejection(TokenFault fault, string why) =>
        new(new TokenAnswer([]) { Fault = fault, Refusal = why });
}
