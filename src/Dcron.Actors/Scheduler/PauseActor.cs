using Dcron.Actors.ClusterState;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;

namespace Dcron.Actors.Scheduler;

/// <summary>Stores the pauses of labels and of all jobs, and lifts expired ones. It resends each change until every
/// partition has persisted it, and replies once the affected armed attempts are revoked.</summary>
internal sealed class PauseActor(
    long term,
    IActorRef scheduler,
    IReadOnlyList<IActorRef> partitions,
    TimeProvider clock
) : ClusterStateActor("pauses", term, clock, schedulerFactsSource: scheduler)
{
    private readonly IActorRef scheduler = scheduler;
    private readonly PartitionAckTracker partitionAcknowledgements = new(partitions.Count);
    private PauseRules rules = PauseRules.None;

    public static SchedulerFeature Feature { get; } =
        new(
            "pauses",
            term =>
                Props
                    .Create(() => new PauseActor(term.Number, term.Scheduler, term.Partitions, term.Clock))
                    .WithBackoffSupervisor(),
            message => message is SetPause or LiftPause or ReadBackup { Part: BackupPart.Pauses } or PartitionUp
        );

    protected override bool TryApplyStoredEntry(object entry)
    {
        if (entry is not PauseRules recorded)
            return false;
        rules = recorded;
        return true;
    }

    protected override void OnTermEntered()
    {
        SaveStateSnapshot(rules);
        // If the term begins with a pause, persist it before the partitions receive any rules. The reply goes to the
        // scheduler, which requested the pause.
        if (Facts.InitialPause is not { } asked)
            SendRulesToAllPartitions();
        else if (rules.Find(PauseRule.AllJobsRuleId) is { Until: null } existing)
            AnswerWhenApplied(scheduler, JobChange.None, existing);
        else
            HandleSetPause(asked, scheduler);
    }

    protected override bool TryHandleMessage(object message)
    {
        switch (message)
        {
            case SetPause m:
                HandleSetPause(m, Sender);
                return true;
            case LiftPause m:
                HandleLiftPause(m);
                return true;
            case ReadBackup:
                Sender.Tell(new BackupPage { Pauses = rules.Rules });
                return true;
            case PausesApplied m:
                partitionAcknowledgements.Acknowledge(m.PartitionIndex, m.RulesVersion, m.UnresponsiveNodes);
                SetTimer();
                return true;
            case PartitionUp m:
                partitionAcknowledgements.RequestFromPartition(m.Index);
                SendUnacknowledgedRules();
                return true;
            case Wake:
                LiftExpiredPause();
                SendUnacknowledgedRules();
                return true;
            default:
                return false;
        }
    }

    private void HandleSetPause(SetPause asked, IActorRef asker)
    {
        var known = rules.Find(PauseRule.GetId(asked.Label));
        var rule = asked.ToRule(known, Clock.Now());
        if (rule == known)
            AnswerWhenApplied(asker, JobChange.None, rule);
        else if (!PauseSizeLimit.Allows(rules, rule))
            asker.Tell(new JobReply.Refused(PauseSizeLimit.RefusalReason));
        else
            PersistChange(rules.With(rule), asker, known is null ? JobChange.Created : JobChange.Updated, rule);
    }

    private void HandleLiftPause(LiftPause asked)
    {
        if (rules.Find(asked.Id) is { } rule)
            PersistChange(rules.Without(asked.Id), Sender, JobChange.Deleted, rule);
        else
            AnswerWhenApplied(Sender, JobChange.None, rule: null);
    }

    private void LiftExpiredPause()
    {
        var now = Clock.Now();
        if (rules.Rules.FirstOrDefault(r => r.Until <= now) is { } expired)
            PersistChange(rules.Without(expired.Id), ActorRefs.Nobody, JobChange.Deleted, expired);
    }

    private void PersistChange(PauseRules next, IActorRef asker, JobChange change, PauseRule rule) => Persist(next, _ =>
        {
            rules = next;
            Log.Info(change == JobChange.Deleted ? "Resumed: {0}." : "Paused: {0}.", rule.ScopeDescription);
            AnswerWhenApplied(asker, change, rule);
        });

    // Wait for the partitions even if nothing changed: the request may be a retry of one whose revocations are still
    // unconfirmed.
    private void AnswerWhenApplied(IActorRef asker, JobChange change, PauseRule? rule)
    {
        SendRulesToAllPartitions();
        partitionAcknowledgements.WhenAllAcknowledged(unreached =>
            asker.Tell(new PauseAnswer(change, rule, unreached))
        );
    }

    private void SendRulesToAllPartitions()
    {
        var current = rules.Rules;
        scheduler.Tell(new StatusPart(Feature.Name, status => status with { Pauses = current }));
        partitionAcknowledgements.RequestFromAllPartitions(rules.Version);
        SendUnacknowledgedRules();
    }

    private void SendUnacknowledgedRules()
    {
        foreach (var partition in partitionAcknowledgements.TakePartitionsDueForSend(Clock.Now()))
            partitions[partition].Tell(new ApplyPauses(rules, Self));
        SetTimer();
    }

    private void SetTimer() =>
        Timer.WakeAt(Instants.Earliest(rules.Rules.Min(r => r.Until), partitionAcknowledgements.NextResendAt));
}
