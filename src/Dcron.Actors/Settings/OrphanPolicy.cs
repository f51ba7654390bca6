namespace Dcron.Actors.Settings;

/// <summary>What becomes of work that outlived its node's process.</summary>
public enum OrphanPolicy
{
    /// <summary>End it: SIGTERM, and SIGKILL to all that is left.</summary>
    Kill = 0,

    /// <summary>Let it end by itself.</summary>
    Wait = 1,

    /// <summary>Take it over from its shim, with its exit code and output. What no shim holds is ended, as with <see cref="Kill"/>.</summary>
    Adopt = 2,
}
