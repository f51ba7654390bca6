using Dcron.Core.Executions;
using Dcron.Core.History;
using Dcron.Core.Jobs;

namespace Dcron.Core.RunReports;

/// <summary>The outcomes of all due times in a time window, with their causes.</summary>
/// <param name="TimeBuckets">The counts per time bucket, oldest first.</param>
/// <param name="CauseGroups">Groups that need attention come first. At most <see cref="MaxGroups"/>.</param>
/// <param name="Notes">Sentences that explain what the counts or groups omit.</param>
/// <param name="IsComplete">False if some jobs could not be counted.</param>
public sealed record RunReport(
    RunReportQuery Query,
    RunReportCounts Counts,
    ImmutableArray<RunReportBucket> TimeBuckets,
    ImmutableArray<RunReportGroup> CauseGroups,
    ImmutableArray<string> Notes,
    bool IsComplete
)
{
    public const int MaxGroups = 50;

    /// <summary>The number of groups that need attention plus other alerts, including unlisted ones.</summary>
    public int ProblemCount { get; init; }

    /// <summary>How many of <see cref="ProblemCount"/> have since recovered, because their jobs succeeded or their
    /// alerts resolved.</summary>
    public int RecoveredProblemCount { get; init; }

    /// <summary>The alerts that the outcomes do not already show. At most <see cref="MaxGroups"/> are listed.</summary>
    public ImmutableArray<ReportedAlert> Alerts { get; init; } = [];

    public bool IsAllClear => IsComplete && ProblemCount == 0;

    public string StatusSummary =>
        ProblemCount switch
        {
            0 when !IsComplete => "The report is incomplete",
            0 when Counts.TotalDueTimes == 0 => "No runs were scheduled",
            0 => Counts[Fate.Ran] == Counts.TotalDueTimes ? "All runs succeeded" : "Nothing needs attention",
            1 when RecoveredProblemCount == 1 => "1 problem, since recovered",
            1 => "1 problem needs attention",
            _ when RecoveredProblemCount > 0 =>
                $"{ProblemCount:N0} problems, {(RecoveredProblemCount == ProblemCount ? "all" : $"{RecoveredProblemCount:N0}")} since recovered",
            _ => $"{ProblemCount:N0} problems need attention",
        };
}

/// <summary>The number of due times per outcome.</summary>
public sealed class RunReportCounts
{
    private readonly long[] counts = new long[(int)Fate.Unknown + 1];

    public long TotalDueTimes => counts.Sum();

    public long this[Fate fate] => counts[(int)fate];

    /// <summary>Succeeded, failed and did not run are always shown, the other outcomes only if nonzero.</summary>
    public IEnumerable<Fate> DisplayedOutcomes =>
        Enum.GetValues<Fate>().Where(fate => fate <= Fate.NeverRan || this[fate] > 0);

    public override string ToString()
    {
        var outcomes = DisplayedOutcomes.Select(fate => $"{this[fate]:N0} {fate.DisplayName()}");
        return string.Join(", ", outcomes.Prepend($"{TotalDueTimes:N0} scheduled"));
    }

    internal void Add(Fate fate, int count = 1) => counts[(int)fate] += count;
}

public sealed record RunReportBucket(DateTimeOffset From, RunReportCounts Counts);

