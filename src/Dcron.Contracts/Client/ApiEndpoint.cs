using System.Net.Http.Headers;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Dcron.Contracts.Client;

/// <summary>One address of a cluster, and the credentials for it.</summary>
/// <param name="Address">May include a user name and password for a reverse proxy.</param>
/// <param name="Token">An optional bearer token for the node or its reverse proxy.</param>
/// <param name="Trust">If null, only the system's certificate authorities are trusted.</param>
public sealed record ApiEndpoint(Uri Address, string? Token = null, IServerTrust? Trust = null)
{
    /// <summary>With this <see cref="ServerName"/>, a node presents its cluster certificate instead of one for browsers.</summary>
    public const string NodeCertificateServerName = "join.dcron";

    /// <summary>The host name to request, if it differs from the address.</summary>
    public string? ServerName { get; init; }

    /// <summary>Receives the <see cref="ApiConnection.ApiNodesHeader"/> of a response.</summary>
    public Action<string>? OnApiNodesAnnounced { get; init; }

    /// <summary>The address without the password, for messages.</summary>
    internal string DisplayAddress =>
        Address.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped).TrimEnd('/');

    internal AuthenticationHeaderValue? Authorization
    {
        get
        {
            if (Token is not null)
                return new AuthenticationHeaderValue("Bearer", Token);
            if (Address.UserInfo.Length == 0)
                return null;
            var credentials = Encoding.UTF8.GetBytes(Uri.UnescapeDataString(Address.UserInfo));
            return new AuthenticationHeaderValue("Basic", Convert.ToBase64String(credentials));
        }
    }

    /// <summary>The address without credentials.</summary>
    public override string ToString() => DisplayAddress;
}

/// <summary>Validates a server's certificate before anything is sent to it.</summary>
public interface IServerTrust
{
    /// <summary>Why the last certificate was rejected, with a remedy. Null if it was accepted.</summary>
    string? Refusal { get; }

    bool Accepts(X509Certificate? shown, X509Chain? chain, SslPolicyErrors errors);
}
