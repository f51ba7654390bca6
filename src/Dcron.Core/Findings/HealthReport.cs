using Dcron.Core.Health;

namespace Dcron.Core.Findings;

/// <summary>The list of findings at one moment, in the order of the checks.</summary>
public sealed record HealthReport(ImmutableArray<Finding> Findings)
{
    /// <summary>A failure of one of these checks explains the failures of those after it.</summary>
    private static readonly string[] ChecksInRootCauseOrder =
    [
        "store",
        "cluster",
        "scheduler",
        "journal",
        "state",
        "nodes",
        "restore",
        "work",
    ];

    /// <summary>The findings that are problems. The most severe come first, and causes come before their
    /// effects.</summary>
    public ImmutableArray<Finding> Problems { get; } =
    [.. Findings.Where(one => one.IsProblem).OrderByDescending(one => one.Severity).ThenBy(GetRootCauseRank)];

    /// <summary>The number of firing alerts that the caller can see, or 0 if it was not requested.</summary>
    public int FiringAlertCount { get; init; }

    /// <summary>Null if no scheduler responded.</summary>
    public ClusterView? Cluster { get; init; }

    public bool AllowsHeartbeat =>
        Cluster is { AwaitsAlertEvaluation: false } && !Problems.Any(one => one.Code.StopsHeartbeat);

    public Severity Severity => Problems.IsEmpty ? Severity.Ok : Problems[0].Severity;

    public string OverallStatusText =>
        Severity switch
        {
            Severity.Critical => "unhealthy",
            Severity.Warning => "degraded",
            _ => "healthy",
        };

    /// <summary>The problems to show in addition to the jobs' own findings. A view of one label shows only critical
    /// ones.</summary>
    public ImmutableArray<Finding> GetNonJobProblems(bool isLabelView) =>
        Problems.RemoveAll(one =>
            one.JobName is not null
            || new[] { FindingCode.MoreJobs, FindingCode.AlertsFiring, FindingCode.AllPaused }.Contains(one.Code)
            || (isLabelView && one.Severity < Severity.Critical)
        );

    private static int GetRootCauseRank(Finding finding) =>
        Array.IndexOf(ChecksInRootCauseOrder, finding.CheckName) is >= 0 and var rank
            ? rank
            : ChecksInRootCauseOrder.Length;
}
