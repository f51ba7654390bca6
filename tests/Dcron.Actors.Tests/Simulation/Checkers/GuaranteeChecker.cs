using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;

namespace Dcron.Actors.Tests.Simulation.Checkers;

/// <summary>Holds one checker for each of the scheduler's guarantees. A violation throws.</summary>
internal sealed class GuaranteeChecker
{
    private readonly RevisionChecker revisions;
    private readonly AttemptChecker attempts;

    public GuaranteeChecker(List<PartitionEvents> entries)
    {
        Journal = new JournalReader(entries);
        revisions = new RevisionChecker(Journal);
        attempts = new AttemptChecker(Journal);
        Pauses = new PauseChecker(Journal);
        Calendars = new CalendarChecker(Journal, attempts);
        Adoption = new AdoptionChecker(Journal);
        Concurrency = new ConcurrencyChecker(Journal, Adoption);
        Shutdowns = new ShutdownChecker(Journal);
        Groups = new GroupChecker(Journal);
    }

    public JournalReader Journal { get; }
    public PauseChecker Pauses { get; }
    public CalendarChecker Calendars { get; }
    public AdoptionChecker Adoption { get; }
    public ConcurrencyChecker Concurrency { get; }
    public ShutdownChecker Shutdowns { get; }

    public GroupChecker Groups { get; }

    public bool FoundDroppedStart { get; set; }

    public void RecordReply(JobCommand command, JobReply reply)
    {
        // The guarantees apply only to commands that every node has confirmed.
        if (reply is not JobReply.Accepted { Unreached.Count: 0 } accepted)
            return;
        revisions.RecordConfirmation(command, accepted);
        Pauses.RecordConfirmation(command);
    }

    public void CheckStart(ArmedAttempt attempt, NodeInfo node, DateTimeOffset now)
    {
        revisions.CheckStart(attempt, now);
        Pauses.CheckStart(attempt, now);
        // The calendar check exempts executions that have started, so it must run before the start is recorded.
        Calendars.CheckStart(attempt);
        attempts.CheckAndRecordStart(attempt.Id, node);
        Groups.CheckStart(attempt.Id);
        Concurrency.CheckAndRecordStart(attempt, now);
    }

    /// <summary>Checks the guarantees that need the complete journal of a settled cluster.</summary>
    public void CheckJournal(JobTable jobs)
    {
        attempts.CheckKills();
        Shutdowns.CheckOutcomes();
        Adoption.CheckOutcomes();
        new AccountingChecker(Journal).CheckJobs(jobs);
        new DependencyChecker(Journal).CheckDependents(jobs);
    }
}
