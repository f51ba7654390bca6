using Akka.Actor;
using Dcron.Actors.Primitives;
using Dcron.Core.Executions;
using Dcron.Core.Executor;

namespace Dcron.Actors.Executor;

// Report batching. Each message causes a durable write, which competes for CPU with attempts that are waiting to start.
internal sealed partial class ExecutorActor
{
    /// <summary>Results are batched while at least this many due attempts wait for a slot.</summary>
    internal const int GatherFrom = 100;

    internal static readonly TimeSpan LongestGathering = TimeSpan.FromMilliseconds(250);

    /// <summary>Null if no report is being delayed.</summary>
    private DateTimeOffset? gathersUntil;

    private void Conclude(ArmedAttempt attempt, AttemptResult result, string output, long cut)
    {
        if (reports.Conclude(attempt, result, output, cut)) Self.Tell(Flush.Instance);
    }

    private void Add(Report report)
    {
        // Flush through the mailbox, so that reports from already queued messages join the same batch.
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