/// <summary>All due times affected by one cause.</summary>
/// <param name="Cause">A line of output, or the recorded reason. It may be empty.</param>
/// <param name="RootFailures">The failures that no upstream job caused. The first represents the group: it is the
/// latest of those that blocked the most runs.</param>
/// <param name="DownstreamDueTimes">The due times that the root failures blocked, nearest first.</param>
public sealed record RunReportGroup(
    string Cause,
    ImmutableArray<DueFate> RootFailures,
    ImmutableArray<DueFate> DownstreamDueTimes
)
{
    /// <summary>The maximum number of due times in one rerun request.</summary>
    public const int MaxRerunTargets = 1000;

    public DueFate PrimaryFailure => RootFailures[0];

    public ImmutableArray<JobId> Jobs { get; } = [.. RootFailures.Select(root => root.Job).Distinct()];

    /// <summary>The latest root failures of each job, up to the number of missed due times that dependent jobs
    /// retain.</summary>
    public ImmutableArray<ExecutionId> RerunTargets =>
        field.IsDefault
            ? field = [
                .. SelectLatestPerJob(RootFailures.Where(root => root.CanRunAgain)).Select(root => root.RerunTarget),
            ]
            : field;

    /// <summary>The workflow steps that wait for the latest root failures. Unlike <see cref="DownstreamDueTimes"/>,
    /// this list includes steps that are counted under another failed parent.</summary>
    public ImmutableArray<DueFate> BlockedSteps { get; init; } = [];

    /// <summary>Failures with another cause that <see cref="BlockedSteps"/> also wait for, such as a failure in the
    /// other branch of a diamond-shaped workflow.</summary>
    public ImmutableArray<DueFate> OtherBlockingFailures { get; init; } = [];

    public IEnumerable<ExecutionId> AllRerunTargets =>
        RerunTargets.IsEmpty
            ? []
            : RerunTargets.Concat(OtherBlockingFailures.Select(due => due.RerunTarget)).Take(MaxRerunTargets);

    /// <summary>The jobs that did not run because of this group's failures.</summary>
    public IEnumerable<JobId> BlockedJobs => DownstreamDueTimes.Concat(BlockedSteps).Select(due => due.Job).Distinct();

    public bool NeedsAttention =>
        PrimaryFailure.Fate is not (Fate.Ran or Fate.Marked or Fate.LeftOut)
        || PrimaryFailure.HasMissedNodes
        || !DownstreamDueTimes.IsEmpty;

    /// <summary>The results of <see cref="PrimaryFailure"/> by node. Null if it had one node.</summary>
    public ExecutionSummary? NodeSummary { get; init; }

    /// <summary>The workflow run at the due time of <see cref="PrimaryFailure"/>.</summary>
    public WorkflowRun Workflow { get; init; } = WorkflowRun.None;

    public ImmutableArray<WorkflowStep> WorkflowSteps => Workflow.Steps;

    /// <summary>How <see cref="PrimaryFailure"/> differs from the last successful run. Null if it did not run or did
    /// not fail.</summary>
    public RunComparison? LastSuccessComparison { get; init; }

    /// <summary>Describes what has happened to the job of <see cref="PrimaryFailure"/> since. May be empty.</summary>
    public string SinceFailureSummary { get; init; } = "";

    internal static IEnumerable<DueFate> SelectLatestPerJob(IEnumerable<DueFate> roots) =>
        roots
            .GroupBy(root => root.Job)
            .SelectMany(job => job.OrderByDescending(root => root.Due).Take(DependencyInbox.MaxMissedJoins))
            .Take(MaxRerunTargets);
}

/// <summary>Jobs that are connected by dependencies, for one due time.</summary>
/// <param name="Steps">In run order. Empty if the job has no upstream or dependent jobs.</param>
/// <param name="OmittedStepCount">The number of jobs beyond <see cref="MaxSteps"/>.</param>
public sealed record WorkflowRun(ImmutableArray<WorkflowStep> Steps, int OmittedStepCount)
{
    public const int MaxSteps = 30;

    public static readonly WorkflowRun None = new([], 0);
}

/// <param name="Depth">Steps of one depth do not wait for each other.</param>
/// <param name="Result">Null if the workflow has not reached this step.</param>
public sealed record WorkflowStep(JobId Job, int Depth, DueFate? Result)
{
    /// <summary>The upstream jobs that the reader may see.</summary>
    public ImmutableArray<JobId> Parents { get; init; } = [];

    /// <summary>The number of upstream jobs that are deleted or outside the reader's label scope.</summary>
    public int HiddenParentCount { get; init; }

    public string DisplayState => Result is null ? "not reached" : RunReportFormatter.FormatState(Result);

    /// <summary>The state in the HTTP API, which keeps its released values.</summary>
    public string ApiState =>
        Result?.Fate switch
        {
            Fate.Ran => "ran",
            Fate.Failed when Result.Entry.Outcome == DueTimeOutcome.Cancelled => "killed",
            Fate.NeverRan => "never ran",
            Fate.LeftOut => "left out",
            Fate.Unknown => "not on record",
            _ => DisplayState,
        };
}
