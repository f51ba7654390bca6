namespace Dcron.Actors.Settings;

/// <summary>How to handle commands that outlived their node's process.</summary>
public enum OrphanPolicy
{
    /// <summary>Send SIGTERM, and then SIGKILL to the remaining processes.</summary>
    Kill = 0,

    /// <summary>Let the command finish.</summary>
    Wait = 1,

    /// <summary>Adopt the command from its shim, with its exit code and output. Commands without a shim are
    /// killed.</summary>
    Adopt = 2,
}
