namespace Dcron.Actors.Protocol;

/// <summary>
/// Sent periodically by every node to the trust actor. Answered by the <see cref="ClusterTrust"/> as soon as a newer
/// version exists. Of a long list, a member gets the <see cref="TrustChange"/> since its version, or the first page.
/// </summary>
/// <param name="Certificate">The certificate and its intermediates, as PEM.</param>
/// <param name="Version">Version of the trust data in the node's file.</param>
/// <param name="Trusts">Name of the newest CA that the node trusts.</param>
public sealed record TrustReport(
    string Node,
    string Certificate,
    long Version,
    string Trusts,
    string Remoting,
    string Https
)
{
    /// <summary>If set, asks only for that page of the list. A member may lack the role for a command.</summary>
    public string AfterKey { get; init; } = "";
}

/// <summary>The answer to every <see cref="TrustCommand"/>.</summary>
/// <param name="Refusal">Why the command was rejected. Null on success.</param>
/// <param name="Behind">Nodes that have not confirmed the latest version.</param>
public sealed record TrustAnswer(TrustState Book, string? Refusal, ImmutableArray<string> Behind)
{
    /// <summary>Whether the answer leaves out the executors and invitations that the command is not about.</summary>
    public bool IsExcerpt { get; init; }

    /// <summary>Empty unless more nodes follow. See <see cref="TrustPages"/>.</summary>
    public string ContinuesAfterKey { get; init; } = "";
}
