using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;

namespace Dcron.Core.Rules;

/// <summary>After an outage, an open attempt may have ended long ago. A skip or a kill is final, so the overlap policy
/// waits briefly for such an attempt's result.</summary>
internal static class ExpectedResults
{
    /// <summary>The time that a restarted executor gets to report the results of its earlier process.</summary>
    private static readonly TimeSpan ReportTime = TimeSpan.FromSeconds(5);

    /// <summary>Whether the scheduler must wait before it skips a due time or replaces a run.
    /// <see cref="IndependentNodes"/> decides this per node.</summary>
    public static bool DelayOverlapPolicy(JobState job, PlanningContext context)
    {
        if (job.Definition is not { Overlap: OverlapPolicy.Skip or OverlapPolicy.Replace, Target.Independent: false })
            return false;
        // Each result of a large group asks this, so start from the announcements and not from the open attempts.
        foreach (var (id, announcedAt) in context.GetAnnouncedResults(job.Name))
            if (
                IsRecent(announcedAt, context)
                && job.FindOpenExecution(id.Execution)?.FindAttempt(id) is { Phase: AttemptPhase.Armed }
            )
                return true;
        return WaitsForUnreportedNodes(job.Definition.Overlap)
            && job.Open.Any(open => open.Attempts.Any(a => a.Phase == AttemptPhase.Armed && IsUnreported(a, context)));
    }

    public static bool Include(OpenAttempt attempt, OverlapPolicy policy, PlanningContext context)
    {
        if (attempt.Phase != AttemptPhase.Armed)
            return false;
        var announced = context.GetAnnouncedResults(attempt.Id.Execution.Job);
        return (announced.TryGetValue(attempt.Id, out var announcedAt) && IsRecent(announcedAt, context))
            || (WaitsForUnreportedNodes(policy) && IsUnreported(attempt, context));
    }

    private static bool IsRecent(DateTimeOffset announcedAt, PlanningContext context) =>
        (context.Now - announcedAt).Duration() < PlanningContext.ReconnectionPeriod;

    // A run that may still be going on is replaced at once, because waiting would delay its successor.
    private static bool WaitsForUnreportedNodes(OverlapPolicy policy) => policy == OverlapPolicy.Skip;

    private static bool IsUnreported(OpenAttempt attempt, PlanningContext context) =>
        Targeting.FindNode(context.Nodes, attempt.Id.Node) is { } node
            ? node.Incarnation != attempt.On && (context.Now - node.AvailableSince)?.Duration() < ReportTime
            : attempt.PlannedAt < context.SchedulerActiveSince
                && (context.Now - context.SchedulerActiveSince).Duration() < context.DefaultNodeWaitTimeout;
}
