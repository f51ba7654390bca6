namespace Dcron.Core.Primitives;

/// <summary>Divides a quota among teams without knowing how many there are.</summary>
public static class FairShare
{
    /// <summary>A team may use more only while its usage is below the free remainder. One team thus gets at most half,
    /// and a team that uses nothing is admitted while any quota is left.</summary>
    public static bool AllowsOneMore(int own, int used, int limit) => own < limit - used;
}
