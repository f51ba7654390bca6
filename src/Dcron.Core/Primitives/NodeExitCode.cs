namespace Dcron.Core.Primitives;

/// <summary>Process exit codes, from sysexits.h where one fits. Scripts and service managers depend on the numbers, so
/// they must not change.</summary>
public enum NodeExitCode
{
    /// <summary>Graceful shutdown on request.</summary>
    Ok = 0,

    /// <summary>The command line is invalid. Restarting does not help.</summary>
    UsageError = 64,

    /// <summary>For <c>join</c>, the cluster does not respond, and a later retry may succeed. For <c>service</c>, the
    /// service is not running.</summary>
    Unreachable = 69,

    /// <summary>An internal or unrecognized error.</summary>
    InternalError = 70,

    /// <summary>The data directory or a database cannot be opened.</summary>
    StoreUnavailable = 73,

    /// <summary>A port is in use, or an address does not belong to this machine.</summary>
    PortUnavailable = 75,

    /// <summary>The node was downed, or was on the minority side of a split. Restart it.</summary>
    Downed = 76,

    /// <summary>For <c>join</c>, the cluster rejects this machine or does not match the token. For <c>service</c>,
    /// access is denied.</summary>
    Refused = 77,

    /// <summary>The configuration is invalid. Restarting does not help.</summary>
    ConfigurationError = 78,

    /// <summary>A second interrupt ended the process immediately, without a handover.</summary>
    Interrupted = 130,
}
