using System.Collections.Immutable;
using Dcron.Core.Jobs;

namespace Dcron.Core.Night;

/// <summary>What became of all due times of a window, and why.</summary>
/// <param name="Steps">The same counts over time, oldest first.</param>
/// <param name="Groups">What needs a look first; at most <see cref="MaxGroups"/>.</param>
/// <param name="Notes">What the counts or the groups leave out, in sentences.</param>
/// <param name="IsComplete">False: some jobs could not be counted.</param>
public sealed record NightReport(
    NightQuestion Question, NightCounts Counts, ImmutableArray<NightStep> Steps, ImmutableArray<NightGroup> Groups,
    ImmutableArray<string> Notes, bool IsComplete)
{
    public const int MaxGroups = 50;

    /// <summary>Groups that need attention and other alerts, including those that are not listed.</summary>
    public int Causes { get; init; }

    /// <summary>Those of <see cref="Causes"/> whose jobs have succeeded since, or whose alerts have resolved.</summary>
    public int Recovered { get; init; }

    /// <summary>At most <see cref="MaxGroups"/>.</summary>
    public ImmutableArray<ReportedAlert> Alerts { get; init; } = [];

    public bool IsQuiet => IsComplete && Causes == 0;

    public string Verdict => Causes switch
    {
        0 when !IsComplete => "The report is incomplete",
        0 when Counts.Due == 0 => "No runs were scheduled",
        0 => Counts[Fate.Ran] == Counts.Due ? "All runs succeeded" : "Nothing needs attention",
        1 when Recovered == 1 => "1 problem, since recovered",
        1 => "1 problem needs attention",
        _ when Recovered > 0 => $"{Causes:N0} problems, {(Recovered == Causes ? "all" : $"{Recovered:N0}")} since recovered",
        _ => $"{Causes:N0} problems need attention",
    };
}

/// <summary>Due times by their fate.</summary>
public sealed class NightCounts
{
    private readonly long[] counts = new long[(int)Fate.Unknown + 1];

    public long Due => counts.Sum();

    public long this[Fate fate] => counts[(int)fate];

    /// <summary>The first three always, the others where there are any.</summary>
    public IEnumerable<Fate> Told => Enum.GetValues<Fate>().Where(fate => fate <= Fate.NeverRan || this[fate] > 0);

    public override string ToString() => string.Join(", ", Told.Select(fate => $"{this[fate]:N0} {fate.Word()}").Prepend($"{Due:N0} scheduled"));

    internal void Add(Fate fate, int count = 1) => counts[(int)fate] += count;
}

public sealed record NightStep(DateTimeOffset From, NightCounts Counts);

/// <summary>All due times that one cause has touched.</summary>
/// <param name="Cause">A line of output, or the recorded reason; may be empty.</param>
/// <param name="Roots">Where it began. The first stands for all: it kept most from running, and is the latest of those.</param>
/// <param name="Downstream">What did not run because of them, the nearest first.</param>
public sealed record NightGroup(string Cause, ImmutableArray<DueFate> Roots, ImmutableArray<DueFate> Downstream)
{
    /// <summary>So many due times are run again at once.</summary>
    public const int MaxReruns = 1000;

    public DueFate Root => Roots[0];

    public ImmutableArray<JobId> Jobs { get; } = [.. Roots.Select(root => root.Job).Distinct()];

    /// <summary>The due times from which the rest can be run: of each job the latest, as many as its followers remember.</summary>
    public ImmutableArray<ExecutionId> Reruns =>
        field.IsDefault ? field = [.. Latest(Roots.Where(root => root.CanRunAgain)).Select(root => root.Place)] : field;

    /// <summary>What waits for the latest roots. Unlike <see cref="Downstream"/>, it includes steps that are counted under another failed parent.</summary>
    public ImmutableArray<DueFate> Blocked { get; init; } = [];

    /// <summary>Failures with another cause that <see cref="Blocked"/> also waits for, such as the second branch of a diamond.</summary>
    public ImmutableArray<DueFate> OtherBlockers { get; init; } = [];

    /// <summary>All that must run again for the blocked steps to run.</summary>
    public IEnumerable<ExecutionId> Repairs => Reruns.IsEmpty ? [] : Reruns.Concat(OtherBlockers.Select(due => due.Place)).Take(MaxReruns);

    /// <summary>The jobs that did not run as a result.</summary>
    public IEnumerable<JobId> BlockedJobs => Downstream.Concat(Blocked).Select(due => due.Job).Distinct();

    public bool NeedsLook => Root.Fate is not (Fate.Ran or Fate.Marked or Fate.LeftOut) || !Downstream.IsEmpty;

    /// <summary>For the due time of <see cref="Root"/>.</summary>
    public WorkflowRun Workflow { get; init; } = WorkflowRun.None;

    public ImmutableArray<ChainStep> Chain => Workflow.Steps;

    /// <summary>Of <see cref="Root"/>; null: it has not run, or not failed.</summary>
    public RunComparison? Comparison { get; init; }

    /// <summary>What has happened to the job of <see cref="Root"/> since, in sentences; may be empty.</summary>
    public string Since { get; init; } = "";

    internal static IEnumerable<DueFate> Latest(IEnumerable<DueFate> roots) =>
        roots.GroupBy(root => root.Job).SelectMany(job => job.OrderByDescending(root => root.Due).Take(DependencyInbox.MaxMissed)).Take(MaxReruns);
}

/// <summary>Jobs that are connected by dependencies, for one due time.</summary>
/// <param name="Steps">In run order. Empty: the job has no upstream or dependent jobs.</param>
/// <param name="Omitted">Jobs beyond <see cref="MaxSteps"/>.</param>
public sealed record WorkflowRun(ImmutableArray<ChainStep> Steps, int Omitted)
{
    public const int MaxSteps = 30;

    public static readonly WorkflowRun None = new([], 0);
}

/// <param name="Depth">Steps of one depth do not wait for each other.</param>
/// <param name="Due">Null: the chain has not reached it.</param>
public sealed record ChainStep(JobId Job, int Depth, DueFate? Due)
{
    /// <summary>The upstream jobs that the reader may see.</summary>
    public ImmutableArray<JobId> Parents { get; init; } = [];

    /// <summary>The number of upstream jobs that are deleted or outside the reader's label scope.</summary>
    public int HiddenParents { get; init; }

    public string State => Due is null ? "not reached" : NightWords.State(Due);

    /// <summary>The state in the HTTP API, which keeps its released values.</summary>
    public string ApiState => Due?.Fate switch
    {
        Fate.Ran => "ran",
        Fate.NeverRan => "never ran",
        Fate.LeftOut => "left out",
        Fate.Unknown => "not on record",
        _ => State,
    };
}
