using System.Collections.Immutable;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Core.Nodes;
using Dcron.Core.Trust;

namespace Dcron.Cli.Api;

/// <summary>Validates a server before a token is sent to it. Trusts API nodes of the CA that the token identifies, and
/// servers certified by a system CA or the CA file.</summary>
internal sealed class ServerTrust : IServerTrust
{
    private const string CaFileVariable = "DCRON_CA_FILE";

    private readonly string? caFingerprint;
    private readonly ImmutableArray<X509Certificate2> trustedCaCertificates;
    private readonly TimeProvider clock;

    /// <exception cref="Failure">The token is malformed or would be sent in plain text, or the CA file is
    /// unusable.</exception>
    public ServerTrust(Uri endpoint, string? token, Terminal terminal)
    {
        caFingerprint = ReadFingerprint(token);
        clock = terminal.Clock;
        var isPlain = endpoint.Scheme == Uri.UriSchemeHttp;
        if (isPlain && caFingerprint is not null && !endpoint.IsLoopback)
            throw Failure.CreateUsageError(
                $"The token belongs to an HTTPS cluster and will not be sent over plain HTTP. Use https://{endpoint.Authority}."
            );
        trustedCaCertificates =
            !isPlain && terminal.GetEnvironmentVariable(CaFileVariable) is { Length: > 0 } file
                ? LoadCaCertificates(file, terminal)
                : [];
    }

    /// <summary>Accept only API nodes of the token's cluster, even if this machine trusts other CAs.</summary>
    public bool TrustsOnlyClusterNodes { get; init; }

    /// <summary>Why the last server was rejected, with a remedy. Null if it was accepted.</summary>
    public string? Refusal { get; private set; }

    public static bool IsDcronToken(string? token) => token?.StartsWith(Token.Prefix, StringComparison.Ordinal) == true;

    /// <summary>The CA fingerprint in a token. Null if it has none or is not a Dcron token.</summary>
    /// <exception cref="Failure">The token is malformed or is not an API token.</exception>
    public static string? ReadFingerprint(string? text)
    {
        if (text?.Any(c => c is < ' ' or > '~') == true)
            throw Failure.CreateUsageError("The token contains a control or non-ASCII character. Copy it again.");
        if (!IsDcronToken(text))
            return null;
        if (!Token.TryParse(text, out var token, out var problem))
            throw Failure.CreateUsageError(problem);
        return token.Kind != Token.JoinKind
            ? token.Fingerprint
            : throw Failure.CreateUsageError(
                "This is an invitation token for 'dcrond join'. Use an API token from 'dcrond init' or 'dcron token create'."
            );
    }

    public bool Accepts(X509Certificate? shown, X509Chain? chain, SslPolicyErrors errors)
    {
        var refusal = shown is X509Certificate2 certificate
            ? GetRejectionReason(certificate, chain?.ChainPolicy.ExtraStore ?? [], errors)
            : "it presented no certificate";
        Refusal = refusal;
        return refusal is null;
    }

    private string? GetRejectionReason(
        X509Certificate2 certificate,
        X509Certificate2Collection sent,
        SslPolicyErrors errors
    )
    {
        var now = clock.GetUtcNow();
        var node = NodeIdentity.FromCertificate(certificate);
        // Any API node of the token's cluster is trusted, regardless of its host name.
        if (node is not null && caFingerprint is not null)
            return CertificateChains.ValidateByFingerprint(certificate, caFingerprint, [NodeRoles.Api], now);
        if (TrustsOnlyClusterNodes)
            return "it is not a node of the token's cluster";
        if (node?.MayServeApi() == false)
            return "the node does not have the api role";
        if (errors == SslPolicyErrors.None)
            return null;
        if (node is { Cluster: not NodeIdentity.ExternalClusterId } && trustedCaCertificates.IsEmpty)
            return "verifying a node requires a token from its cluster. Set DCRON_TOKEN to a token from 'dcrond init' or 'dcron token create'";
        if (errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch))
            return $"its certificate was issued for a different host name ({CertificateChains.GetSubjectName(certificate)})";
        var roots = trustedCaCertificates.Where(CertificateChains.IsRoot);
        if (!trustedCaCertificates.IsEmpty)
            return CertificateChains.Validate(certificate, roots, trustedCaCertificates.Concat(sent), now);
        return CertificateChains.CheckValidityPeriod(certificate, now)
            ?? $"this machine does not trust its certificate authority ({CertificateChains.GetIssuerName(certificate)}). Set {CaFileVariable} to the CA certificate file";
    }

    private static ImmutableArray<X509Certificate2> LoadCaCertificates(string file, Terminal terminal)
    {
        try
        {
            return Pem.ReadCertificates(InputFile.ReadText(file, terminal)) is { IsEmpty: false } all
                ? all
                : throw new CryptographicException();
        }
        catch (CryptographicException)
        {
            throw Failure.CreateUsageError($"{file} ({CaFileVariable}) contains no PEM certificates.");
        }
    }
}
