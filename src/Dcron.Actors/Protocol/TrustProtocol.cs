using System.Collections.Immutable;
using Dcron.Core.Trust;

namespace Dcron.Actors.Protocol;

/// <summary>Every node to the keeper, again and again. It is answered by the <see cref="ClusterTrust"/> as soon as there is a later one.</summary>
/// <param name="Certificate">As PEM, with the intermediate ones.</param>
/// <param name="Version">Of the trust that it has in its file.</param>
/// <param name="Trusts">The name of the newest authority that it believes.</param>
public sealed record TrustReport(string Node, string Certificate, long Version, string Trusts, string Remoting, string Https);

/// <summary>The answer to every <see cref="TrustCommand"/>.</summary>
/// <param name="Refusal">Null: it is done.</param>
/// <param name="Behind">Nodes that have not confirmed the latest version.</param>
public sealed record TrustAnswer(TrustState Book, string? Refusal, ImmutableArray<string> Behind);
