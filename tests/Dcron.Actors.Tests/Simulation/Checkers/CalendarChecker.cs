using Dcron.Actors.Protocol;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using static Dcron.Actors.Tests.Simulation.Guarantee;

namespace Dcron.Actors.Tests.Simulation.Checkers;

/// <summary>Guarantee: once all nodes have confirmed a calendar update, no excluded future due time starts.</summary>
internal sealed class CalendarChecker(JournalReader journal, AttemptChecker attempts)
{
    private CalendarCatalogue calendars = CalendarCatalogue.Empty;
    private DateTimeOffset? confirmedAt;

    public void RecordUpdate(CalendarCatalogue update)
    {
        calendars = update;
        confirmedAt = null;
    }

    public void RecordReply(CalendarsRecorded reply, DateTimeOffset now)
    {
        if (reply.Version == calendars.Version && reply.UnresponsiveNodes.Count == 0)
            confirmedAt ??= now;
    }

    public void CheckStart(ArmedAttempt attempt)
    {
        var execution = attempt.Id.Execution;
        if (confirmedAt is not { } from || execution.Due <= from || execution.Suffix != "")
            return;
        // Allow the retries of an execution that has already started. A node whose clock is ahead may have started it
        // before the calendar update was confirmed.
        if (attempts.HasStarted(execution))
            return;
        // It is enough that one definition since planning allows the due time, because an edit may have put the job
        // under a blackout after that time.
        Require(
            journal
                .GetDefinitionsSincePlanning(execution)
                .Any(d => d.BindCalendars(calendars).WhyExcluded(execution.Due) is null),
            $"{attempt.Id} started, though a calendar excludes it:\n{journal.DescribeEvents(execution)}"
        );
    }
}
