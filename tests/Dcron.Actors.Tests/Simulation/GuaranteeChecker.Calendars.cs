using Dcron.Actors.Protocol;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;

namespace Dcron.Actors.Tests.Simulation;

internal sealed partial class GuaranteeChecker
{
    private CalendarCatalogue calendars = CalendarCatalogue.Empty;
    private DateTimeOffset? excludedFrom;

    public void RecordCalendarUpdate(CalendarCatalogue asked)
    {
        calendars = asked;
        excludedFrom = null;
    }

    // Once all nodes have confirmed the update, no excluded future due time may start.
    public void RecordCalendarReply(CalendarsRecorded answer, DateTimeOffset now)
    {
        if (answer.Version == calendars.Version && answer.Unreached.Count == 0)
            excludedFrom ??= now;
    }

    private void CheckCalendars(ArmedAttempt attempt)
    {
        var execution = attempt.Id.Execution;
        if (excludedFrom is not { } from || execution.Due <= from || execution.Suffix != "")
            return;
        // A node whose clock is ahead may have started the execution before the reply, and its retries are then
        // allowed.
        if (starts.Keys.Any(s => s.Execution == execution))
            return;
        // An edit may have put the job under a blackout after the due time.
        Require(
            DefinitionsSince(execution).Any(d => d.BindCalendars(calendars).WhyExcluded(execution.Due) is null),
            $"{attempt.Id} started, though a calendar excludes it:\n{DescribeEvents(execution)}"
        );
    }
}
