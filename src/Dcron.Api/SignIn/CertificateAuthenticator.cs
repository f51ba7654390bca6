using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Dcron.Api.Authentication;
using Dcron.Core.Trust;

namespace Dcron.Api.SignIn;

/// <summary>Authenticates a user by a client certificate from the CA that is configured for users.</summary>
internal sealed class CertificateAuthenticator(
    ClientCertificateSettings settings,
    NodeOrigin nodeOrigin,
    TimeProvider clock
) : IAuthenticator
{
    private static readonly Dictionary<string, string> SubjectAttributeNamesByOid = new()
    {
        ["2.5.4.3"] = "CN",
        ["2.5.4.10"] = "O",
        ["2.5.4.11"] = "OU",
    };

    /// <summary>The handshake accepts any client certificate, or none. Each request validates it, so that the error
    /// response can give the reason.</summary>
    public static void RequestClientCertificate(SslServerAuthenticationOptions handshake)
    {
        handshake.ClientCertificateRequired = true;
        handshake.CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
#pragma warning disable MA0039 // See the summary.
        handshake.RemoteCertificateValidationCallback = (_, _, _, _) => true;
#pragma warning restore MA0039
    }

    public ValueTask<AuthenticationResult?> AuthenticateAsync(HttpContext http) =>
        new(
            http.Connection.ClientCertificate is { } shown && !nodeOrigin.IsCrossOrigin(http.Request)
                ? Authenticate(shown)
                : null
        );

    private AuthenticationResult Authenticate(X509Certificate2 certificate)
    {
        var name = CertificateChains.GetSubjectName(certificate);
        if (GetValidationError(certificate) is { } problem)
            return AuthenticationResult.Failure(
                $"The client '{name}' could not be authenticated: {problem}. Use another certificate or an API token."
            );
        var groups = certificate
            .SubjectName.EnumerateRelativeDistinguishedNames()
            .Where(part =>
                !part.HasMultipleElements && SubjectAttributeNamesByOid.ContainsKey(part.GetSingleElementType().Value!)
            )
            .Select(part =>
                $"{SubjectAttributeNamesByOid[part.GetSingleElementType().Value!]}={part.GetSingleElementValue()}"
            )
            .ToList();
        if (settings.RoleMap.FindGrants(groups) is not [var grant, ..])
            return AuthenticationResult.Failure(
                settings.RoleMap.ExplainNoRole(name, "the certificate's subject", groups)
            );
        var caller = grant.ToCaller(CallerKind.Certificate, name, certificate.Subject);
        return AuthenticationResult.Success(caller with { ExpiresAt = CertificateChains.ValidUntil(certificate) });
    }

    private string? GetValidationError(X509Certificate2 certificate)
    {
        var roots = settings.CaCertificates.Where(CertificateChains.IsRoot);
        if (CertificateChains.Validate(certificate, roots, settings.CaCertificates, clock.GetUtcNow()) is { } problem)
            return problem;
        if (settings.RevokedSerialNumbers.Contains(ClientCertificateSettings.NormalizeSerial(certificate.SerialNumber)))
            return "its certificate is revoked";
        var uses = certificate.Extensions.OfType<X509EnhancedKeyUsageExtension>().FirstOrDefault()?.EnhancedKeyUsages;
        // Node certificates have both usages, so they are rejected even if users share their CA.
        return
            uses?[CertificateChains.ClientAuthOid.Value!] is null
            || uses[CertificateChains.ServerAuthOid.Value!] is not null
            ? "a user certificate must have the extended key usage clientAuth but not serverAuth, which is reserved for nodes"
            : null;
    }
}
