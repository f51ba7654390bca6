namespace Dcron.Core.Rules;

/// <summary>Which attempts of a process that is gone stay open, among those that may have started there.</summary>
public enum Doubt
{
    /// <summary>None: the wait for its node is over.</summary>
    Expired,

    /// <summary>Its commands died with it. An attempt without a reported start stays open if it may run at most once.</summary>
    AwaitsUnconfirmed,

    /// <summary>Its commands outlive it, so all of them may still be running. That goes for every job type, because an edit may have changed it.</summary>
    AwaitsAll,
}
