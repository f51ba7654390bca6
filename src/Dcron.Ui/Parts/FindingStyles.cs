using Dcron.Core.Findings;

namespace Dcron.Ui.Parts;

internal static class FindingStyles
{
    /// <summary>The class is defined in <c>ui.css</c>.</summary>
    public static string Kind(Severity severity) =>
        severity switch
        {
            Severity.Critical => "bad",
            Severity.Warning => "warn",
            _ => "ok",
        };

    public static string Kind(FailingJob job)
    {
        if (job.HasRun)
            return "bad";
        return job.IsUnreported ? "stopped" : Kind(job.Finding.Severity);
    }
}
