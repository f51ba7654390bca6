using Dcron.Core.Access;
using Dcron.Core.Health;
using Dcron.Core.Trust;

namespace Dcron.Core.Findings;

/// <summary>Finds certificates and API tokens that expire soon.</summary>
public static class Expiries
{
    private const int MaxListedTokens = 10;

    /// <returns>Null if the certificate is not about to expire.</returns>
    public static string? CheckCertificate(string name, X509Certificate2 certificate, DateTimeOffset now) =>
        Describe(name, CertificateChains.ValidFrom(certificate), CertificateChains.ValidUntil(certificate), now);

    /// <summary>Ignores tokens that were meant to last less than a week, and those that not even a monthly job
    /// uses.</summary>
    public static IEnumerable<SchedulerProblem> CheckTokens(IEnumerable<AccessToken> tokens, DateTimeOffset now) =>
        (
            from token in tokens
            where token is { Use: TokenUse.Api, RevokedAt: null } && token.LastUsedAt > now.AddDays(-35)
            where token.ExpiresAt > token.CreatedAt.AddDays(7) && token.ExpiresAt > now.AddDays(-3)
            let cause = Describe($"the token '{token.Holder.Name}'", token.CreatedAt, token.ExpiresAt!.Value, now)
            where cause is not null
            orderby token.ExpiresAt
            let remedy = $"Replace it with 'dcron token create', then run 'dcron token revoke {token.Id}'."
            select new SchedulerProblem(FindingCode.TokenExpiring.Name, cause, remedy)
        ).Take(MaxListedTokens);

    // Automatic renewals begin with at least a third of the lifetime left, so a quarter means that they fail.
    private static string? Describe(string name, DateTimeOffset start, DateTimeOffset end, DateTimeOffset now) =>
        end - now < (end - start) / 4 && end < now.AddDays(30)
            ? $"{name} {(end > now ? "expires" : "expired")} at {Instants.Format(end)}"
            : null;
}
