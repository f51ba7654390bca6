using Dcron.Core.Nodes;
using Dcron.Runners.Platform;

namespace Dcron.Runners.Shell.Shim;

/// <summary>How an executor starts its shim and finds the shims of its earlier processes.</summary>
/// <param name="SocketFolder">An absolute path, or null if the node has no data directory.</param>
public sealed record ShimOptions(
    ImmutableArray<string> ShimCommandLine,
    string NodeName,
    Incarnation OwnerIncarnation,
    string? SocketFolder,
    bool IsAdoptionEnabled
)
{
    /// <summary>How long a shim may take to start, or to answer a later node process that attaches.</summary>
    public TimeSpan AttachTimeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>Whether the shim starts with the first command, instead of when the executor starts.</summary>
    public bool StartsOnDemand { get; init; }

    /// <summary>Optional location for the socket while <see cref="SocketFolder"/> is not writable.</summary>
    public FallbackFolder? FallbackSocketFolder { get; init; }
}
