using Dcron.Core.Findings;

namespace Dcron.Ui.Parts;

internal static class FindingStyles
{
    /// <summary>The class is defined in <c>ui.css</c>.</summary>
    public static string GetCssClass(Severity severity) =>
        severity switch
        {
            Severity.Critical => "bad",
            Severity.Warning => "warn",
            _ => "ok",
        };

    public static string GetCssClass(FailingJob job)
    {
        if (job.FailedAfterStarting)
            return "bad";
        return job.IsOutcomeUnreported ? "stopped" : GetCssClass(job.Finding.Severity);
    }
}
