namespace Dcron.Core.Primitives;

/// <summary>The node cannot start because of its environment or configuration. The message is for the
/// operator.</summary>
public sealed class StartException(NodeExitCode code, string message, Exception? inner = null)
    : Exception(message, inner)
{
    public NodeExitCode ExitCode { get; } = code;
}
