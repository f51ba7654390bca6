namespace Dcron.Actors.Settings;

/// <summary>What becomes of work that outlived its node's process.</summary>
public enum OrphanPolicy
{
    /// <summary>End it: SIGTERM, and SIGKILL to all that is left.</summary>
    Kill = 0,

    /// <summary>Let it end by itself.</summary>
    Wait = 1,
}
