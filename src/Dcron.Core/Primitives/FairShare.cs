namespace Dcron.Core.Primitives;

/// <summary>Divides a quota among teams without knowing how many there are.</summary>
public static class FairShare
{
    /// <summary>
    /// A team may use as much as remains free, so one team gets at most half, and a team that has nothing gets what is
    /// left.
    /// </summary>
    public static bool Admits(int own, int used, int limit) => own < limit - used;
}
