using System.Collections.Immutable;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Contracts.Client;
using Dcron.Core.Nodes;
using Dcron.Core.Trust;

namespace Dcron.Cli.Api;

/// <summary>Validates a server before a token is sent to it. Trusts API nodes of the CA that the token identifies, and servers certified by a system CA or the CA file.</summary>
internal sealed class ServerTrust : IServerTrust
{
    private const string FileVariable = "DCRON_CA_FILE";

    private readonly string? fingerprint;
    private readonly ImmutableArray<X509Certificate2> authorities;
    private readonly TimeProvider clock;

    /// <exception cref="Failure">The token is malformed or would be sent in plain text, or the CA file is unusable.</exception>
    public ServerTrust(Uri endpoint, string? token, Terminal terminal)
    {
        (fingerprint, clock) = (FingerprintIn(token), terminal.Clock);
        var isPlain = endpoint.Scheme == Uri.UriSchemeHttp;
        if (isPlain && fingerprint is not null && !endpoint.IsLoopback)
            throw Failure.WrongCall($"The token belongs to an HTTPS cluster and will not be sent over plain HTTP. Use https://{endpoint.Authority}.");
        authorities = !isPlain && terminal.Variable(FileVariable) is { Length: > 0 } file ? AuthoritiesIn(file, terminal) : [];
    }

    /// <summary>Accept only API nodes of the token's cluster, even if this machine trusts other CAs.</summary>
    public bool NodesOnly { get; init; }

    /// <summary>Why the last server was rejected, with a remedy. Null if it was accepted.</summary>
    public string? Refusal { get; private set; }

    public static bool IsOfDcron(string? token) => token?.StartsWith(Token.Prefix, StringComparison.Ordinal) == true;

    /// <summary>The CA fingerprint in a token. Null if it has none or is not a Dcron token.</summary>
    /// <exception cref="Failure">The token is malformed or is not an API token.</exception>
    public static string? FingerprintIn(string? text)
    {
        if (text?.Any(c => c is < ' ' or > '~') == true) throw Failure.WrongCall("The token contains a control or non-ASCII character. Copy it again.");
        if (!IsOfDcron(text)) return null;
        if (!Token.TryParse(text, out var token, out var problem)) throw Failure.WrongCall(problem);
        return token.Kind != Token.Join
            ? token.Fingerprint
            : throw Failure.WrongCall("This is an invitation token for 'dcrond join'. Use an API token from 'dcrond init' or 'dcron token create'.");
    }

    public bool Accepts(X509Certificate? shown, X509Chain? chain, SslPolicyErrors errors)
    {
        var refusal = shown is X509Certificate2 certificate
            ? WhyNot(certificate, chain?.ChainPolicy.ExtraStore ?? [], errors)
            : "it presented no certificate";
        Refusal = refusal;
        return refusal is null;
    }

    private string? WhyNot(X509Certificate2 certificate, X509Certificate2Collection sent, SslPolicyErrors errors)
    {
        var (now, isNode) = (clock.GetUtcNow(), NodeIdentity.Of(certificate) is not null);
        // Any API node of the token's cluster is trusted, regardless of its host name.
        if (isNode && fingerprint is not null) return Chains.Problem(certificate, fingerprint, [NodeRoles.Api], now);
        if (NodesOnly) return "it is not a node of the token's cluster";
        if (NodeIdentity.Of(certificate)?.Has(NodeRoles.Api) == false) return "the node does not have the api role";
        if (errors == SslPolicyErrors.None) return null;
        if (isNode && authorities.IsEmpty)
            return "verifying a node requires a token from its cluster. Set DCRON_TOKEN to a token from 'dcrond init' or 'dcron token create'";
        if (errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch))
            return $"its certificate was issued for a different host name ({Chains.NameOf(certificate)})";
        if (!authorities.IsEmpty) return Chains.Problem(certificate, authorities.Where(Chains.IsRoot), authorities.Concat(sent), now);
        return Chains.OutOfDate(certificate, now)
            ?? $"this machine does not trust its certificate authority ({Chains.IssuerOf(certificate)}). Set {FileVariable} to the CA certificate file";
    }

    private static ImmutableArray<X509Certificate2> AuthoritiesIn(string file, Terminal terminal)
    {
        try
        {
            return Pem.Certificates(InputFile.ReadText(file, terminal)) is { IsEmpty: false } all ? all : throw new CryptographicException();
        }
        catch (CryptographicException)
        {
            throw Failure.WrongCall($"{file} ({FileVariable}) contains no PEM certificates.");
        }
    }
}
