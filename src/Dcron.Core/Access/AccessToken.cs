using Dcron.Core.Identity;

namespace Dcron.Core.Access;

/// <summary>What a token was made for. The numbers are a wire contract.</summary>
public enum TokenUse
{
    /// <summary>For programs; it has a name of its own.</summary>
    Api = 1,

    /// <summary>The session of a browser.</summary>
    Web = 2,

    /// <summary>The session of a command line.</summary>
    Cli = 3,
}

/// <summary>A token as the cluster keeps it: all but its secret.</summary>
/// <param name="Hash">Of the secret.</param>
/// <param name="Holder">Whoever shows it is this caller.</param>
/// <param name="Maker">The name of who asked for it; empty: it was made on a node's machine.</param>
/// <param name="ExpiresAt">Null: never.</param>
public sealed record AccessToken(string Id, TokenUse Use, string Hash, Caller Holder, string Maker, DateTimeOffset CreatedAt, DateTimeOffset? ExpiresAt)
{
    /// <summary>The token with which it is revoked; null: it stands alone.</summary>
    public string? Parent { get; init; }

    public DateTimeOffset? LastUsedAt { get; init; }

    public DateTimeOffset? RevokedAt { get; init; }

    public Caller Caller => Holder with { TokenId = Id, ExpiresAt = ExpiresAt };

    public bool CountsAt(DateTimeOffset now) => RevokedAt is null && !(ExpiresAt <= now);

    /// <summary>Why it does not count; null: it does.</summary>
    public string? WhyNot(DateTimeOffset now)
    {
        if (CountsAt(now)) return null;
        var end = RevokedAt is { } revoked
            ? $"was revoked at {Instants.Text(revoked)}"
            : $"expired at {Instants.Text(ExpiresAt!.Value)}; this node's time is {Instants.Text(now)}";
        return Use == TokenUse.Api
            ? $"The token '{Holder.Name}' {end}. Create a new one: dcron token create NAME --role {Holder.Role.Word()}"
            : $"The session of '{Holder.Name}' {end}. Sign in again.";
    }
}
