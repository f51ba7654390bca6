using System.Collections.Immutable;
using System.Security.Cryptography.X509Certificates;

namespace Dcron.Api.SignIn;

/// <summary>The ways to say who one is besides an API token. Each is null where it is not set up.</summary>
/// <param name="Issuer">The provider of OpenID Connect, for people and machines.</param>
public sealed record SignInSettings(Uri? Issuer, OidcSettings? People, JwtSettings? Machines, ClientCertificateSettings? Certificates);

/// <summary><c>dcron.auth.oidc</c>.</summary>
/// <param name="Title">What the sign-in page calls the provider.</param>
/// <param name="ClientSecret">Empty: the client is a public one.</param>
public sealed record OidcSettings(
    string Title, string ClientId, string ClientSecret, ImmutableArray<string> Scopes, string NameClaim, string RoleClaim, RoleMap Roles);

/// <summary><c>dcron.auth.oidc.machines</c>.</summary>
public sealed record JwtSettings(string Audience, TimeSpan MaxLifetime, string RoleClaim, RoleMap Roles);

/// <summary><c>dcron.auth.certificates</c>.</summary>
/// <param name="Authorities">Roots, and the intermediate ones below them.</param>
/// <param name="Revoked">Serial numbers as <see cref="Serial"/> writes them.</param>
public sealed record ClientCertificateSettings(ImmutableArray<X509Certificate2> Authorities, ImmutableHashSet<string> Revoked, RoleMap Roles)
{
    /// <summary>One spelling for those of openssl and of browsers.</summary>
    public static string Serial(string text) => string.Concat(text.Where(c => c is not (':' or ' '))).TrimStart('0').ToUpperInvariant();
}
