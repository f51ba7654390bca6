using System.Net.Http.Headers;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Dcron.Contracts.Client;

/// <summary>One address of a cluster, and the credentials for it.</summary>
/// <param name="Address">With name and password where a proxy before the node asks for them.</param>
/// <param name="Token">For the node, or a proxy before it; null: none.</param>
/// <param name="Trust">Null: the certificate authorities of the machine alone.</param>
public sealed record ApiEndpoint(Uri Address, string? Token = null, IServerTrust? Trust = null)
{
    /// <summary>Without the password, which no message may show.</summary>
    internal string Shown => Address.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped).TrimEnd('/');

    internal AuthenticationHeaderValue? Authorization =>
        Token is not null ? new AuthenticationHeaderValue("Bearer", Token)
        : Address.UserInfo.Length == 0 ? null
        : new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(Uri.UnescapeDataString(Address.UserInfo))));

    /// <summary>The address without credentials.</summary>
    public override string ToString() => Shown;
}

/// <summary>Validates a server's certificate before anything is sent to it.</summary>
public interface IServerTrust
{
    /// <summary>Why the last certificate was rejected, and what to do; null: it was accepted.</summary>
    string? Refusal { get; }

    bool Accepts(X509Certificate? shown, X509Chain? chain, SslPolicyErrors errors);
}
