using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Core.Rules;

/// <summary>Warnings about a valid job that may not run as intended, shared by the API, web UI, CLI and doctor. Each
/// begins with the field that it concerns, such as <c>target:</c> or <c>schedule:</c>, which clients use to classify
/// it.</summary>
public static class JobWarnings
{
    /// <param name="nodes">All known nodes. Empty if they are not known.</param>
    public static ImmutableArray<string> Collect(
        Target target,
        Schedule schedule,
        IReadOnlyCollection<NodeView> nodes,
        Func<JobId, bool> exists
    )
    {
        var warnings = schedule is AfterSchedule after
            ? MissingParentRules.ToWarnings(MissingParentRules.FindMissingParents(after.Jobs, exists))
            : ForSchedule(schedule);
        return nodes.Count > 0 && WhyNoNodeCanRun(target, nodes) is { } why
            ? warnings.Insert(0, $"target: {why}")
            : warnings;
    }

    /// <summary>The warnings for the stored job of a watched crontab line. A warning has the prefix <c>crontab:</c> if
    /// the runs are <see cref="UnreportedDueTimes"/>, and <c>target:</c> otherwise.</summary>
    public static ImmutableArray<string> ForWatchedJob(JobView job, NodeAvailability nodes) =>
        nodes.FindProblem(job) is { } problem
            ? [$"{(problem.Reason == MissReason.Unreported ? "crontab" : "target")}: {problem.Cause}"]
            : [];

    /// <summary>Warnings that the schedule is valid but may not run at the intended times.</summary>
    public static ImmutableArray<string> ForSchedule(Schedule schedule) =>
        [.. ScheduleWarnings.Collect(schedule).Select(warning => $"schedule: {warning}")];

    /// <summary>Warns of linked executors of release 0.2.0, which ignore new fields. The storage format check covers
    /// only cluster members, not linked executors.</summary>
    public static ImmutableArray<string> ForOldExecutors(JobDefinition job, IEnumerable<NodeView> nodes)
    {
        if (job.Work is not ShellWork { SuccessExitCodes.IsEmpty: false })
            return [];

        var old = nodes
            .Where(n => n is { IsLinked: true, Version: "0.2.0" })
            .Where(n => Targeting.Matches(job.EffectiveTarget, n.Name, n.Tags))
            .Select(n => n.Name)
            .ToList();
        const string Problem = "executors of release 0.2.0 report these exit codes as failures";
        return old.Count == 0 ? [] : [$"work.successExitCodes: {Problem}; upgrade {NameList.Summarize([.. old])}"];
    }

    public static string? WhyNoNodeCanRun(Target target, IEnumerable<NodeView> nodes)
    {
        // Fast path: this runs per listed job over up to thousands of nodes, and an early node usually matches.
        bool Matches(NodeView node) => Targeting.Matches(target, node.Name, node.Tags);
        if (nodes.Any(n => n.Roles.Contains(NodeRoles.Executor) && WhyUnavailable(n) is null && Matches(n)))
            return null;
        var executors = nodes
            .Where(n => n.Roles.Contains(NodeRoles.Executor) && n.Status is not (NodeStatus.Down or NodeStatus.Exiting))
            .ToList();
        var fitting = executors.FindAll(Matches);
        if (fitting.Count == 0)
            return StoredReason.ToDisplayText(
                Targeting.DescribeMismatch(target, [.. executors.Select(n => new NodeInfo(n.Name, default, n.Tags))])
            );
        return $"no node can run it now: {NameList.Summarize([.. fitting.Select(n => $"{n.Name} {WhyUnavailable(n)}")])}";
    }

    private static string? WhyUnavailable(NodeView node)
    {
        if (node.Drain is not null)
            return "is drained";
        return node.Status is NodeStatus.Up or NodeStatus.Joining ? null : $"is {node.Status.ToWireName()}";
    }
}
