using Dcron.Core.RunReports;
using MudBlazor;

namespace Dcron.Ui.RunReports;

/// <summary>The colour and icon of a due time's outcome. Null means no outcome yet.</summary>
internal static class FateStyles
{
    public static string GetCssClass(Fate? fate) =>
        fate switch
        {
            Fate.Ran => "ok",
            Fate.Marked => "marked",
            Fate.Failed => "bad",
            Fate.NeverRan => "warn",
            Fate.Open => "run",
            _ => "stopped",
        };

    /// <summary>The URL of the page that explains a job's due time.</summary>
    public static string GetDetailsUrl(JobId job, DueFate? due)
    {
        if (due?.Entry.Execution is { } id)
            return $"executions/{id}";
        return due is { Fate: Fate.NeverRan or Fate.LeftOut } ? $"executions/{due.RerunTarget}" : $"jobs/{job}?tab=why";
    }

    public static string GetIcon(Fate? fate) =>
        fate switch
        {
            Fate.Ran => Icons.Material.Rounded.Check,
            Fate.Marked => Icons.Material.Rounded.HowToReg,
            Fate.Failed => Icons.Material.Rounded.Close,
            Fate.NeverRan => Icons.Material.Rounded.Remove,
            Fate.Open => Icons.Material.Rounded.PlayArrow,
            Fate.LeftOut => Icons.Material.Rounded.Pause,
            Fate.Unknown => Icons.Material.Rounded.QuestionMark,
            _ => Icons.Material.Rounded.MoreHoriz,
        };
}
