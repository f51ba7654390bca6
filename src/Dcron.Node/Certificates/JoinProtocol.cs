using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text.Json;
using Dcron.Core.Trust;

namespace Dcron.Node.Certificates;

/// <summary>What a machine that cannot use remoting yet, or no longer, says to a node that signs: JSON by POST. Fields are only added, with defaults.</summary>
internal static class JoinProtocol
{
    /// <summary>Who asks for this name is shown the node's certificate of the cluster, also where browsers get another.</summary>
    public const string ServerName = "join.dcron";

    public const string Offer = "/trust/offer";
    public const string Join = "/trust/join";
    public const string Renew = "/trust/renew";

    public static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        WriteIndented = true,
    };
}

/// <summary>Asks what an invitation is for, and spends nothing.</summary>
internal sealed record OfferRequest(string Token, string Key);

/// <param name="Clock">Of the node that answers.</param>
/// <param name="LocalKeys">Settings of the store that a scheduler node does not get, since they hold for that machine alone.</param>
internal sealed record Offer(ImmutableArray<string> Roles, bool RunsEtcd, DateTimeOffset Clock, string[] LocalKeys)
{
    /// <summary>Of the etcd that the cluster runs; null: none, or not known.</summary>
    public Version? EtcdVersion { get; init; }
}

/// <param name="Nonce">What the machine says meanwhile to whoever connects to its remoting address.</param>
/// <param name="Signature">Of the token, by the node's key.</param>
internal sealed record JoinRequest(string Token, TrustedNode Node, ImmutableArray<string> Hosts, bool Replace, string Nonce, string Signature);

/// <param name="Settings">As HOCON.</param>
/// <param name="StoreGrant">Null: the node is to run no etcd.</param>
internal sealed record JoinAnswer(Issued Issued, string Settings, string? StoreGrant);

/// <summary>Whoever plays it again gets a certificate of a key that they do not have.</summary>
internal sealed record RenewRequest(string Key, ImmutableArray<string> Hosts, string Signature)
{
    public static RenewRequest Of(ECDsa key, ImmutableArray<string> hosts) => new(NodeKeys.Of(key), hosts, NodeKeys.Sign(key, Signed(hosts)));

    public bool IsSigned() => NodeKeys.HasSigned(Key, Signed(Hosts), Signature);

    private static string Signed(ImmutableArray<string> hosts) => $"dcron renew {string.Join(' ', hosts)}";
}

/// <param name="Certificate">As PEM.</param>
/// <param name="Authorities">With their keys, the present one first; only for a scheduler node that joins.</param>
internal sealed record Issued(string Certificate, ClusterTrust Cluster, ImmutableArray<string> Authorities);
