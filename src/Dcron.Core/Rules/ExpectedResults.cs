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
        foreach (var open in job.Open)
        foreach (var attempt in open.Attempts)
            if (Include(attempt, job.Definition.Overlap, context))
                return true;
        return false;
    }

    public static bool Include(OpenAttempt attempt, OverlapPolicy policy, PlanningContext context)
    {
        if (attempt.Phase != AttemptPhase.Armed)
            return false;
        if ((context.Now - context.GetResultAnnouncementTime(attempt.Id))?.Duration() < PlanningContext.ReconnectionPeriod)
            return true;
        // A run that may still be going on is replaced at once, because waiting would delay its successor.
        if (policy != OverlapPolicy.Skip)
            return false;
        return Targeting.FindNode(context.Nodes, attempt.Id.Node) is { } node
            ? node.Incarnation != attempt.On && (context.Now - node.AvailableSince)?.Duration() < ReportTime
            : attempt.PlannedAt < context.SchedulerActiveSince
                && (context.Now - context.SchedulerActiveSince).Duration() < context.DefaultNodeWaitTimeout;
    }
}
