using Dcron.Core.Identity;

namespace Dcron.Core.Access;

/// <summary>The purpose of a token. The numeric values are part of the wire format.</summary>
public enum TokenUse
{
    /// <summary>A named token for programs.</summary>
    Api = 1,

    /// <summary>A browser session.</summary>
    Web = 2,

    /// <summary>A CLI session.</summary>
    Cli = 3,
}

/// <summary>A token as the cluster stores it, without its secret.</summary>
/// <param name="Hash">The hash of the secret.</param>
/// <param name="Holder">The identity that the token authenticates.</param>
/// <param name="Maker">The creator's name. Empty if the token was created locally on a node.</param>
/// <param name="ExpiresAt">Null if the token never expires.</param>
public sealed record AccessToken(
    string Id,
    TokenUse Use,
    string Hash,
    Caller Holder,
    string Maker,
    DateTimeOffset CreatedAt,
    DateTimeOffset? ExpiresAt
)
{
    /// <summary>The ID of the token whose revocation also revokes this one, or null if there is none.</summary>
    public string? Parent { get; init; }

    public DateTimeOffset? LastUsedAt { get; init; }

    public DateTimeOffset? RevokedAt { get; init; }

    public Caller Caller => Holder with { TokenId = Id, ExpiresAt = ExpiresAt };

    public bool IsValidAt(DateTimeOffset now) => RevokedAt is null && !(ExpiresAt <= now);

    /// <summary>The error message for a revoked or expired token. Null if the token is valid.</summary>
    public string? GetInvalidReason(DateTimeOffset now)
    {
        if (IsValidAt(now))
            return null;
        var end = RevokedAt is { } revoked
            ? $"was revoked at {Instants.Format(revoked)}"
            : $"expired at {Instants.Format(ExpiresAt!.Value)}; this node's time is {Instants.Format(now)}";
        return Use == TokenUse.Api
            ? $"The token '{Holder.Name}' {end}. Create a new one: dcron token create NAME --role {Holder.Role.ToName()}"
            : $"The session of '{Holder.Name}' {end}. Sign in again.";
    }
}
