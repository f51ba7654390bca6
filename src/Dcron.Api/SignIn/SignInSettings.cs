using System.Security.Cryptography.X509Certificates;

namespace Dcron.Api.SignIn;

/// <summary>Settings of the authentication methods besides API tokens. Each is null if it is not configured.</summary>
/// <param name="Issuer">The OpenID Connect provider, for both users and machine clients.</param>
public sealed record SignInSettings(
    Uri? Issuer,
    OidcSettings? UserOidc,
    JwtSettings? MachineJwt,
    ClientCertificateSettings? ClientCertificates
);

/// <summary><c>dcron.auth.oidc</c>.</summary>
/// <param name="ProviderName">The provider's name on the sign-in page.</param>
/// <param name="ClientSecret">Empty for a public client.</param>
public sealed record OidcSettings(
    string ProviderName,
    string ClientId,
    string ClientSecret,
    ImmutableArray<string> Scopes,
    string NameClaim,
    string RoleClaim,
    RoleMap RoleMap
);

/// <summary><c>dcron.auth.oidc.machines</c>.</summary>
public sealed record JwtSettings(string Audience, TimeSpan MaxLifetime, string RoleClaim, RoleMap RoleMap);

/// <summary><c>dcron.auth.certificates</c>.</summary>
/// <param name="CaCertificates">Root and intermediate CA certificates.</param>
/// <param name="RevokedSerialNumbers">Serial numbers, normalized by <see cref="NormalizeSerial"/>.</param>
public sealed record ClientCertificateSettings(
    ImmutableArray<X509Certificate2> CaCertificates,
    ImmutableHashSet<string> RevokedSerialNumbers,
    RoleMap RoleMap
)
{
    /// <summary>Normalizes the formats in which OpenSSL and browsers show serial numbers.</summary>
    public static string NormalizeSerial(string text) =>
        string.Concat(text.Where(c => c is not (':' or ' '))).TrimStart('0').ToUpperInvariant();
}
