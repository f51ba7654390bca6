using Dcron.Core.Calendars;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;

namespace Dcron.Core.Rules;

public static partial class JobDecisions
{
    private const string CalendarChangedReason = "a calendar of the job was changed";

    /// <summary>
    /// Handles a calendar change. If it affects the job, it is treated like a schedule edit. Otherwise the decision is
    /// empty.
    /// </summary>
    /// <param name="state">The job, bound to the old calendars.</param>
    /// <param name="context">The context with the new calendars.</param>
    public static Decision CalendarsChanged(JobState state, PlanningContext context)
    {
        var decision = new Decision(state, context);
        var bound = state.BindCalendars(context.Calendars);
        if (state.Deleted || ReferenceEquals(bound, state))
            return decision;
        // A changed description does not affect any execution.
        if (AreEqualIgnoringDescription(state.Definition.AppliedCalendars, bound.Definition.AppliedCalendars))
            decision.Bind(context.Calendars);
        else
            ChangeCalendars(decision);
        Planning.Plan(decision);
        return decision;
    }

    // The old calendars apply up to now. Due times held by a pause are settled on resume, with the calendars in effect
    // then.
    private static void ChangeCalendars(Decision decision)
    {
        if (decision.Job.Pause is null)
            SettleOldSchedule(decision, CalendarChangedReason + " before it could start");
        decision.Emit(new JobEvent.CalendarsChanged(decision.Job.Name, decision.Now));
        decision.Bind(decision.Context.Calendars);
        var job = decision.Job;
        Revoke(
            decision,
            o => o.IsScheduled && (o.Due > job.Cursor || Results.IsLostAndExcluded(job, o)),
            CalendarChangedReason
        );
    }

    private static bool AreEqualIgnoringDescription(
        ImmutableArray<CalendarDefinition> before,
        ImmutableArray<CalendarDefinition> after
    ) => before.Select(c => c with { Description = "" }).SequenceEqual(after.Select(c => c with { Description = "" }));

    private static string? DescribeMissingCalendars(JobDefinition definition, CalendarCatalogue known)
    {
        var missing = known.FindMissing(definition).ToList();
        if (missing.Count == 0)
            return null;
        var names = string.Join(", ", missing.Select(name => $"'{name}'"));
        return missing.Count == 1
            ? $"job '{definition.Name}' names the calendar {names}, which does not exist; put the calendar first"
            : $"job '{definition.Name}' names the calendars {names}, which do not exist; put the calendars first";
    }
}
