namespace Dcron.Node.Certificates;

/// <summary>The HTTPS requests that a machine sends to a signing node when it cannot use remoting: before it joins, or
/// after its certificate expires. Fields may only be added, with defaults.</summary>
internal static class JoinProtocol
{
    /// <summary>A client that requests this TLS server name gets the node's cluster certificate, even if browsers get
    /// another.</summary>
    public const string TlsServerName = Contracts.Client.ApiEndpoint.NodeCertificateServerName;

    public const string OfferPath = "/trust/offer";
    public const string JoinPath = "/trust/join";
    public const string RenewPath = "/trust/renew";

    public static readonly JsonSerializerOptions JsonOptions = new(JsonSerializerDefaults.Web)
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        WriteIndented = true,
    };
}

/// <summary>Asks what an invitation grants, without using it up.</summary>
internal sealed record OfferRequest(string Token, string Key);

/// <param name="Clock">The responding node's current time.</param>
/// <param name="LocalKeys">Store settings that are not passed to a joining scheduler node, because they are specific to
/// one machine.</param>
internal sealed record Offer(ImmutableArray<string> Roles, bool RunsEtcd, DateTimeOffset Clock, string[] LocalKeys)
{
    /// <summary>The version of the cluster's managed etcd. Null if there is none or it is unknown.</summary>
    public Version? EtcdVersion { get; init; }
}

/// <param name="Nonce">The value that the joining machine sends to any client that connects to its remoting
/// address.</param>
/// <param name="Signature">The token, signed with the node's key.</param>
internal sealed record JoinRequest(
    string Token,
    TrustedNode Node,
    ImmutableArray<string> Hosts,
    bool Replace,
    string Nonce,
    string Signature
)
{
    /// <summary>
    /// Whether the node will run as a linked executor. It then only connects out, and may be behind NAT.
    /// </summary>
    public bool IsLinked { get; init; }
}

/// <param name="Settings">The new node's settings, as HOCON.</param>
/// <param name="StoreGrant">Null if the node should not run etcd.</param>
internal sealed record JoinAnswer(IssuedCertificate Issued, string Settings, string? StoreGrant);

/// <summary>A replayed request is harmless: it yields a certificate for a key that the attacker does not
/// have.</summary>
internal sealed record RenewRequest(string Key, ImmutableArray<string> Hosts, string Signature)
{
    public static RenewRequest Create(ECDsa key, ImmutableArray<string> hosts) =>
        new(NodeKeys.ExportPublicKey(key), hosts, NodeKeys.Sign(key, GetSignedText(hosts)));

    public bool HasValidSignature() => NodeKeys.VerifySignature(Key, GetSignedText(Hosts), Signature);

    private static string GetSignedText(ImmutableArray<string> hosts) => $"dcron renew {string.Join(' ', hosts)}";
}

/// <param name="Certificate">As PEM.</param>
/// <param name="Authorities">The CAs with their private keys, the current one first. Only for a joining scheduler
/// node.</param>
internal sealed record IssuedCertificate(string Certificate, ClusterTrust Cluster, ImmutableArray<string> Authorities);
