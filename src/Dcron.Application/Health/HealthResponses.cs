using Dcron.Contracts.Responses;

namespace Dcron.Application.Health;

public static class HealthResponses
{
    // Only these checks affect readiness. Other problems are repaired through the API, so the node must stay in the
    // load balancer.
    private static readonly string[] ReadinessChecks = ["cluster", "scheduler", "journal", "cron"];

    public static FindingsResponse ToResponse(this HealthReport report) =>
        new(
            report.OverallStatusText,
            Release.Version,
            report.Severity == Severity.Critical ? ToResponse(report.Problems[0]) : null,
            [.. report.Findings.Select(ToResponse)]
        );

    public static FindingResponse ToResponse(this Finding finding) =>
        new(
            finding.CheckName,
            finding.Code.Name,
            finding.Severity.ToString().ToLowerInvariant(),
            finding.Subject,
            finding.Cause,
            finding.Remedy,
            finding.Since
        );

    /// <param name="hasDetails">False for an unauthenticated caller, such as a load balancer, which must not see
    /// names.</param>
    public static HealthResponse ToReadinessResponse(this HealthReport report, bool hasDetails)
    {
        var checks = report
            .Findings.GroupBy(finding => finding.CheckName)
            .ToDictionary(same => same.Key, same => ToHealthCheckItem([.. same], hasDetails));
        return new HealthResponse(checks.Values.Any(check => check.Status == "failed") ? "failed" : "ok", checks);
    }

    private static HealthCheckItem ToHealthCheckItem(List<Finding> findings, bool hasDetails)
    {
        var worst = findings.MaxBy(finding => finding.Severity)!;
        var detail =
            !hasDetails ? worst.PublicText
            : worst is { CheckName: "work", IsProblem: true } ? SummarizeBlockedWork(findings)
            : worst.Cause;
        var isCritical = worst.Severity == Severity.Critical;
        return ReadinessChecks.Contains(worst.CheckName) || worst.Code == FindingCode.NoResponse
            ? new HealthCheckItem(isCritical ? "failed" : "ok", detail, Critical: false)
            : new HealthCheckItem(worst.IsProblem ? "warning" : "ok", detail, isCritical);
    }

    // Names no jobs, because the caller may be label-restricted.
    private static string SummarizeBlockedWork(List<Finding> work) =>
        work.Where(one => one.NodeName is not null).Select(one => $"{one.NodeName} ({one.Code})").ToList() switch
        {
            [] =>
                $"Jobs are not running: {string.Join(", ", work.Where(one => one.JobName is not null).Select(one => one.Code.Name).Distinct())}",
            var stalls => $"Stalled: {NameList.Summarize(stalls)}",
        };
}
