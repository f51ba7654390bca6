using System.Formats.Asn1;
using Dcron.Core.Nodes;

namespace Dcron.Core.Trust;

/// <summary>
/// The identity in a node certificate, stored as the subject alternative name
/// <c>dcron://CLUSTER/NAME?roles=scheduler,api</c>.
/// </summary>
/// <param name="Cluster">The cluster's ID, in lower-case letters and digits. It survives CA rotations.</param>
/// <param name="Roles">The roles that the node is allowed to have.</param>
public sealed record NodeIdentity(string Cluster, string Name, ImmutableArray<string> Roles)
{
    /// <summary>The cluster ID of nodes that get their roles from <c>dcron.trust.nodes</c>.</summary>
    public const string ExternalClusterId = "own";

    private const string UriPrefix = "dcron://";
    private const string RolesSeparator = "?roles=";
    private const string SubjectAltNameOid = "2.5.29.17";

    private static readonly Asn1Tag UriTag = new(TagClass.ContextSpecific, 6);

    /// <summary>Maps a node name to its roles. Null for the built-in CA, whose certificates are never shared.</summary>
    internal Func<string, ImmutableArray<string>>? RoleLookup { get; init; }

    public bool HasRole(string role) => Roles.Contains(role);

    /// <summary>Whether a client may send its token to this node. A certificate from <c>dcrond certify</c> has no
    /// roles unless it is marked as an executor's, and only executors share one.</summary>
    public bool MayServeApi() =>
        HasRole(NodeRoles.Api) || (Cluster == ExternalClusterId && Roles.IsEmpty && GetSharedNamePrefix() is null);

    /// <summary>The node name prefix of a shared certificate, such as one named <c>worker-*</c>. Null if it belongs to
    /// a single node.</summary>
    public string? GetSharedNamePrefix() => Name.EndsWith("-*", StringComparison.Ordinal) ? Name[..^1] : null;

    /// <summary>Whether a linked executor may use this node name. A shared certificate matches names by prefix, but
    /// only if both the certificate and the named node have just the executor role.</summary>
    public bool AllowsNodeName(string node)
    {
        if (node == Name)
            return true;
        if (Roles is not [NodeRoles.Executor] || GetSharedNamePrefix() is not { } prefix)
            return false;
        return node.StartsWith(prefix, StringComparison.Ordinal) && RoleLookup?.Invoke(node) is [NodeRoles.Executor];
    }

    /// <summary>Reads the identity without validating the signature. Null if it is not a node certificate.</summary>
    public static NodeIdentity? FromCertificate(X509Certificate2 certificate)
    {
        if (certificate.Extensions[SubjectAltNameOid] is not { } extension)
            return null;
        try
        {
            // .NET lists a certificate's host names and addresses, but not its URIs.
            var names = new AsnReader(extension.RawData, AsnEncodingRules.DER).ReadSequence();
            while (names.HasData)
            {
                if (names.PeekTag() != UriTag)
                    names.ReadEncodedValue();
                else if (Parse(names.ReadCharacterString(UniversalTagNumber.IA5String, UriTag)) is { } identity)
                    return identity;
            }

            return null;
        }
        catch (AsnContentException)
        {
            return null;
        }
    }

    public bool Equals(NodeIdentity? other) => other is not null && ToString() == other.ToString();

    public override int GetHashCode() => HashCode.Combine(Cluster, Name);

    public override string ToString() =>
        $"{UriPrefix}{Cluster}/{Name}{RolesSeparator}{string.Join(',', Roles.Order(StringComparer.Ordinal))}";

    private static NodeIdentity? Parse(string uri) =>
        uri.StartsWith(UriPrefix, StringComparison.Ordinal)
        && uri[UriPrefix.Length..].Split(["/", RolesSeparator], StringSplitOptions.None)
            is [var id, var name, var roles]
            ? new NodeIdentity(id, name, [.. roles.Split(',', StringSplitOptions.RemoveEmptyEntries)])
            : null;
}
