using Akka.Actor;
using Dcron.Actors.Primitives;
using Dcron.Core.Executions;
using Dcron.Core.Executor;

namespace Dcron.Actors.Executor;

// When reports leave. Each message costs a durable write, which takes the processor from attempts that are still waiting to start.
internal sealed partial class ExecutorActor
{
    /// <summary>Results are gathered while so many due attempts wait for a slot.</summary>
    internal const int GatherFrom = 100;

    internal static readonly TimeSpan LongestGathering = TimeSpan.FromMilliseconds(250);

    /// <summary>Null: no report is held back.</summary>
    private DateTimeOffset? gathersUntil;

    private void Conclude(ArmedAttempt attempt, AttemptResult result, string output, long cut)
    {
        if (reports.Conclude(attempt, result, output, cut)) Self.Tell(Flush.Instance);
    }

    private void Add(Report report)
    {
        // Whatever the mailbox holds by now goes with the same message.
        if (reports.Add(report)) Self.Tell(Flush.Instance);
    }

    private void SendOrGather()
    {
        var now = clock.Now();
        var until = gathersUntil ?? now + LongestGathering;
        if (ledger.AwaitingSlot >= GatherFrom && !reports.HasAnswer && !now.Reaches(until, LongestGathering))
        {
            if (gathersUntil is not null) return;

            // The next round of starts sets the timer.
            gathersUntil = until;
            Self.Tell(Wake.Instance);
            return;
        }

        SendReports();
    }

    private void SendReports()
    {
        gathersUntil = null;
        reports.Send(scheduler);
        SendHistory();
    }

    private void SendHistory()
    {
        if (gathersUntil is null) reports.SendHistory(peers.Histories(), clock.Now(), Self);
    }

    private void OnRecorded(long number)
    {
        if (!reports.Recorded(number)) return;
        SendHistory();
        ReportDrained();
    }
}
