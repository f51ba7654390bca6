using Dcron.Core.Findings;

namespace Dcron.Ui.Parts;

internal static class FindingStyles
{
    /// <summary>The class of <c>ui.css</c> that gives the colour.</summary>
    public static string Kind(Severity severity) => severity switch { Severity.Critical => "bad", Severity.Warning => "warn", _ => "ok" };

    public static string Kind(FailingJob job) => job.HasRun ? "bad" : job.IsUnreported ? "stopped" : Kind(job.Finding.Severity);
}
