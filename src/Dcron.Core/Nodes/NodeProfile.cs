namespace Dcron.Core.Nodes;

/// <summary>
/// A node's tags and agreed settings after a reload. They replace those in its roles or its link registration, which
/// cannot change.
/// </summary>
/// <param name="Revision">Grows with each change within one incarnation.</param>
/// <param name="Settings">As <see cref="NodeRoles.DecodeSettings"/> returns them.</param>
public sealed record NodeProfile(
    long Revision,
    ImmutableSortedDictionary<string, string> Tags,
    ImmutableSortedDictionary<string, string> Settings
)
{
    /// <summary>Why the last reload failed, or which settings still need a restart. Null if everything is in
    /// effect.</summary>
    public string? ReloadProblem { get; init; }

    /// <summary>What other users of the node's machine can read or run, formatted by <see cref="NodeProblems.Join"/>.
    /// Null if nothing is exposed.</summary>
    public string? Exposure { get; init; }

    /// <summary>The node's certificates that expire soon, in the same format. Null if there are none.</summary>
    public string? CertificateProblem { get; init; }
}
