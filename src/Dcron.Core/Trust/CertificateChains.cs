namespace Dcron.Core.Trust;

/// <summary>Validates certificate chains. It downloads nothing and ignores the machine's trust store.</summary>
public static class CertificateChains
{
    public static readonly Oid ServerAuthOid = new("1.3.6.1.5.5.7.3.1");
    public static readonly Oid ClientAuthOid = new("1.3.6.1.5.5.7.3.2");

    private const string DataUriPrefix = "data:application/pkix-cert;base64,";

    /// <summary>Returns why the certificate is not trusted, as a clause, or null if it is trusted.</summary>
    /// <param name="intermediates">Intermediate certificates, which are not trusted by themselves.</param>
    /// <param name="now">Null skips the validity period check.</param>
    public static string? Validate(
        X509Certificate2 certificate,
        IEnumerable<X509Certificate2> roots,
        IEnumerable<X509Certificate2> intermediates,
        DateTimeOffset? now
    )
    {
        using var chain = new X509Chain();
        var policy = chain.ChainPolicy;
        policy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        policy.RevocationMode = X509RevocationMode.NoCheck;
        policy.DisableCertificateDownloads = true;
        policy.VerificationFlags = X509VerificationFlags.IgnoreNotTimeValid;
        policy.VerificationTime = now?.UtcDateTime ?? certificate.NotAfter;
        policy.CustomTrustStore.AddRange(roots.ToArray());
        policy.ExtraStore.AddRange(intermediates.Where(c => !IsRoot(c)).ToArray());
        try
        {
            if (!chain.Build(certificate))
                return $"its certificate was issued by an untrusted CA ({GetIssuerName(certificate)})";
            if (now is not { } at)
                return null;
            var problems = chain.ChainElements.Select(link => CheckValidityPeriod(link.Certificate, at));
            return problems.FirstOrDefault(problem => problem is not null);
        }
        catch (CryptographicException)
        {
            return "its certificate cannot be read";
        }
    }

    /// <summary>Validates a node's certificate and roles for a client that knows only the CA fingerprint from a
    /// token.</summary>
    public static string? ValidateByFingerprint(
        X509Certificate2 certificate,
        string fingerprint,
        IEnumerable<string> roles,
        DateTimeOffset? now
    )
    {
        var carried = GetEmbeddedIssuers(certificate);
        var roots = carried.Where(c => IsRoot(c) && Fingerprints.Compute(c) == fingerprint).ToList();
        if (roots.Count == 0)
            return $"its certificate was issued by {GetIssuerName(certificate)}, but the token belongs to another cluster, whose CA is {fingerprint}";
        if (Validate(certificate, roots, carried, now) is { } problem)
            return problem;
        return roles.Except(NodeIdentity.FromCertificate(certificate)?.Roles ?? []).FirstOrDefault() is { } lacking
            ? $"the node does not have the {lacking} role"
            : null;
    }

    public static bool IsRoot(X509Certificate2 certificate) =>
        certificate.SubjectName.RawData.AsSpan().SequenceEqual(certificate.IssuerName.RawData);

    /// <summary>Sanitized for logging, because it is untrusted input.</summary>
    public static string GetIssuerName(X509Certificate2 certificate) =>
        SanitizeForLog(certificate.GetNameInfo(X509NameType.SimpleName, forIssuer: true));

    /// <summary>The subject's common name, sanitized for logging.</summary>
    public static string GetSubjectName(X509Certificate2 certificate) =>
        SanitizeForLog(certificate.GetNameInfo(X509NameType.SimpleName, forIssuer: false));

    public static DateTimeOffset ValidFrom(X509Certificate2 certificate) =>
        new(certificate.NotBefore.ToUniversalTime());

    public static DateTimeOffset ValidUntil(X509Certificate2 certificate) =>
        new(certificate.NotAfter.ToUniversalTime());

    /// <summary>Why the certificate is expired or not yet valid, as a clause. Null if it is current.</summary>
    public static string? CheckValidityPeriod(X509Certificate2 certificate, DateTimeOffset now)
    {
        var start = ValidFrom(certificate);
        var wrong =
            now > ValidUntil(certificate) ? $"expired at {ValidUntil(certificate):u}"
            : now < start ? $"is not valid before {start:u}"
            : null;
        return wrong is null
            ? null
            : $"the certificate of {GetSubjectName(certificate)} {wrong}; this machine's time is {now:u}";
    }

    // A TLS server does not send its root certificate, and a fingerprint alone cannot verify a signature. So each
    // certificate embeds its issuers in the Authority Information Access extension.
    internal static X509Extension CreateEmbeddedIssuersExtension(IEnumerable<X509Certificate2> issuers) =>
        new X509AuthorityInformationAccessExtension(
            ocspUris: null,
            issuers.Select(c => DataUriPrefix + Convert.ToBase64String(c.RawData))
        );

    private static List<X509Certificate2> GetEmbeddedIssuers(X509Certificate2 certificate)
    {
        try
        {
            return
            [
                .. from extension in certificate.Extensions.OfType<X509AuthorityInformationAccessExtension>()
                from uri in extension.EnumerateCAIssuersUris()
                where uri.StartsWith(DataUriPrefix, StringComparison.Ordinal)
                select X509CertificateLoader.LoadCertificate(Convert.FromBase64String(uri[DataUriPrefix.Length..])),
            ];
        }
        catch (Exception e) when (e is CryptographicException or FormatException)
        {
            return [];
        }
    }

    private static string SanitizeForLog(string text) => text.KeepFirst(100).ReplaceControlCharacters('?');
}
