namespace Dcron.Core.Rules;

/// <summary>Which possibly started attempts stay open after their executor process is gone.</summary>
public enum InDoubtPolicy
{
    /// <summary>No attempt stays open, because the wait for the node has timed out.</summary>
    KeepNoneOpen,

    /// <summary>The commands died with the process. Only an attempt without a reported start stays open, and only if
    /// its job must run at most once.</summary>
    KeepUnconfirmedOpen,

    /// <summary>The commands outlive the process, so all may still be running. This applies to every job type, because
    /// an edit may have changed the type.</summary>
    KeepAllOpen,
}
